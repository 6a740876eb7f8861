package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/crypto/bcrypt"

	"github.com/headerglass/headerglass/static/manual"
	"github.com/headerglass/headerglass/web/programs"
)

const (
	guidePrefix = "guide-"
	guideBroker = "amqp://user:password@broker/shop" // #nosec G101 -- placeholders
	guideSite   = "http://127.0.0.1:8080"
)

func guideNames() []string {
	return slices.DeleteFunc(manual.Names(), func(name string) bool { return !strings.HasPrefix(name, guidePrefix) })
}

// guideReader follows one guide on a broker of its own.
type guideReader struct {
	*publishing
	t    *testing.T
	site string
	end  func() // stops the explorer
}

// TestNodeGuides runs the commands of the guides, and expects each line of output that they show. With -update it
// takes their pictures too.
func TestNodeGuides(t *testing.T) {
	t.Parallel()
	for _, program := range []string{"bash", "curl", "jq"} {
		programs.Need(t, program)
	}

	for _, name := range guideNames() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := &guideReader{publishing: startShop(t), t: t}
			defer r.stopExplorer()

			for _, c := range guideCommands(t, name) {
				if c.prints != "headerglass: "+guideSite+"/" {
					r.runInShell(c)
					continue
				}
				r.startExplorer(c.line)
				if *updateManual {
					takeGuidePicture(t, name, r.site)
				}
			}

			r.stopExplorer()
			r.untilWaiting(t, "orders.dlq", shopTimeouts+shopBadCasts)
		})
	}
}

func guideCommands(t *testing.T, name string) (all []documented) {
	page := strings.ReplaceAll(read(t, filepath.Join(manualDir, name+".md")), "\\\n", "")
	for _, block := range regexp.MustCompile("(?s)```console(\n.*?)\n```").FindAllStringSubmatch(page, -1) {
		for _, step := range strings.Split(block[1], "\n$ ")[1:] {
			line, prints, _ := strings.Cut(step, "\n")
			all = append(all, documented{line: line, prints: prints})
		}
	}
	return all
}

func (r *guideReader) journalVariable() string {
	return "HEADERGLASS_JOURNAL=" + filepath.Join(r.dir, "journal")
}

// startExplorer returns when the explorer has its messages.
func (r *guideReader) startExplorer(line string) {
	hash, err := bcrypt.GenerateFromPassword([]byte("secret"), bcrypt.MinCost)
	noError(r.t, err)
	replacements := []string{guideBroker, r.url}
	for name, content := range map[string]string{"broker-url": r.url, "users": "alice:" + string(hash), "audit.jsonl": ""} {
		path := filepath.Join(r.dir, name)
		noError(r.t, os.WriteFile(path, []byte(content), 0o600))
		replacements = append(replacements, name, path)
	}

	args := strings.Fields(line)[1:]
	for i, arg := range args {
		args[i] = strings.NewReplacer(replacements...).Replace(arg)
	}
	r.site, r.end = startPickingWith(r.t, environment{r.journalVariable()}, args...)

	switch args[1] {
	case "orders.dlq":
		awaitStored(r.t, r.site, shopTimeouts+shopBadCasts)
	case "orders":
		awaitCopy(r.t, r.site)
		for i := range shopArrivals {
			noError(r.t, r.ch.Publish("events", "order.placed", false, false, shopOrder(i, time.Now())))
		}
		awaitStored(r.t, r.site, shopArrivals)
	}
}

func (r *guideReader) stopExplorer() {
	if r.end != nil {
		r.end()
		r.end = nil
		r.untilWaiting(r.t, "orders.dlq", shopTimeouts+shopBadCasts)
	}
}

func (r *guideReader) runInShell(c documented) {
	if strings.Contains(c.line, guideBroker) || strings.Contains(c.line, "audit.jsonl") { // an entry can follow its response
		r.stopExplorer()
	}

	const prelude = `set -o pipefail; headerglass() { TEST_CHILD=1 "$0" '-test.run=^TestChild$' -- "$@"; }; `
	self, err := os.Executable()
	noError(r.t, err)
	line := strings.NewReplacer(guideBroker, r.url, guideSite, r.site).Replace(c.line)
	shell := exec.CommandContext(r.t.Context(), programs.Need(r.t, "bash"), "-c", prelude+line, self) // #nosec G204 G702 -- the manual's
	shell.Dir = r.dir
	shell.Env = append(os.Environ(), r.journalVariable(), "no_proxy=*", "TZ=UTC")
	out, err := shell.CombinedOutput()
	if err != nil {
		r.t.Fatalf("%s: %v\n%s", c.line, err, out)
	}

	for want := range strings.Lines(c.prints) {
		if !shownLine(want).Match(out) {
			r.t.Errorf("%s\ngot:\n%s\nwant the line: %s", c.line, out, want)
		}
	}
}

// shownLine matches a line of a guide's output, with any text for "…".
func shownLine(line string) *regexp.Regexp {
	pattern := regexp.QuoteMeta(strings.Join(strings.Fields(line), " "))
	// The offsets that decode prints vary, because the client library writes headers in any order.
	pattern = regexp.MustCompile(`^\d+( \w )`).ReplaceAllString(pattern, `\d+$1`)
	pattern = strings.NewReplacer("…", ".*", " ", " +").Replace(pattern)
	return regexp.MustCompile(`(?m)^ *` + pattern + ` *$`)
}

func TestManual_IsShortAndHasFourParts(t *testing.T) {
	t.Parallel()
	words := func(names []string) (n int) {
		for _, name := range names {
			page, _ := manual.Markdown(name)
			n += len(strings.Fields(string(page)))
		}
		return n
	}
	if n := words(append(guideNames(), manual.Index, "getting-started")); n > 6_000 {
		t.Errorf("Start and Guides have %d words, want at most 6,000", n)
	}

	for _, part := range []string{"start", "guides", "reference", "internals"} {
		if !strings.Contains(read(t, repository+"/README.md"), "(static/manual/index.md#"+part+")") {
			t.Errorf("the README does not link to the part %s", part)
		}
	}
	for _, name := range guideNames() {
		page, _ := manual.Markdown(name)
		_, html, err := manual.HTML(page, func(name string) string { return name })
		if err != nil || !strings.Contains(html, `<img src="data:image/png;base64,`) || len(guideCommands(t, name)) < 2 {
			t.Errorf("%s lacks its picture or its commands (%v)", name, err)
		}
	}
}
