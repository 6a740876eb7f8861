package main

import (
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

// Each queue inherits a channel from the one before it, and a refusal of a pipelined method closes that channel.
func TestNodeCompatQueuesShareConnections(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	for _, queue := range []string{"a", "b", "c", "d"} {
		a.filled(queue, nil, 10, func(m *amqp.Publishing) { m.AppId = queue })
	}
	a.queue("target", nil)
	a.queue("locked", nil)
	_, err := a.ch.Consume("locked", "", false, true, false, false, nil)
	noError(t, err)

	const all = "--queue a --queue b --queue c --queue d"
	for _, step := range []struct {
		command, flags, says string
		code                 int
		connections          int64
	}{
		{"query", all + " --count", "40", exitOK, 1},
		{"query", all + " --count " + byReading, "40", exitOK, 1},
		{"query", "--queue a --queue missing --queue b --count " + byReading, "20", exitIncomplete, 1},
		{"query", "--queue a --queue locked --queue b --accept shared-queue --count " + byReading, "exclusive", exitIncomplete, 2},
		{"redrive", all + " --q i=4 --to target --yes --journal " + a.journal, "4 messages", exitOK, 3},
	} {
		broker, connections := new(distantLink).proxy(t, a.url)
		args := append([]string{step.command, "--amqp", broker, "--management", a.management}, strings.Fields(step.flags)...)

		code, out, errs := runCLI(t, "", args...)
		if code != step.code || !strings.Contains(out+errs, step.says) || connections.Load() > step.connections {
			t.Fatalf("got exit code %d and %d connections, want %+v:\n%s%s", code, connections.Load(), step, out, errs)
		}
	}

	a.expect("target", "4 4 4 4")
	for _, queue := range []string{"a", "b", "c", "d"} {
		a.expect(queue, "0 1 2 3 5 6 7 8 9")
	}
}
