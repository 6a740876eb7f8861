package main

import (
	"html"
	"net/http"
	"net/url"
	"slices"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

const awaitingConsent = "awaiting consent"

func TestNodeCompatWaitingForConsentIsReady(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.boundQueue("orders", "topic", "shop", "order.created", nil)
	noError(t, a.ch.ExchangeDeclare("billing", "topic", true, false, false, false, amqp.Table{"alternate-exchange": "shop"}))
	a.filled("limited.dlq", amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int32(20)}, 3)
	api := "--management=" + a.management
	const pattern = "--queue=*.dlq"
	untagged, _ := a.limitedUser(".*", ".*")

	type waitingSource struct {
		args []string
		says string
	}
	cases := []waitingSource{
		{[]string{"--exchange=shop", "--binding=#", api}, "--accept mandatory"},
		{[]string{"--exchange=shop", "--binding=#"}, "--accept mandatory"},
		{[]string{"--exchange=shop", "--management=off"}, "--accept mandatory"},
		{[]string{"--exchange=shop", api, "--amqp-user", untagged, "--amqp-password=made-up"}, "--accept mandatory"},
		{[]string{"--exchange=billing", "--binding=#", api}, "--accept alternate-exchange"},
		{[]string{"--exchange=billing", api}, "Nothing is copied yet"},
	}
	if !a.freeRequeue {
		cases = append(cases,
			waitingSource{[]string{"--queue=limited.dlq", api}, "Show messages"},
			waitingSource{[]string{"--queue=limited.dlq", "--mode=peek", api}, "Show messages"},
			waitingSource{[]string{pattern, api}, "Show messages"},
			waitingSource{[]string{"--queue=limited.dlq", "--management=off"}, `value="accept-unknown-limit"`},
		)
	}

	for _, c := range cases {
		t.Log(c.args)
		args := append(c.args, "--amqp", a.url)
		site, end := startPicking(t, args...)
		s := sourcesWhen(t, site, "it waits", func(s checkedSource) bool { return s.State == awaitingConsent })
		wantSaid(t, string(get(t, site+"/readyz", http.StatusOK)), awaitingConsent)
		wantSaid(t, string(get(t, site+"/metrics", http.StatusOK)),
			`headerglass_broker_state{source="`+s.Name+`",state="awaiting consent"} 1`, "\nheaderglass_ready 1\n")
		wantSaid(t, html.UnescapeString(string(get(t, site+"/", http.StatusOK))), c.says)
		end()

		if slices.Contains(args, pattern) { // it excludes the flag
			continue
		}
		if code, _, log := runCLI(t, "", append(args, "--exit-on-error", "--listen=127.0.0.1:0")...); code != exitFailed {
			t.Errorf("with --exit-on-error, the exit code is %d, want %d: %s", code, exitFailed, log)
		}
	}
	a.expectOnly(map[string]int{"limited.dlq": 3})
}

func TestNodeCompatAWaitForConsentEndsWithItsCause(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.boundQueue("orders", "topic", "shop", "order.created", nil)
	site, end := startPicking(t, "--amqp", a.url, "--management", a.management, "--exchange=shop", "--binding=#")
	sourcesWhen(t, site, "it waits", func(s checkedSource) bool { return s.State == awaitingConsent })
	noError(t, a.ch.QueueBind("orders", "#", "shop", false, nil))
	sourcesWhen(t, site, "it copies", func(s checkedSource) bool { return s.State == "consuming" && s.Error == "" })
	end()

	a.filled("limited.dlq", amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int32(20)}, 3)
	w, end := a.follow("--amqp", a.url, "--management", a.management, "--queue=limited.dlq")
	defer end()
	if !a.freeRequeue {
		sourcesWhen(t, w.site, "it waits", func(s checkedSource) bool { return s.State == awaitingConsent })
		w.post("/queues", url.Values{"do": {"accept"}, "source": {"limited.dlq"}}, nil)
	}
	sourcesWhen(t, w.site, "it has read", func(s checkedSource) bool { return s.Stored == 3 && s.State != awaitingConsent })
}

func TestNodeAnOutageIsNoWaitForConsent(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.boundQueue("orders", "topic", "shop", "#", nil)
	a.fill(t, "temporary", true, nil, 3)

	for _, args := range [][]string{
		{"--queue=temporary", "--mode=drain", "--history", t.TempDir(), "--management", a.management},
		{"--exchange=shop", "--management", a.management + "/missing"},
	} {
		site, end := startPicking(t, slices.Concat(args, []string{"--amqp", a.url})...)
		s := sourcesWhen(t, site, "it is refused", func(s checkedSource) bool { return s.Error != "" })
		if s.Preflight.Verdict != "refuse" || s.State == awaitingConsent {
			t.Errorf("%q: got %+v, want a refusal that is an outage", args, s)
		}
		get(t, site+"/readyz", http.StatusServiceUnavailable)
		end()
	}
}
