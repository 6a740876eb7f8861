package main

import (
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

func TestEnvironment_Precedence(t *testing.T) {
	t.Parallel()
	config := writeConfig(t, "prefetch = 1")
	for _, tt := range []struct {
		env  environment
		args []string
		want int
	}{
		{nil, []string{"--config", config}, 1},
		{environment{"HEADERGLASS_CONFIG=" + config}, nil, 1},
		{environment{"HEADERGLASS_CONFIG=missing.toml"}, []string{"--config", config}, 1},
		{environment{"HEADERGLASS_CONFIG=" + config, "HEADERGLASS_PREFETCH="}, nil, 1},
		{environment{"HEADERGLASS_CONFIG=" + config, "HEADERGLASS_PREFETCH=2"}, nil, 2},
		{environment{"HEADERGLASS_PREFETCH=2"}, []string{"--config", config}, 2},
		{environment{"HEADERGLASS_PREFETCH=2"}, []string{"--config", config, "--prefetch", "3"}, 3},
	} {
		c, _, err := parseServe(tt.env, append(tt.args, "--queue", "q")...)
		if err != nil || c.Serve.Prefetch != tt.want {
			t.Errorf("%q %q: prefetch %d, %v, want %d", tt.env, tt.args, c.Serve.Prefetch, err, tt.want)
		}
	}
}

func TestEnvironment_InvalidVariableFailsOnlyItsCommands(t *testing.T) {
	t.Parallel()
	env := environment{"HEADERGLASS_PREFETCH=many"}
	const want = `(from envar HEADERGLASS_PREFETCH="many")`
	for _, args := range [][]string{{"serve"}, {"serve", "--prefetch", "1"}} {
		if code, _, errs := runCLIWith(t, env, "", args...); code != exitUsage || !strings.Contains(errs, want) {
			t.Errorf("%q: exit code %d: %s, want %s", args, code, errs, want)
		}
	}
	askedWith(t, env, "", "version")
}

func TestEnvironment_OfTheProcessIsNotRead(t *testing.T) {
	t.Setenv("HEADERGLASS_DIALECT", "unknown")
	asked(t, acmeHex, "decode")
}

func TestEnvironment_NamesTheDefaultJournal(t *testing.T) {
	t.Parallel()
	home, state := t.TempDir(), t.TempDir()
	below := filepath.Join(".local", "state")
	switch runtime.GOOS {
	case "darwin":
		below = filepath.Join("Library", "Application Support")
	case "windows":
		below = ""
	}
	for xdg, dir := range map[string]string{state: state, "relative": filepath.Join(home, below)} {
		env := environment{"HOME=" + home, "LOCALAPPDATA=" + home, "XDG_STATE_HOME=" + xdg}
		want := filepath.Join(dir, "headerglass", "journal")
		if got := askedWith(t, env, "", "journal"); !strings.Contains(got, want) {
			t.Errorf("%q: got %s, want %s", env, got, want)
		}
	}
	if code, _, errs := runCLI(t, "", "journal"); code != exitUsage || !strings.Contains(errs, "--journal DIR") {
		t.Errorf("without a home directory: exit code %d: %s", code, errs)
	}
}
