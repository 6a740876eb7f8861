package main

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/static/manual"
)

var updateManual = flag.Bool("update", false, "rewrite the generated tables of the manual")

const (
	repository = "../.."
	manualDir  = repository + "/static/manual"

	contributing = repository + "/.github/CONTRIBUTING.md"
)

func read(t *testing.T, name string) string {
	t.Helper()
	raw, err := os.ReadFile(filepath.Clean(name))
	if err != nil {
		t.Fatal(err)
	}
	return string(raw)
}

// documents returns the paths of the manual's pages, the READMEs and CONTRIBUTING.md.
func documents() []string {
	paths := []string{contributing}
	for _, dir := range []string{".", "web", "web/action", "web/broker", "fieldtable", "fieldtable/query", "static"} {
		paths = append(paths, filepath.Join(repository, dir, "README.md"))
	}
	for _, name := range manual.Names() {
		paths = append(paths, filepath.Join(manualDir, name+".md"))
	}
	return paths
}

// cell escapes prose for a Markdown table, and code a piece of code.
func cell(s string) string {
	return strings.NewReplacer(`\`, `\\`, "|", `\|`, "*", `\*`, "<", `\<`, "[", `\[`, "_", `\_`).Replace(s)
}

func code(s string) string { return "`" + strings.ReplaceAll(s, "|", `\|`) + "`" }

func TestManual_GeneratedTablesAreCurrent(t *testing.T) {
	filters, dialects := "| Filter | Meaning |\n|---|---|\n", "| Dialect | Description |\n|---|---|\n"
	for _, e := range filterExamples() {
		filters += fmt.Sprintf("| %s | %s |\n", code(e.Example), cell(e.Meaning))
	}
	for _, d := range fieldtable.Dialects() {
		dialects += fmt.Sprintf("| %s | %s |\n", code(d.Name()), cell(d.Description()))
	}
	for name, want := range map[string]string{"commands": commandTables(t), "filters": filters, "dialects": dialects} {
		path := filepath.Join(manualDir, name+".md")
		begin := "<!-- generated: " + name + " -->\n"
		end := "<!-- end -->\n"
		before, rest, _ := strings.Cut(read(t, path), begin)
		got, after, found := strings.Cut(rest, end)
		switch {
		case !found:
			t.Errorf("%s has no generated section", path)
		case *updateManual:
			if err := os.WriteFile(path, []byte(before+begin+want+end+after), 0o600); err != nil {
				t.Fatal(err)
			}
		case got != want:
			t.Errorf("%s is out of date: run go test ./cmd/headerglass -run Generated -update", path)
		}
	}
}

func TestManual_LinksLeadSomewhere(t *testing.T) {
	t.Parallel()
	links := 0
	for _, path := range documents() {
		prose := regexp.MustCompile("(?s)```.*?```").ReplaceAllString(read(t, path), "")
		for _, m := range regexp.MustCompile(`\]\(([^)]*)\)`).FindAllStringSubmatch(prose, -1) {
			links++
			if strings.HasPrefix(m[1], "https://") {
				continue
			}
			file, anchor, _ := strings.Cut(m[1], "#")
			target := filepath.Join(filepath.Dir(path), cmp.Or(file, filepath.Base(path)))
			// The explorer serves the manual alone, so its pages can link only to each other.
			leaves := filepath.Dir(path) == filepath.Clean(manualDir) && filepath.Dir(target) != filepath.Dir(path)
			if _, err := os.Stat(target); err != nil || leaves {
				t.Errorf("%s: broken link %s", path, m[1])
				continue
			}
			if anchor == "" {
				continue
			}
			_, html, err := manual.HTML([]byte(read(t, target)), func(name string) string { return name })
			if err != nil || !strings.Contains(html, ` id="`+anchor+`"`) {
				t.Errorf("%s: %s has no such section (%v)", path, m[1], err)
			}
		}
	}
	if links < 2*len(manual.Names()) {
		t.Errorf("only %d links were found", links)
	}
}

// A word in backticks is a path if it begins with a top-level directory, or ends like a source file. So these pages
// give each file with its whole path.
func TestManual_EveryPathForMaintainersExists(t *testing.T) {
	t.Parallel()
	inDirectory := `(?:\./)?(?:cmd|fieldtable|static|views|web|\.ci|\.github)/[\w./-]*`
	sourceFile := `[\w./-]+\.(?:go|templ|js|css|md|txt|mod|yaml|yml)`
	quotedPath := regexp.MustCompile("`(" + inDirectory + "|" + sourceFile + ")`")

	for _, page := range []string{manualDir + "/architecture.md", manualDir + "/development.md", contributing, repository + "/static/README.md"} {
		paths := quotedPath.FindAllStringSubmatch(read(t, page), -1)
		if len(paths) < 5 {
			t.Errorf("%s: only %d paths were found", page, len(paths))
		}
		for _, m := range paths {
			if _, err := os.Stat(filepath.Join(repository, m[1])); err != nil {
				t.Errorf("%s names %s, which is no path from the repository's root", page, m[1])
			}
		}
	}
}

func TestManual_EveryPageAndPackageIsListed(t *testing.T) {
	t.Parallel()
	readme, index := read(t, repository+"/README.md"), read(t, manualDir+"/index.md")
	for _, name := range slices.DeleteFunc(manual.Names(), func(name string) bool { return name == manual.Index }) {
		if !strings.Contains(index, "("+name+".md)") {
			t.Errorf("the index does not list the page %s", name)
		}
	}
	if words := len(strings.Fields(readme)); words > 1100 {
		t.Errorf("the README has %d words", words)
	}
	packages, err := exec.CommandContext(t.Context(), "go", "list", "../../web/...", "../../fieldtable/...").Output()
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range strings.Fields(string(packages)) {
		dir := strings.TrimPrefix(path, "github.com/headerglass/headerglass/")
		top, _, _ := strings.Cut(dir, "/")
		page := repository + "/" + top + "/README.md"
		if !strings.Contains(read(t, page), "| `"+dir+"` |") {
			t.Errorf("%s does not list %s", page, dir)
		}
	}
}

func TestHelpLeavesOutPictures(t *testing.T) {
	t.Parallel()
	const (
		page = "Before\n\n![The list (live)](list.png)\n\n<!-- end -->\n![icon](i.png) opens [it](a.md)\n"
		want = "Before\n\n![icon](i.png) opens [it](a.md)\n"
	)

	if got := string(forTerminal([]byte(page))); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestHelpOfPublishExceptsOnlyWhatIsForOneRun(t *testing.T) {
	t.Parallel()

	_, out, _ := runCLI(t, "", "publish", "--help")
	if !strings.HasSuffix(out, "HEADERGLASS_QUEUE is --queue.\nThese are never read from it: --to, --set, --unset, --fresh, --skip.\n") {
		t.Errorf("got %s, want only these flags as exceptions after the rule about variables", out)
	}
}

func TestHelp(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		args []string
		code int
		want string
	}{
		{nil, exitUsage, "Usage: headerglass <command> [flags]\n       headerglass URL [QUEUE] [flags]\n\nExamples:\n  headerglass demo\n"},
		{[]string{"delete", "--help"}, exitOK, "These are never read from it: -q, --dialect, --all, --channels, --limit, --rate, --yes, --vhost.\n"},
		{[]string{"--version"}, exitOK, versionLine() + "\n"},
		{[]string{"help"}, exitOK, "# The headerglass manual\n"},
		{[]string{"help", "Filters.md"}, exitOK, "grammar.\n\n| Filter |"},
		{[]string{"help", "export"}, exitOK, "Examples:\n  headerglass export "},
		{[]string{"help", "histry"}, exitUsage, `did you mean "history"?`},
		{[]string{"help", "../manual/index"}, exitUsage, "has no page"},
	} {
		if code, out, errs := runCLI(t, "", tc.args...); code != tc.code || !strings.Contains(out+errs, tc.want) {
			t.Errorf("%q: exit code %d: %s%s", tc.args, code, out, errs)
		}
	}
	env := environment{"HEADERGLASS_QUEUE=orders.*"}
	if _, out, errs := runCLIWith(t, env, ""); out != "" || !strings.Contains(errs, "Queue patterns require") {
		t.Errorf("with a source in the environment: %s%s", out, errs)
	}
	parser, err := newParser(&cli{}, nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, command := range parser.Model.Children {
		if n := len(examples(command.Name)); n < 2 || n > 3 {
			t.Errorf("%s has %d examples", command.Name, n)
		}
	}
}
