package main

import (
	"strings"
	"testing"
)

func TestCorrect_OffersTheCommandThatWasMeant(t *testing.T) {
	t.Parallel()
	for typed, want := range map[string]string{ // #nosec G101 -- made-up passwords
		"dmeo":                             "demo",
		"Demo --single":                    "demo --single",
		"qeury amqp://al:zq@h q --count":   "query 'amqp://al:PASSWORD@h' q --count",
		"redrvie h:5672 q":                 "redrive 'amqp://h:5672' q",
		"localhost:5672 orders":            "'amqp://localhost:5672' orders",
		"localhost":                        "'amqp://localhost'",
		"mq.example.org orders --pick":     "'amqp://mq.example.org' orders --pick",
		"localhost:15672":                  "'amqp://localhost:5672'",
		"[::1]:5671/shop":                  "'amqps://[::1]:5671/shop'",
		"al:zq/zq@h:5672 orders":           "'amqp://al:PASSWORD@h:5672' orders",
		"query localhost:5672 orders":      "query 'amqp://localhost:5672' orders",
		"--user al":                        "'amqp://al:PASSWORD@localhost'",
		"amqp://h orders --vhost shop":     "'amqp://h/shop' orders",
		"query --port=5673 amqp://h/v q":   "query 'amqp://h:5673/v' q",
		"h:5672 -V / -u al -p zq zq":       "'amqp://al:PASSWORD@h:5672/%2F'",
		"--host h --port 1 --queue orders": "'amqp://h:1' --queue orders",

		"--amqp amqp://al:zq@h?heartbeat=5 --vhost v --password=zq": "--amqp 'amqp://al:PASSWORD@h/v?heartbeat=5'",
		"delete h:5672 q --vhost v --amqp-password zq":              "delete 'amqp://h:5672' q --vhost v --amqp-password SECRET",
	} {
		code, out, errs := runCLI(t, "", strings.Fields(typed)...)
		if code != exitUsage || !strings.Contains(errs, "Try:\n  headerglass "+want+"\nFor help") || strings.Contains(out+errs, "zq") {
			t.Errorf("%s: exit code %d: %s%swant %s", typed, code, out, errs, want)
		}
	}
}

func TestCorrect_LeavesOtherMistakes(t *testing.T) {
	t.Parallel()
	for _, typed := range []string{"orders", "query missing.zip", "decode --user al", "--amqp-password zq zq:1", "--ampq h:5672", "orders.dlq", "dmeo --secret zq"} {
		if code, _, errs := runCLI(t, "", strings.Fields(typed)...); code == exitOK || strings.Contains(errs, "Try:") {
			t.Errorf("%s: exit code %d: %swant an error without an offer", typed, code, errs)
		}
	}
}

func TestOfferQueue(t *testing.T) {
	t.Parallel()
	env := environment{"HEADERGLASS_AMQP=amqp://al:zq@127.0.0.1:1"}
	for typed, want := range map[string]string{ // #nosec G101 -- made-up passwords
		"query orders.dlq --count":               "query --queue orders.dlq --count",
		"query a.dlq b.dlq":                      "query --queue a.dlq --queue b.dlq",
		"export orders.dlq -o -":                 "export --queue orders.dlq -o -",
		"redrive orders.dlq --all":               "redrive --queue orders.dlq --all",
		"orders.dlq":                             "--queue orders.dlq",
		"query --amqp amqp://al:zq@h orders.dlq": "query --amqp 'amqp://al:PASSWORD@h' --queue orders.dlq",

		"query corrections.go orders.dlq": "",
		"query orders.dlq --fromat csv":   "",
		"redrive --amqp-password zq zq":   "",
		"replay orders.dlq":               "",
	} {
		code, _, errs := runCLIWith(t, env, "", strings.Fields(typed)...)
		_, offer, _ := strings.Cut(errs, "If that is a queue, try:\n  headerglass ")
		if offer, _, _ = strings.Cut(offer, "\n"); code == exitOK || offer != want || strings.Contains(errs, "zq") {
			t.Errorf("%s: exit code %d: %swant the offer %q", typed, code, errs, want)
		}
	}

	wantCode, _, plain := runCLI(t, "", "query", "orders.dlq")
	code, _, offered := runCLIWith(t, env, "", "query", "orders.dlq")
	firstLine, _, _ := strings.Cut(plain, "\n")
	if code != wantCode || !strings.HasPrefix(offered, firstLine) || strings.Contains(plain, "--queue") {
		t.Errorf("with a broker: exit code %d: %swithout: exit code %d: %s", code, offered, wantCode, plain)
	}
}

func TestSchemeWithATransportIsNoUser(t *testing.T) {
	t.Parallel()
	for typed, want := range map[string]string{ // #nosec G101 -- made-up passwords
		"amqp+ssl://app:zq@h/shop":                   "Try: amqps://app:PASSWORD@h/shop",
		"query amqp+ssl://app:zq@h/shop orders":      "Try: amqps://app:PASSWORD@h/shop",
		"query --amqp amqp+ssl://app:zq@h --queue q": "Try: amqps://app:PASSWORD@h/%2F",
		"amqp+ssl://app:zq@h orders --vhost shop":    "'amqps://app:PASSWORD@h/shop' orders",
		"qeury amqp+ssl://app:zq;zq@h orders":        "query 'amqp+ssl://app:PASSWORD@h' orders",
		"sqla+postgresql://app:zq@h/db":              "unexpected argument",
	} {
		code, out, errs := runCLI(t, "", strings.Fields(typed)...)
		if code != exitUsage || !strings.Contains(errs, want) || strings.Contains(out+errs, "zq") {
			t.Errorf("%s: exit code %d: %s%swant %s", typed, code, out, errs, want)
		}
	}
}
