package failure

import (
	"os"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/encode"
)

func TestCustom_Names(t *testing.T) {
	for name := range strings.FieldsSeq(`x-error x-last-error x-failure-reason x-death-reason x-dlq-reason error ErrorMessage DLQReason
		X_ERROR_MSG deadLetterReason x-acme-exception error.details x-rejection-reason x-fail-message errormessage x-parking-lot-reason`) {
		t.Run(name, func(t *testing.T) {
			message{headers: []string{name, "no stock"}}.expect(t, "custom|exception|||||no stock||0")
			message{headers: []string{name, " ", "x-original-queue", "orders"}}.expect(t, "none")
			if Resets(Custom, name) || !MayDescribe(name) || !Echoes(name) {
				t.Error("it is not known to describe the failure")
			}
		})
	}
	for name := range strings.FieldsSeq(`x-reason x-on-error x-error-queue x-dead-letter-exchange error-rate terror x-simulate-failure
		x-last-death-reason x-error-code stack x-trace message cause-of-death x-death x-retry-count`) {
		t.Run(name, func(t *testing.T) {
			message{headers: []string{name, "some", "type", "a", "timestamp", "1796115600"}}.expect(t, "none")
		})
	}
}

func TestCustom_Neighbours(t *testing.T) {
	for want, m := range map[string]message{
		"custom|exception|orders|shop|placed|Stock|none left|09:00:00|4": {headers: []string{
			"x-dlq-reason", "too many retries", "lastError", "none left", "ERROR_CLASS", "Stock", "failed_at", "1796115600.5", "x-max-retries", "9",
			"x-retry-count", "3", "SourceQueueName", "orders", "x-original-exchange", "shop", "x-original-routing-key", "placed",
		}},
		"custom|exception|orders||||late||0":     {headers: []string{"x-reason", "late", "x-original-queue", "orders"}},
		"custom|exception|orders|||Late|late||0": {headers: []string{"x-exception-message", "late", "x-exception-type", "Late", "x-original-queue", "orders"}},
		"custom|exception||||ValueError|bad||0":  {headers: []string{"x-error", "ValueError('bad')", "x-error-queue", "errors"}},
		"custom|exception||||Late|late||0":       {headers: []string{"x-error", `{"name":"Late","message":"late"}`}},
		"custom|exception|||||(redacted)||0":     {headers: []string{"x-error", "card 4111"}, redact: "x-error"},
		"custom|exception|||||late||0":           {headers: []string{"x-error", "late"}, deaths: []death{{"expired", "orders.retry", 3}}},
		"custom|exception|orders||||late|09:00:00|2": {table: encode.Table(func(e *encode.Encoder) {
			e.Nested("x-failure", func(e *encode.Encoder) {
				e.Str("reason", "late")
				e.Str("queue", "orders")
				e.Timestamp("time", diedAt)
				e.Int32("attempts", 2)
			})
		})},
	} {
		m.expect(t, want)
	}
}

func TestCustom_BesideARejection(t *testing.T) {
	const (
		plain   = "rabbitmq|rejected|a|shop|placed|||09:00:00|1"
		retried = "custom|rejected|a|shop|placed||no!|09:00:00|"
	)
	rejected := []death{{"rejected", "a", 1}}
	for headers, want := range map[string]string{
		"failure_reason card_declined":                                       plain,
		"reason signup x-retry-count 0":                                      plain,
		"error_code 51 attempt 1":                                            plain,
		"x-error no! x-original-queue b":                                     plain,
		"x-error no! x-retry-count 1 x-original-queue b":                     retried + "2",
		"x-error no! attempts 2 original-routing-key b failed-at 1700000000": retried + "2",
	} {
		message{headers: strings.Fields(headers), deaths: rejected}.expect(t, want)
	}
	message{headers: []string{"x-error", "no!"}, deaths: []death{{"expired", "wait", 1}, rejected[0]}}.expect(t, retried+"1")
}

func TestEnvelope(t *testing.T) {
	const late = "envelope|exception|||||late||0"
	long := strings.Repeat("z", 4*envelopeMargin)
	for _, c := range [][2]string{
		{`{"error":"late","original_message":{"id":1}}`, late},
		{` { "OriginalBody": "e30=", "FailureReason": "late" }`, late},
		{`{"message":{"a":"` + long + `"},"error":"late","log":"` + long + `"}`, late},
		{`{"id":"` + long + `","_dlq":{"reason":"late"}}`, late},
		{`{"id":1,"deadLetterReason":"late"}`, late},
		{`{"errors":[{"message":"late"}],"payload":{}}`, late},
		{
			`{"data":{},"error":{"type":"Late","message":"late"},"queue":"orders","attempts":3,"timestamp":"2026-12-01T09:00:00Z"}`,
			"envelope|exception|orders|||Late|late|09:00:00|3",
		},
		{`{"error":"","original_message":{"error":"inner"}}`, "none"},
		{`{"id":1,"dead_letter":true,"error":"late"}`, late},
		{`{"reason":"late","originalMessage":{}}`, late},
		{`{"id":1,"dead_letter":false,"reason":"late"}`, "none"},
		{`{"reason":"typo","original_message":"helo"}`, "none"},
		{`{"type":"login.failed","data":{},"reason":"typo","attempt":2}`, "none"},
		{`{"error":null,"payload":{}}`, "none"},
		{`{"error":{},"payload":{}}`, "none"},
		{`{"event":"order.cancelled","reason":"late","payload":{},"original_price":3}`, "none"},
		{`{"event":"payment.failed","failure_reason":"declined","failed_at":1796115600}`, "none"},
		{`{"level":"error","message":"cannot save","error":"late"}`, "none"},
		{`{"data":null,"error":"late"}`, "none"},
		{`{"dlq":false,"dead_letter_queue":"a.dlq","deadline":"soon","death_date":"1901-01-01"}`, "none"},
	} {
		t.Run(c[0][:20], func(t *testing.T) { message{body: c[0]}.expect(t, c[1]) })
	}
}

func healthyMessage() message {
	return message{
		headers: []string{"tenant", "acme", "traceparent", "00-0af7", "x-request-id", "7", "x-retry-count", "0", "event-type", "placed"},
		body:    `{"origin":"MIA","reason":"holiday","email":"a@example.org","payload":{"lines":[` + strings.Repeat(`{"sku":"A-1","n":2},`, 10) + `{}]}}`,
	}
}

func TestHealthyBodiesAreNotParsed(t *testing.T) {
	r := healthyMessage().reader(t)
	if r.mayBeEnvelope() {
		t.Error("the body is parsed")
	}
	if n := testing.AllocsPerRun(10, func() { r.Failure() }); n > 0 {
		t.Errorf("%v allocations", n)
	}
}

func BenchmarkFailure_Healthy(b *testing.B) {
	r := healthyMessage().reader(b)
	for b.Loop() {
		r.Failure()
	}
}

func TestTruncatedBodyHasTheRightCauseOrNone(t *testing.T) {
	symfony, err := os.ReadFile("testdata/symfony-text.failed")
	if err != nil {
		t.Fatal(err)
	}

	const recognizable = 64
	long := strings.Repeat("z", 200)
	for _, m := range []message{
		{body: string(symfony)},
		{body: `{"original_message":"` + long + `","error":"out of stock","error_type":"Stock"}`},
		{body: `{"RoutingKey":"a","Exception":"A.Outer: ` + long + `\n ---> A.Inner: b\n   at A.B.C()","Message":"` + long + `"}`},
	} {
		want := m.cause(t)
		for m.bodyLimit = recognizable; m.bodyLimit < len(m.body); m.bodyLimit += len(m.body) / 100 {
			r := m.reader(t)
			if f, _ := r.Failure(); !r.Truncated() && (f == nil || string(r.Cause().ID) != string(want.ID)) {
				t.Fatalf("%d bytes of %.20s pass for complete, without the cause %s", m.bodyLimit, m.body, want.describe())
			}
		}
	}

	cutInMessage := message{body: string(symfony), bodyLimit: len(symfony) - 3}
	if cutInMessage.cause(t).ID == nil {
		t.Error("whole stamps do not decide the cause")
	}
}
