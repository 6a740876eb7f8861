package failure

import (
	"testing"

	"github.com/headerglass/headerglass/fieldtable/encode"
)

func TestRabbitMQ(t *testing.T) {
	for want, deaths := range map[string][]death{
		"rejected|orders|shop|placed|||09:00:00|3":       {{"expired", "orders.retry", 3}, {"rejected", "orders", 3}, {"rejected", "old", 1}},
		"delivery_limit|orders|shop|placed|||09:00:00|1": {{"maxlen", "dlq", 1}, {"delivery_limit", "orders", 1}},
		"maxlen|orders|shop|placed|||09:00:00|1":         {{"maxlen", "orders", 1}, {"expired", "delay", 1}},
		"expired|orders|shop|placed|||09:00:00|1":        {{"expired", "dlq", 1}, {"expired", "orders", 1}},
	} {
		message{deaths: deaths}.expect(t, "rabbitmq|"+want)
	}
	message{headers: []string{"x-first-death-reason", "expired", "x-first-death-queue", "orders"}}.
		expect(t, "rabbitmq|expired|orders||||||0")
	message{headers: []string{"x-death", "text"}}.expect(t, "none")
	message{table: encode.Table(func(e *encode.Encoder) {
		e.Array("x-death", func(e *encode.Encoder) {
			e.Nested("", func(e *encode.Encoder) {
				e.Str("reason", "rejected")
				e.Str("time", "2026-12-01T10:00:00+01:00") // as a dump has it
			})
		})
	})}.expect(t, "rabbitmq|rejected||||||09:00:00|0")
	message{deaths: []death{}}.expect(t, "none")
}

func TestTimeIsFirstUnlessALaterOneIsRecorded(t *testing.T) {
	thrice := []death{{"rejected", "orders", 3}}
	for name, tc := range map[string]struct {
		message
		want bool
	}{
		"one rejection":             {message{deaths: []death{{"rejected", "orders", 1}}}, false},
		"three":                     {message{deaths: thrice}, true},
		"only the delay is counted": {message{deaths: []death{{"expired", "orders.retry", 3}, {"rejected", "orders", 1}}}, false},
		"Celery's own retries":      {message{deaths: []death{{"rejected", "orders", 1}}, headers: []string{"task", "a", "lang", "py", "retries", "3"}}, false},
		"a framework without time":  {message{deaths: thrice, headers: []string{"x-exception-message", "no"}}, true},
		"a later time":              {message{deaths: thrice, headers: []string{"x-error", "timeout", "x-failed-at", "2026-12-01T09:05:00Z"}}, false},
		"the same time":             {message{deaths: thrice, headers: []string{"MT-Reason", "fault", "MT-Fault-Timestamp", "2026-12-01T09:00:00Z"}}, true},
		"a failure after delays":    {message{deaths: []death{{"expired", "orders.retry", 3}}, headers: []string{"x-exception-message", "no"}}, false},
	} {
		if f, _ := tc.reader(t).Failure(); f.TimeIsFirst != tc.want {
			t.Errorf("%s: TimeIsFirst is %t, want %t", name, f.TimeIsFirst, tc.want)
		}
	}
}

func TestARejectionCountsTheApplicationsRetries(t *testing.T) {
	rejected := []death{{"rejected", "orders", 1}}
	const recorded = "rabbitmq|rejected|orders|shop|placed|||09:00:00|"

	message{deaths: rejected, headers: []string{"x-retry-count", "3"}}.expect(t, recorded+"4")
	message{deaths: rejected, headers: []string{"attempts", "3"}}.expect(t, recorded+"3")
	message{deaths: rejected, headers: []string{"max-retries", "3"}}.expect(t, recorded+"1")
	message{deaths: rejected, headers: []string{"x-delivery-count", "3"}}.expect(t, recorded+"1")
	message{headers: []string{"x-retry-count", "3"}}.expect(t, "none")
}
