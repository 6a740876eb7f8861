package main

import (
	"strings"
	"testing"
)

func TestHelpListsEveryFlagWithTheCommonOnesFirst(t *testing.T) {
	t.Parallel()
	const mostWords = 40
	parser, err := newParser(&cli{}, nil)
	noError(t, err)

	for _, command := range parser.Model.Children {
		_, out, _ := runCLI(t, "", command.Name, "--help")
		_, flags, _ := strings.Cut(out, "Print the version.\n\n"+commonFlagsTitle+"\n")
		first, _, _ := strings.Cut(flags, "\n\n")

		for _, row := range commonFlags(command.Name) {
			if flag := strings.Fields(row)[0]; !strings.Contains(first, "  "+flag) {
				t.Errorf("%s --help: got no %s among the first flags:\n%s", command.Name, flag, out)
			}
		}
		for _, f := range command.Flags {
			if !f.Hidden && !strings.Contains(flags, "  "+withShortForm(f)) {
				t.Errorf("%s --help lacks --%s", command.Name, f.Name)
			}
			if words := len(strings.Fields(f.Help)); words > mostWords {
				t.Errorf("%s --%s: got %d words, want at most %d and a link to the manual", command.Name, f.Name, words, mostWords)
			}
		}
	}
}

func TestHelpSpellsFlagsAsTheManualDoes(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ line, want, not string }{
		{"redrive --help", "-q, --filter FILTER ", "--q "},
		{"redrive --help", "--accept RISK ", "RISK,"},
		{"redrive --help", "inherited-origin", "--accept="},
		{"serve --help", "--mode MODE ", `"peek"`},
		{"man", "mode=MODE", `"peek"`},
		{"query - --q (", "headerglass: -q: ", "--q"},
		{"query - -q", "headerglass: -q: ", "--q"},
		{"query - -q a -q b", "warning: -q is given", "--q"},
		{"amqp://h --help", "Usage: headerglass serve", "<command>"},
		{"amqp://h orders -h", "Usage: headerglass serve", "<command>"},
		{"--queue orders --help", "Usage: headerglass serve", "<command>"},
		{"--help", "\nSend and remove messages:\n  publish ", "<command> --help"},
		{"-h", "\nSend and remove messages:\n  publish ", "Commands:"},
		{"", "\nOther commands: version, help, completion\nheaderglass COMMAND -h ", "Flags:"},
	} {
		_, out, errs := runCLI(t, "", strings.Fields(c.line)...)
		if got := out + errs; !strings.Contains(got, c.want) || strings.Contains(got, c.not) {
			t.Errorf("%s: got %s, want %q and no %q", c.line, got, c.want, c.not)
		}
	}
}

func TestUsageErrorsPointToTheShortHelp(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"explode":               "headerglass -h",
		"dmeo --secret x":       "headerglass -h",
		"--fast":                "headerglass -h",
		"replay caf\xe9":        "headerglass -h",
		"amqp://h --fast":       "headerglass serve -h",
		"--queue q --binding k": "headerglass serve -h",
		"http://h:15672":        "headerglass serve -h",
		"query --count":         "headerglass query -h",
		"delete --fast":         "headerglass delete -h",
		"decode missing.bin":    "headerglass decode -h",
		"help histry":           "headerglass help -h",
	} {
		code, _, errs := runCLI(t, "", strings.Fields(line)...)
		if code != exitUsage || !strings.HasSuffix(errs, "\nFor help, run: "+want+"\n") || strings.Contains(errs, "--help") {
			t.Errorf("%s: got exit code %d and %s, want a pointer to %s", line, code, errs, want)
		}
	}
}
