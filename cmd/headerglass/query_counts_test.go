package main

import (
	"fmt"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

// A frequent cause comes after more rare ones than a table holds, and some bodies cannot be read.
func TestNodeQueryCountsFrequentCausesAndUnreadableValues(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	const (
		queue      = "counts.dlq"
		once       = 10_500
		often      = 1500
		unreadable = 3
	)
	p := startPublishing(t)
	_, err := p.ch.QueueDeclare(queue, true, false, false, false, nil)
	noError(t, err)
	for i := range once + often {
		cause := "frequent"
		if i < once { // in letters, because a template masks numbers
			cause = strings.Map(func(r rune) rune { return r - '0' + 'p' }, fmt.Sprint(i))
		}
		m := amqp.Publishing{Headers: amqp.Table{"x-exception-message": cause}, Body: []byte(`{"n":1}`)}
		if i < unreadable {
			m.Body, m.ContentEncoding = []byte("\x01\x02"), "aes"
		}
		noError(t, p.ch.Publish("", queue, false, false, m))
	}
	p.untilWaiting(t, queue, once+often)
	for _, c := range []struct {
		flags, out, errs string
		code             int
	}{
		{"--failures --limit 1", `{"count":1500,`, "rare ones are not listed", exitIncomplete},
		{"--top $body.n", `{"count":11997,`, "3 matching messages undecided", exitOK},
		{"--sort $body.n --limit 1", `{"seq":`, "3 matching messages undecided", exitOK},
	} {
		code, out, errs := runCLIWith(t, nil, "", append([]string{"query", "--amqp", p.url, "--queue", queue}, strings.Fields(c.flags)...)...)
		if code != c.code || !strings.HasPrefix(out, c.out) || !strings.Contains(errs, c.errs) {
			t.Errorf("%s: exit code %d, %q and %q; want %d, %q and %q", c.flags, code, out, errs, c.code, c.out, c.errs)
		}
		p.untilWaiting(t, queue, once+often)
	}
}
