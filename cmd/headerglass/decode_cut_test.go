package main

import (
	"strings"
	"testing"
)

func TestDecodeReadsACutTableUpToTheBreak(t *testing.T) {
	const tenant = "0000001d 06 74656e616e74 53 00000004 61636d65"

	for input, want := range map[string]string{
		tenant + "07 72657472696573 49 0000": "at byte 29 (0x1d), in retries",
		tenant + "07 7265":                   "the name is longer than what is left",
		tenant:                               "the table's length is greater than what follows",
	} {
		code, stdout, _ := runCLI(t, input, "decode")
		if code != exitFailed || !strings.Contains(stdout, `tenant = "acme"`) || !strings.Contains(stdout, want) || !strings.Contains(stdout, "length 29") {
			t.Errorf("%s: exit code %d, want tenant and %q in\n%s", input, code, want, stdout)
		}
	}
}
