package main

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/query"
)

// The README names every command, and --help says something of every flag.
func TestReadmeNamesTheCommands(t *testing.T) {
	readme := read(t, "../../README.md")
	parser, err := newParser(&cli{})
	if err != nil {
		t.Fatal(err)
	}
	for _, command := range parser.Model.Children {
		if !strings.Contains(readme, "headerglass "+command.Name) {
			t.Errorf("the README does not name the command %s", command.Name)
		}
		for _, flag := range command.Flags {
			if strings.TrimSpace(flag.Help) == "" {
				t.Errorf("%s --help does not say what --%s is", command.Name, flag.Name)
			}
		}
	}
}

// readmeCommand is headerglass with its arguments: a line of a block, or between backquotes.
var readmeCommand = regexp.MustCompile("(?m)(?:^|`|\\| )headerglass ([^#\n`]+)")

// What the README says to type can be typed, and the table that it decodes reads as it says.
func TestReadmeCommandsAreUnderstood(t *testing.T) {
	readme := read(t, "../../README.md")
	t.Chdir(t.TempDir())
	for _, name := range []string{"poison.zip", "acme.parquet", "sources.toml", "FILE", "DIR"} {
		if err := os.WriteFile(name, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	stand := strings.NewReplacer("''", "orders", "'", "", "--amqp …", "--amqp amqp://broker", "…", "", "acme/*", "acme")
	commands := 0
	for _, block := range regexp.MustCompile("(?s)```.*?```|`[^`\n]+`").FindAllString(readme, -1) {
		for _, m := range readmeCommand.FindAllStringSubmatch(block, -1) {
			commands++
			args := strings.Fields(stand.Replace(m[1]))
			if len(args) == 1 { // a command's name
				args = append(args, "--help")
			}
			if slices.Contains(args, "--help") {
				if code, _, errs := runCLI(t, "", args...); code != exitOK {
					t.Errorf("headerglass %s: %s", m[1], errs)
				}
				continue
			}
			parser, err := newParser(&cli{})
			if err != nil {
				t.Fatal(err)
			}
			if _, err := parser.Parse(args); err != nil {
				t.Errorf("headerglass %s: %v", m[1], err)
			}
		}
	}
	if commands < 12 {
		t.Errorf("%d commands were found", commands)
	}
	example := regexp.MustCompile(`(?m)^\$ printf (\w+) \| headerglass (.*)\n((?:.+\n)+)` + "```").FindStringSubmatch(readme)
	if example == nil {
		t.Fatal("the README decodes no table")
	}
	if _, out, errs := runCLI(t, example[1], strings.Fields(example[2])...); out != example[3] {
		t.Errorf("headerglass %s prints %s%s", example[2], out, errs)
	}
}

// The reference names every dialect and every form of a filter.
func TestReferenceIsComplete(t *testing.T) {
	reference := read(t, "../../fieldtable/README.md")
	for _, d := range fieldtable.Dialects() {
		if !strings.Contains(reference, "`"+d.Name()+"`") {
			t.Errorf("the reference does not name the dialect %s", d.Name())
		}
	}
	for _, e := range query.Help() {
		if !strings.Contains(reference, "`"+e.Example+"`") {
			t.Errorf("the reference does not show the filter %s", e.Example)
		}
	}
}

func read(t *testing.T, name string) string {
	t.Helper()
	raw, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(raw)
}
