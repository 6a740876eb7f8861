package main

import (
	"strings"
	"testing"
)

func TestARefusedLoginKeepsTheReleasedExitCodes(t *testing.T) {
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
