package failure

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/internal/repeats"
)

func TestEqualErrorsWithRedactedQuotesAreOneCause(t *testing.T) {
	for _, format := range []string{
		"refused %s", "%s was refused", "refused '%s' twice", `no field "%s" here`, "refused user-%s", "refused a%sz", "GET /a/%s/b failed",
		"refused [%s]", "refused (%s)", "refused token=%s, twice", "'%s'", "refused .%s", "name: must not be %s", "refused <%s>",
	} {
		causes := map[string]bool{}
		for _, token := range []string{"Bearer abc", "Bearer a-much-longer one", "two\nlines of it", strings.Repeat("long", 100)} {
			text := fmt.Sprintf(format, token)
			r := message{redact: "token", headers: []string{
				"token", token, "x-exception-message", text, "x-original-routingKey", "billing",
				"x-exception-stacktrace", "shop.Refused: " + text + "\n\tat shop.Charge.run(Charge.java:42)\n",
			}}.reader(t)
			f, _ := r.Failure()
			c := r.Cause()
			causes[fmt.Sprintf("%s|%s|%s|%s", c.ID, c.Site, c.Masked, AppendTemplate(nil, f.Message))] = true
			if string(c.Type) != "shop.Refused" || bytes.Contains(c.Text, []byte(token)) {
				t.Errorf("%q: got %s: %s", text, c.Type, c.Text)
			}
		}
		if len(causes) != 1 {
			t.Errorf("%q has the causes %v, want one", format, causes)
		}
	}
}

func TestAnAddressStaysThoughItQuotesARedactedValue(t *testing.T) {
	const queue = "acme-north.billing"
	for name, m := range map[string]message{
		"RabbitMQ":    {deaths: []death{{"rejected", queue, 1}}},
		"first death": {headers: []string{"x-first-death-reason", "rejected", "x-first-death-queue", queue, "x-first-death-exchange", queue}},
		"Spring":      {headers: []string{"x-exception-message", "no", "x-original-exchange", queue, "x-original-routingKey", queue}},
		"MassTransit": {headers: []string{"MT-Reason", "fault", "MT-Fault-InputAddress", "rabbitmq://host/" + queue}},
		"NServiceBus": {headers: []string{"NServiceBus.FailedQ", queue}},
		"Rebus":       {headers: []string{"rbs2-error-details", "no", "rbs2-source-queue", queue}},
		"Wolverine":   {headers: []string{"exception-type", "No", "exception-message", "no", "original-destination", "rabbitmq://queue/" + queue}},
		"Watermill":   {headers: []string{"reason_poisoned", "no", "topic_poisoned", queue}},
		"Symfony":     {headers: []string{symfonySent, `[{"originalReceiverName":"` + queue + `"}]`}},
		"custom":      {headers: []string{"x-error", "broken", "x-failed-queue", queue, "exchange", queue, "x-original-rk", queue}},
		"custom JSON": {headers: []string{"x-error", `{"message":"broken","queue":"` + queue + `"}`}},
	} {
		m.headers = append(m.headers, "tenant", "acme-north")
		address := func() string {
			f, _ := m.reader(t).Failure()
			if f == nil {
				return ""
			}
			return fmt.Sprintf("%s|%s|%s", f.Queue, f.Exchange, f.RoutingKey)
		}

		want := address()
		m.redact = "tenant"
		if got := address(); got != want || !strings.Contains(want, queue) {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

func TestRedactionKnowsTheNamesOfAddresses(t *testing.T) {
	qualifiers := "original orig origin originating source src from failed reject rejection nack dead dlq dlx dl dead-letter death " +
		"poisoned parked parking quarantined"
	for qualifier := range strings.FieldsSeq(qualifiers) {
		for _, kind := range []string{"queue", "queue-name", "Exchange", "routing_key", "routingKey", "rk"} {
			name := []byte("x-" + qualifier + "-" + kind)
			if labelOf(name, 0).isAddress() && !repeats.NamesAddress(name) {
				t.Errorf("%s would be overwritten", name)
			}
		}
	}

	for _, name := range []string{"x-exception-message", "reply-queue", "handler-queue", "origin-network", "api-key", "key"} {
		if repeats.NamesAddress([]byte(name)) {
			t.Errorf("%s would stay", name)
		}
	}
}

func TestAReasonAndATimeStayThoughTheyRepeatARedactedValue(t *testing.T) {
	const day, at = "2024-01-01", "2024-01-01T10:00:00Z"
	for name, c := range map[string]struct {
		secret string
		message
	}{
		"x-death":     {"rejected", message{deaths: []death{{"rejected", "billing", 1}}}},
		"limit":       {"delivery", message{deaths: []death{{"delivery_limit", "billing", 1}}}},
		"first death": {"rejected", message{headers: []string{"x-first-death-reason", "rejected"}}},
		"custom":      {day, message{headers: []string{"x-error", "broken", "x-failed-at", at}}},
		"in UTC":      {day, message{headers: []string{"x-error", "broken", "DlqTimestampUtc", at}}},
		"custom JSON": {day, message{headers: []string{"x-error", `{"message":"broken","timestamp":"` + at + `"}`}}},
		"MassTransit": {day, message{headers: []string{"MT-Reason", "fault", "MT-Fault-Timestamp", at}}},
		"NServiceBus": {day, message{headers: []string{"NServiceBus.FailedQ", "q", "NServiceBus.TimeOfFailure", day + " 10:00:00:000000 Z"}}},
		"Wolverine":   {"17041032", message{headers: []string{"exception-type", "No", "exception-message", "no", "failed-at", "1704103200000"}}},
		"Symfony":     {day, message{headers: []string{symfonySent, "[]", symfonyStamp + "RedeliveryStamp", `[{"redeliveredAt":"` + at + `"}]`}}},
	} {
		c.headers = append(c.headers, "x-api-status", c.secret)
		facts := func() string {
			f, _ := c.reader(t).Failure()
			if f == nil {
				return ""
			}
			return fmt.Sprintf("%s|%s", f.Reason, f.Time.UTC())
		}

		want := facts()
		c.redact = "x-api-*"
		if got := facts(); got != want || !(strings.Contains(want, day) || strings.Contains(want, c.secret)) {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

func TestOnlyTheBrokersReasonAndAFailuresTimeStay(t *testing.T) {
	for _, c := range []struct {
		name, text string
		stays      bool
	}{
		{"x-last-death-reason", "rejected", true},
		{"reason", "Bearer abcdefgh was rejected", false},
		{"status", "rejected", false},
		{"x-error-at", "Login.check(Bearer abcdefgh)", false},
		{"birth-date", "1990-01-01", false},
		{"original-date", "1990-01-01", false},
	} {
		if got := repeats.IsFact([]byte(c.name), []byte(c.text)); got != c.stays {
			t.Errorf("%s: %q stays: %t", c.name, c.text, got)
		}
	}
}
