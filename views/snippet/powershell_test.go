//go:build unix

package snippet

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/shellword"
	"github.com/headerglass/headerglass/views/facts"
	"github.com/headerglass/headerglass/web/programs"
)

const injection = "can't; New-Item ran #"

func awkwardTexts() []string {
	texts := []string{
		"", injection, "note = 'can''t'", "$type = 'a b'", "Müller", "’; New-Item ran; ‘", "”; New-Item ran; “", "$(New-Item ran)",
		"é'$(New-Item ran){0}", "--%", "-a.b", "1kb", "0x10", "007", "1e3", "1.50", "1..3", "@a", "~/a", "a=b", "$null", `C:\a b\`, "a\nb", "base64(YQ)",
	}
	for c := ' '; c <= '~'; c++ {
		texts = append(texts, string(c), "a"+string(c)+"b", "'"+string(c)+"' b")
	}
	return texts
}

func recordCall(quote func(string) string) string {
	call := "record"
	for _, text := range awkwardTexts() {
		call += " " + quote(text)
	}
	return call + "\n"
}

func wantAwkwardTexts(t *testing.T, got []string, read func(string) string) (rest []string) {
	t.Helper()
	for _, want := range awkwardTexts() {
		if len(got) == 0 {
			t.Fatalf("the arguments end before %q", want)
		}
		if read(got[0]) != want {
			t.Errorf("got %q, want %q", got[0], want)
		}
		got = got[1:]
	}
	return got
}

func decoded(arg string) string {
	if text, ok := shellword.Decode(arg); ok {
		return text
	}
	return arg
}

func TestShellsReadAnArgumentAlike(t *testing.T) {
	inShells(t, recordCall(shellword.Arg), func(t *testing.T, got []string) { wantAwkwardTexts(t, got, decoded) })
}

func TestPowerShellReadsOfferedCommands(t *testing.T) {
	t.Parallel()
	pwsh := programs.Need(t, "pwsh")

	headers := encode.Table(func(e *encode.Encoder) { e.Str("note", injection) })
	m := facts.Message{Seq: 7, Exchange: []byte(injection), RoutingKey: []byte(injection), HasHeaders: true, Headers: headers}
	script := recordCall(shellword.Arg) + recordCall(func(text string) string { return "name=" + shellword.Literal(text) }) +
		codeOf(t, "rabbitmqadmin", m, 0) + codeOf(t, again, m, 0) + recordCall(shellword.Literal)

	// These are programs, because PowerShell passes arguments to a function by other rules.
	const record = "#!/bin/sh\nprintf '%s\\0' \"$@\"\n"
	dir := t.TempDir()
	for name, text := range map[string]string{"record": record, "rabbitmqadmin": record, "headerglass": record, "offered.ps1": script} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o700); err != nil { // #nosec G306 -- they are run
			t.Fatal(err)
		}
	}

	var stderr strings.Builder
	cmd := exec.CommandContext(t.Context(), pwsh, "-NoProfile", "-NonInteractive", "-File", "offered.ps1") // #nosec G204 -- found above
	cmd.Dir = dir
	cmd.Stderr = &stderr
	cmd.Env = []string{
		"PATH=" + dir + ":" + os.Getenv("PATH"), "HOME=" + dir, "LC_ALL=C.UTF-8",
		"POWERSHELL_TELEMETRY_OPTOUT=1", "POWERSHELL_UPDATECHECK=Off", "DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1",
	}
	withoutTerminal(cmd)
	out, err := cmd.Output()
	if err != nil || stderr.Len() > 0 {
		t.Fatalf("%v: %s", err, &stderr)
	}
	if _, err := os.Stat(filepath.Join(dir, "ran")); err == nil {
		t.Error("text was run as a command")
	}

	got := wantAwkwardTexts(t, strings.Split(string(out), "\x00"), decoded)
	got = wantAwkwardTexts(t, got, func(arg string) string { return strings.TrimPrefix(arg, "name=") })
	if !slices.Contains(got, "routing_key="+injection) || decoded(got[slices.Index(got, "--exchange")+1]) != injection {
		t.Errorf("the snippets have the arguments %q, want %q in both", got, injection)
	}
}
