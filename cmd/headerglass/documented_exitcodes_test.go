package main

import (
	"strings"
	"testing"
)

func TestARefusedLoginHasTheDocumentedExitCodes(t *testing.T) {
	t.Parallel()
	_, address, _ := strings.Cut(relayedBroker(t).URL(), "@")
	env := environment{"HEADERGLASS_AMQP=amqp://nobody:wrong@" + address, "HEADERGLASS_JOURNAL=" + t.TempDir() + "/journal"}

	for line, want := range map[string]int{
		"query --queue orders":              exitFailed,
		"query --dead-letters":              exitUsage,
		"export --dead-letters --out -":     exitUsage,
		"redrive --dead-letters --all":      exitUsage,
		"redrive --queue a --queue b --all": exitIncomplete,
	} {
		code, out, errs := runCLIWith(t, env, "", strings.Fields(line+" --management auto")...)
		if code != want || !strings.Contains(out+errs, "nobody") {
			t.Errorf("%s: got exit code %d, want %d and the user's name: %s%s", line, code, want, out, errs)
		}
	}
}

func TestNodeDocumentedExitCodesOfActions(t *testing.T) {
	t.Parallel()
	a := withTwoDeadLetterQueues(t)
	for _, step := range []struct {
		command   string
		code      int
		journaled bool
		inA, inB  int
	}{
		{"delete --queue a.dlq --all", exitUsage, false, 9, 6},
		{"move --queue a.dlq --all --to missing --yes", exitFailed, false, 9, 6},
		{"delete --queue a.dlq --q i=0 --yes", exitOK, true, 8, 6},
		{"move --queue a.dlq --all --limit 1 --to q --yes", exitOK, true, 7, 6},
		{"redrive --queue a.dlq --q i=2 --set n=0 --yes", exitOK, true, 6, 6},
		{"redrive --queue a.dlq --queue b.dlq --all --dry-run", exitOK, false, 6, 6},
		{"redrive --queue a.dlq --queue missing --q i=3 --yes", exitIncomplete, true, 5, 6},
		{"redrive --queue a.dlq --queue b.dlq --q i=4 --yes", exitOK, true, 4, 5},
		{"restore last --yes", exitOK, false, 5, 6},
	} {
		words := strings.Fields(step.command)
		code, out, errs := runCLI(t, "", a.args(words[0], words[1:]...)...)
		if code != step.code || (step.journaled && !strings.Contains(out+errs, "\nJournal id: ")) {
			t.Errorf("%s: got exit code %d, want %d (with a journal id: %t): %s%s", step.command, code, step.code, step.journaled, out, errs)
		}
		a.untilWaiting(t, "a.dlq", step.inA)
		a.untilWaiting(t, "b.dlq", step.inB)
	}

	a.expect("a", "2 3 4")
	a.expect("b", "4")
	a.expect("q", "1")
}
