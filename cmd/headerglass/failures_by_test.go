package main

import (
	"net/http"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

func TestNodeAValueThatFormsNoGroupIsNamedAsOnThePage(t *testing.T) {
	t.Parallel()
	const ungrouped = "3 messages in none of these groups"

	a := startActing(t, sharedNode.Node(t))
	a.queue("dlq", nil)
	for _, pattern := range []string{`{"cmd":"sum"}`, `{"cmd":"min"}`, `{"cmd":"max"}`, `"created"`} {
		m := amqp.Publishing{Headers: amqp.Table{"x-last-error": "no handler"}, Body: []byte(`{"pattern":` + pattern + `}`)}
		noError(t, a.ch.Publish("", "dlq", false, false, m))
	}
	a.untilWaiting(t, "dlq", 4)

	expect := func(source ...string) {
		t.Helper()
		code, out, errs := runCLI(t, "", append([]string{"query", "--failures", "--by", "$body.pattern"}, source...)...)
		if code != exitOK || !strings.Contains(out, `"value":"created"`) || !strings.Contains(errs, ungrouped) || strings.Contains(errs, "too many") {
			t.Errorf("%q: exit code %d, %s%s, want %q", source, code, out, errs, ungrouped)
		}
	}
	expect(a.url, "dlq")
	a.untilWaiting(t, "dlq", 4)

	site, end := startPicking(t, a.url, "dlq")
	defer end()
	awaitRead(t, site, 4)
	awaitShortfall(t, site, "")
	expect("--server", site)
	wantSaid(t, string(get(t, site+"/failures?by=$body.pattern", http.StatusOK)), ungrouped)
}
