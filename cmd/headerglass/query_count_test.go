package main

import (
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

func (a *actingOn) expectCount(want string, code int, args ...string) (errs string) {
	a.t.Helper()
	got, out, errs := runCLI(a.t, "", append([]string{"query", a.url, "--count"}, args...)...)
	if got != code || strings.TrimSpace(out) != want {
		a.t.Fatalf("%q: got %q and exit code %d, want %s and %d: %s", args, out, got, want, code, errs)
	}
	return errs
}

func TestNodeCompatABareCountReadsNothing(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.filled("a.classic", nil, 3, symfonyJob)
	a.filled("a.quorum", amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int32(2)}, 5)
	a.fill(t, "a.temporary", true, nil, 7)

	for _, management := range []string{a.management, "off"} {
		for range 3 { // one more than the delivery limit
			a.expectCount("5", exitOK, "a.quorum", "--management", management)
		}
		a.expectCount("15", exitOK, "--queue", "a.classic", "--queue", "a.quorum", "--queue", "a.temporary", "--management", management)
	}
	a.expectCount("15", exitOK, "a.*")

	for queue, n := range map[string]int{"a.classic": 3, "a.quorum": 5, "a.temporary": 7} {
		if got := a.markedIn(queue, n); got != 0 {
			t.Errorf("%s: %d messages were marked", queue, got)
		}
	}
}

func TestNodeCompatABareCountSaysWhatIsHeld(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	stop := a.stuckSubscriber("work")
	wantSaid(t, a.expectCount("10", exitIncomplete, "work"), "10 of 11", "held")
	a.expectCount("10", exitIncomplete, "work", "--management", "off")
	stop()

	a.untilWaiting(t, "work", 11)
	_, _, err := a.ch.Get("work", false)
	noError(t, err)
	wantSaid(t, a.expectCount("10", exitIncomplete, "work"), "10 of 11")

	// The API shows that an idle consumer holds nothing.
	a.work("q", 1, acknowledging)
	a.expectCount("0", exitOK, "q")
}

func TestNodeABareCountWaitsForARequeue(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.fill(t, "deep", false, nil, 30_000)

	for _, management := range []string{a.management, "off"} {
		a.expectCount("30000", exitOK, "deep", "-q", "i >= 0", "--management", management)
		a.expectCount("30000", exitOK, "deep", "--management", management)
	}
}
