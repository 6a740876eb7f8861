package main

import (
	"strings"
	"testing"
)

func TestNodeBrokerAsTargetKeepsItsPassword(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.filled("from", nil, 2)

	for _, to := range []string{
		"amqp://al:zq-url@h/shop", "amqps://al:zq-url/zq@h,g", "https://al:zq-url@h/#/queues", "amqp://h/shop",
		"al:zq@h:5672", "host=h;username=al;password=zq",
	} {
		for _, command := range []string{"move", "redrive"} {
			code, out, errs := runCLI(t, "", a.args(command, "--queue", "from", "--all", "--yes", "--to", to)...)
			if code != exitFailed || strings.Contains(out+errs, "zq") {
				t.Errorf("%s --to %s: exit code %d, want 1 and no password:\n%s%s", command, to, code, out, errs)
			}
			wantSaid(t, errs, "headerglass export", "headerglass publish")
		}
	}
	if strings.Contains(a.node.Log(), "zq-url") {
		t.Error("the broker has logged the password of a URL")
	}

	for _, name := range []string{"amqp://h/orders", "billing:eu@worker"} {
		a.queue(name, nil)
		a.act(exitOK, "move", "--queue|from|--all|--limit|1|--to|"+name, "1 message moved.")
	}
}
