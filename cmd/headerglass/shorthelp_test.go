package main

import (
	"regexp"
	"strings"
	"testing"
)

func TestHelpFitsOneScreenWithH(t *testing.T) {
	t.Parallel()
	const mostRows = 30
	parser, err := newParser(&cli{}, nil)
	noError(t, err)

	lines := []string{"-h", "amqp://h q -h"}
	for _, command := range parser.Model.Children {
		lines = append(lines, command.Name+" -h")
		for _, flag := range regexp.MustCompile(`--[-a-z]+`).FindAllString(strings.Join(commonFlags(command.Name), " "), -1) {
			if findFlag(command, flag) == nil {
				t.Errorf("%s -h names %s, which it does not have", command.Name, flag)
			}
		}
		if len(command.Flags) > 0 && len(commonFlags(command.Name)) == 0 {
			t.Errorf("%s -h names no flag", command.Name)
		}
	}

	for _, line := range lines {
		code, out, errs := runCLI(t, "", strings.Fields(line)...)
		rows := 0
		for row := range strings.Lines(out) {
			rows += 1 + (len(strings.TrimSuffix(row, "\n"))-1)/shortHelpWidth
		}
		if code != exitOK || rows > mostRows || !strings.Contains(out, "Examples:\n  headerglass ") {
			t.Errorf("%s: exit code %d, %d rows:\n%s%s", line, code, rows, out, errs)
		}
	}
}
