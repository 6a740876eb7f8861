package snippet

import (
	"bytes"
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

func TestShellWord(t *testing.T) {
	for in, want := range map[string]string{
		"orders.dlq": "orders.dlq",
		"":           "''",
		"\x00":       "''",
		"a b":        "'a b'",
		"it's":       `"it's"`,
		"$(reboot)":  "'$(reboot)'",
		"caf\xe9":    `'caf'"$(printf '\351')"`,
	} {
		t.Run(in, func(t *testing.T) {
			if got := ShellWord(in); got != want {
				t.Errorf("%s, want %s", got, want)
			}
		})
	}
}

// inShells gives a script to each shell, and passes on the arguments of its calls of the function record.
// The interactive shells expand history, and zsh knows no comments then.
func inShells(t *testing.T, script string, check func(t *testing.T, arguments []string)) {
	t.Helper()
	const record = "record() { printf '%s\\0' \"$@\" >>arguments; }\n"
	for _, shell := range []string{"sh", "dash", "bash", "zsh -f", "bash --norc --noediting -i", "zsh -f -i +Z +m"} {
		for _, locale := range []string{"C", "C.UTF-8"} {
			t.Run(shell+"/"+locale, func(t *testing.T) {
				dir, words := t.TempDir(), strings.Fields(shell)
				cmd := exec.CommandContext(t.Context(), programs.Need(t, words[0]), words[1:]...) // #nosec G204 -- from the list above
				cmd.Dir, cmd.Stdin = dir, strings.NewReader(record+script+"\nexit 0\n")
				cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + dir, "LC_ALL=" + locale}
				withoutTerminal(cmd)
				if out, err := cmd.CombinedOutput(); err != nil {
					t.Fatalf("%v: %s", err, out)
				}
				if _, err := os.Stat(filepath.Join(dir, "ran")); err == nil {
					t.Error("text was run as a command")
				}
				recorded, err := os.ReadFile(filepath.Join(dir, "arguments")) // #nosec G304 -- the test's directory
				if err != nil {
					t.Fatal(err)
				}
				check(t, strings.Split(string(bytes.TrimSuffix(recorded, []byte{0})), "\x00"))
			})
		}
	}
}

func TestShellsReadAWordAlike(t *testing.T) {
	texts := []string{
		"", "plain", "-n", "=ls", "~", "*", "{a,b}", "#", "a b", "it's", "''", `\`, `\\n`, `%s`, "$HOME", "$(touch ran)", "`touch ran`",
		"é'; touch ran; '", "Müller 😀", "\xff\xfe", "\u202eabc", "!", "!!", "a!b", "é!!", "é'!!", "\t!$\"!!", "\n", "a\n\n", "é\n", "\r\n",
		"a\n!!\n^a^b", "a\n'!!\né!!", "a\\\nb", "\x1b[201~\x03\x04", "\x011",
	}
	for c := 1; c <= 0xff; c++ {
		texts = append(texts, string([]byte{byte(c)}), string([]byte{'a', byte(c), '\'', byte(c), '7'}))
	}
	var script strings.Builder
	for chunk := range slices.Chunk(texts, 3) {
		script.WriteString("record")
		for _, text := range chunk {
			script.WriteString(" " + ShellWord(text))
		}
		script.WriteString("\n")
	}
	if i := strings.IndexFunc(script.String(), func(r rune) bool { return r > '~' || r < ' ' && r != '\n' }); i >= 0 {
		t.Errorf("a terminal could take %q for a key", script.String()[i])
	}
	inShells(t, script.String(), func(t *testing.T, got []string) {
		for i, want := range texts {
			if i >= len(got) || got[i] != want {
				t.Fatalf("%s is read as %q, want %q", ShellWord(want), got[min(i, len(got)):min(i+1, len(got))], want)
			}
		}
	})
}

func TestShellsReadTheSnippetsAlike(t *testing.T) {
	const key = "é'; touch ran; '"
	headers := encode.Table(func(e *encode.Encoder) {
		e.Str("note", "$(touch ran)")
		e.Value("damaged", '\'', nil) // the comment about it names the tag
	})
	m := facts.Message{Seq: 7, Exchange: []byte(key), RoutingKey: []byte(key), HasHeaders: true, Headers: headers}
	script := `rabbitmqadmin() { record "$@"; }; headerglass() { record "$@"; }` + "\n" + codeOf(t, "rabbitmqadmin", m, 0) + codeOf(t, again, m, 0)
	inShells(t, script, func(t *testing.T, got []string) {
		if !slices.Contains(got, "routing_key="+key) || !slices.Contains(got, strings.Trim(shellword.Arg(key), "'")) {
			t.Errorf("the arguments are %q, want the key %q in both commands", got, key)
		}
	})
}
