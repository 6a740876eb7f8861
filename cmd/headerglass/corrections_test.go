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
