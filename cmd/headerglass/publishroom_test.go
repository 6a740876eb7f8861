package main

import (
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

func TestNodeCompatPublishNamesTheQueuesThatAnExchangeWouldOverfill(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.limitByPolicy("jobs", map[string]any{"max-length": 100})
	a.filled("jobs", nil, 90)
	a.queue("quorum", amqp.Table{"x-queue-type": "quorum", "x-max-length": 20})
	a.queue("bytes", amqp.Table{"x-max-length-bytes": 30})
	a.queue("refusing", amqp.Table{"x-max-length": 40, "x-overflow": "reject-publish"})
	a.queue("roomy", amqp.Table{"x-max-length": 50})
	a.queue("expiring", amqp.Table{"x-message-ttl": 600_000})
	a.queue("elsewhere", amqp.Table{"x-max-length": 1})
	a.fill(t, "temporary", true, amqp.Table{"x-max-length": 1}, 0)
	a.exchange("harmless", "fanout", "roomy", "", "expiring", "", "temporary", "")
	a.exchange("shop", "topic", "jobs", "order.*", "quorum", "#", "bytes", "#", "refusing", "#", "elsewhere", "invoice.*")
	noError(t, a.ch.ExchangeBind("harmless", "#", "shop", false, nil))
	file := a.numberedFile(50, "order.placed")

	plan, errs := a.ask(exitUsage, "publish", "--exchange", "shop", "--yes", file)
	wantSaid(t, plan+errs, "add --accept loss",
		`"jobs" would exceed its length limit, at which it drops its oldest messages: it gets 50 messages, and has room for 10.`,
		`"quorum" would exceed`, `"bytes" would exceed`, `"refusing" would exceed its length limit, at which it refuses messages`)
	if got := strings.Count(plan, "would exceed"); got != 4 || strings.Contains(plan, "Not checked") {
		t.Errorf("got %s, want 4 queues, and nothing unchecked", plan)
	}
	if dry, _ := a.ask(exitOK, "publish", "--exchange", "shop", "--dry-run", file); !strings.HasPrefix(dry, plan) {
		t.Errorf("got the dry run %s, want the plan %s", dry, plan)
	}
	code, _, _ := runCLIWith(t, environment{"HEADERGLASS_ACCEPT=loss"}, "",
		"publish", "--amqp", a.url, "--management", a.management, "--exchange", "shop", "--yes", file)
	if code != exitUsage {
		t.Errorf("got exit code %d with the consent of a drain, want %d", code, exitUsage)
	}
	a.expectOnly(map[string]int{"jobs": 90})

	a.ask(exitOK, "publish", "--exchange", "harmless", "--yes", file)
	a.expectOnly(map[string]int{"jobs": 90, "roomy": 50, "expiring": 50, "temporary": 1})

	a.ask(exitOK, "publish", "--exchange", "shop", "--count", "20", "--accept", "loss", "--yes", file)
	a.expectOnly(map[string]int{"jobs": 100, "quorum": 20, "bytes": 20, "refusing": 20, "roomy": 50, "expiring": 70, "temporary": 1})
}

func TestNodePublishCountsWhatHeadersRoute(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.queue("q", nil)
	a.queue("acme", amqp.Table{"x-max-length": 1})
	a.exchange("tenants", "headers")
	noError(t, a.ch.QueueBind("acme", "", "tenants", false, amqp.Table{"tenant": "acme"}))

	acme := lineWith("", "", oneHeader("tenant", 'S', "\x00\x00\x00\x04acme"))
	plan, _ := a.ask(exitUsage, "publish", "--exchange", "tenants", "--yes", a.file(t, "tenants.jsonl", []byte(lineWith("", "")+acme+acme)))
	wantSaid(t, plan, "it gets 2 messages, and has room for 1")

	copied := lineWith("", "", oneHeader("CC", 'A', "\x00\x00\x00\x09S\x00\x00\x00\x04acme"))
	plan, _ = a.ask(exitUsage, "publish", "--exchange", "", "--yes", a.file(t, "cc.jsonl", []byte(lineWith("", "")+copied+copied)))
	wantSaid(t, plan, "it gets 2 messages, and has room for 1")
	a.expectOnly(map[string]int{})
}

func TestNodePublishWithoutTheAPIStopsOnlyAtKnownLimits(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.limitByPolicy("unseen", map[string]any{"max-length": 2})
	a.queue("unseen", nil)
	a.queue("declared", amqp.Table{"x-max-length": 2})
	a.exchange("shop", "fanout", "declared", "")

	for _, tt := range []struct {
		exchange, key string
		code          int
		said          string
	}{
		{"", "declared", exitUsage, `"declared" would exceed`},
		{"", "unseen", exitOK, "Not checked"},
		{"shop", "declared", exitOK, "Not checked"},
	} {
		code, out, errs := runCLI(t, "", "publish", "--amqp", a.url, "--management", "off", "--exchange", tt.exchange, "--yes", a.numberedFile(3, tt.key))
		if code != tt.code || !strings.Contains(out, tt.said) {
			t.Errorf("got exit code %d and %s%s, want %+v", code, out, errs, tt)
		}
	}
	a.expectOnly(map[string]int{"unseen": 2, "declared": 2})
}
