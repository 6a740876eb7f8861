package main

import (
	"fmt"
	"strings"
	"testing"
)

func TestSpoolKeysOfAConfigFileKeepTheirMeaning(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		file string
		args []string
		want string
	}{
		"at the top": {file: "spool = 'a'\nqueue = 'q'", want: "a 4096 MiB, ageless true, drops false, keeps all true"},
		"inherited": {
			file: "spool = 'a'\nspool-size = '128MiB'\n[[source]]\nqueue = 'q'\nspool = 'b'\nspool-drop-oldest = true",
			want: "b 128 MiB, ageless true, drops true, keeps all true",
		},
		"beside --history": {
			file: "spool = 'a'\nspool-drop-oldest = true\nqueue = 'q'", args: []string{"--history", "h", "--history-size", "1GiB"},
			want: "h 1024 MiB, ageless false, drops false, keeps all false",
		},
		"a wrong size": {file: "spool = 'a'\nspool-size = 'much'\nqueue = 'q'", want: "spool-size: "},
		"a small size": {file: "spool = 'a'\nspool-size = '1KiB'\nqueue = 'q'", want: "spool-size must be at least"},
	} {
		got, err := historyOfConfig(append([]string{"--amqp", "amqp://a", "--config", writeConfig(t, tc.file)}, tc.args...))
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, tc.want) {
			t.Errorf("%s: got %s, want %s", name, got, tc.want)
		}
	}
}

func historyOfConfig(args []string) (string, error) {
	var c cli
	parser, err := newParser(&c, nil)
	if err != nil {
		return "", err
	}
	kctx, err := parser.Parse(args)
	if err != nil {
		return "", err
	}
	all, err := c.Serve.all(kctx, nil, func(*sourceFlags) {})
	if err != nil {
		return "", err
	}

	h := all[0].History
	ageless := h.MaxAge != nil && *h.MaxAge == 0
	return fmt.Sprintf("%s %d MiB, ageless %t, drops %t, keeps all %t", h.Dir, h.MaxBytes>>20, ageless, h.DropOldest, h.KeepAll), nil
}

func TestTheSpoolFlagsAndTheirVariablesAreRefused(t *testing.T) {
	t.Parallel()
	drain := []string{"--amqp", ordersBroker(t, 1).URL(), "--queue", "orders", "--mode", "drain", "--accept-loss", "--listen", "127.0.0.1:0"}

	for variable, want := range map[string]string{"SPOOL": "set HEADERGLASS_HISTORY instead", "SPOOL_SIZE": "set HEADERGLASS_HISTORY_SIZE instead"} {
		if code, _, said := runCLIWith(t, testEnv("HEADERGLASS_"+variable+"=1"), "", drain...); code != exitUsage || !strings.Contains(said, want) {
			t.Errorf("%s: got exit code %d and %q, want %q", variable, code, said, want)
		}
	}
	if code, _, said := runCLIWith(t, testEnv(), "", append(drain, "--spool", t.TempDir())...); code != exitUsage {
		t.Errorf("--spool: got exit code %d and %q", code, said)
	}
}
