package web

import (
	"bytes"
	"flag"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/static/manual"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/web/internal/metrics"
)

var updateManual = flag.Bool("update-manual", false, "rewrite the generated tables of the manual")

// followHelp requests every link to the manual on a page, and returns how many there were.
func followHelp(t *testing.T, f *fixture, page []byte) int {
	t.Helper()
	links := regexp.MustCompile(`href="(/help[^"#]*)(?:#([^"]*))?"`).FindAllSubmatch(page, -1)
	for _, link := range links {
		target := f.get(string(link[1])).want(http.StatusOK).body
		if anchor := link[2]; len(anchor) > 0 && !bytes.Contains(target, fmt.Appendf(nil, ` id="%s"`, anchor)) {
			t.Errorf("%s has no section %s", link[1], anchor)
		}
	}
	return len(links)
}

func TestHelp_ServesEveryPage(t *testing.T) {
	f := newFixture(t)
	if n := followHelp(t, f, f.get("/help").want(http.StatusOK).body); n < len(manual.Names())-1 {
		t.Errorf("the index has %d links", n)
	}
	for _, name := range manual.Names() {
		page := f.get("/help/" + name).want(http.StatusOK).wantText("<h1 id=").body
		if bytes.Contains(page, []byte(`.md"`)) || bytes.Contains(page, []byte(" style=")) {
			t.Errorf("%s has a link to a file, or a style attribute", name)
		}
		ids := regexp.MustCompile(` id="[^"]*"`).FindAllString(string(page), -1)
		slices.Sort(ids)
		if len(slices.Compact(slices.Clone(ids))) != len(ids) {
			t.Errorf("%s has a heading with an id that the page uses: %v", name, ids)
		}
	}
	f.get("/help/nothing").want(http.StatusNotFound)
	f.get("/help/..%2Fmanual%2Findex").want(http.StatusNotFound)
}

func TestHelp_ErrorsAndWarningsLinkToTheirSection(t *testing.T) {
	const url = "amqp://broker/"
	warned := source.Preflight{Verdict: source.Warn, Findings: []source.Finding{{Verdict: source.Warn, Text: "w"}}}
	for topic, status := range map[string]source.Status{
		"reading-queues#the-preflight-check":    {Preflight: warned, Notes: []string{"w"}},
		"reading-queues#undeliverable-messages": {Error: "e", Kind: "undeliverable"},
		"reading-queues#peek":                   {Error: "e", Kind: "ack_timeout"},
		"reading-queues#modes":                  {Error: "e", Kind: "queue_type"},
		"reading-queues#quorum-queues":          {Released: true, Notes: []string{"n"}},
		"reading-queues#streams":                {Mode: source.Stream, URL: url, Notes: []string{"n"}},
		"history#when-messages-are-deleted":     {Error: "e", Kind: "history_full"},
		"history-files#damage":                  {History: &source.History{Damage: []string{"d"}}},
		"brokers#connection-errors":             {Error: "e", Kind: "login"},
		"parquet":                               {Notes: []string{"n"}, NoteKinds: map[string]source.NoteKind{"n": source.NoteLake}},
		"relay":                                 {Mode: source.Relayed, Notes: []string{"n"}},
		"export-and-replay":                     {Mode: source.Replay, Error: "e"},
		"sources":                               {Notes: []string{"n"}},
	} {
		f := newFixture(t, func(c *Config, _ *archive.Config) { c.Sources[0].Status = func() source.Status { return status } })
		followHelp(t, f, f.get("/").wantText(`href="/help/`+topic+`"`).body)
	}
	f := newFixture(t)
	for status := http.StatusBadRequest; status <= http.StatusServiceUnavailable; status++ {
		link := address.Links{}.Help(topicOf(failure{Status: status, Offset: -1}))
		followHelp(t, f, []byte(`href="`+link+`"`))
	}
	f.get("/m/99", "Accept", "text/html").want(http.StatusNotFound).wantText(`href="/help/http-api#routes"`)
}

// routeTable lists the routes. Their parameters are in the OpenAPI document.
func routeTable(t *testing.T) string {
	var table strings.Builder
	var exports, pages []string

	for _, r := range newFixture(t).routes() {
		path := "`" + r.path + "`"
		forPrograms := strings.HasPrefix(r.path, "/api/") || slices.Contains([]string{"/live", "/healthz", "/readyz", "/metrics"}, r.path)

		switch {
		case r.answers == "":
		case strings.HasPrefix(r.path, "/export."):
			exports = append(exports, path)
		case forPrograms || strings.Contains(r.path, "."):
			fmt.Fprintf(&table, "| %s | %s |\n", path, r.answers)
		default:
			pages = append(pages, path)
		}
	}

	return "| Route | Response |\n|---|---|\n" + table.String() +
		"| " + strings.Join(exports, ", ") + " | An export of the matching messages |\n" +
		"| " + strings.Join(pages, ", ") + " | Pages for browsers |\n"
}

func TestManual_RoutesAndMetricsAreCurrent(t *testing.T) {
	const path = "../static/manual/http-api.md"
	metricTable := "| Metric | Meaning |\n|---|---|\n"
	for _, m := range metrics.Descriptions() {
		series := m.Name
		if len(m.Labels) > 0 {
			series += "{" + strings.Join(m.Labels, ",") + "}"
		}
		metricTable += fmt.Sprintf("| `%s` | %s |\n", series, m.Help)
	}
	for _, name := range regexp.MustCompile(`(?m)^# HELP (headerglass_\w+)`).FindAllSubmatch(newFixture(t).get("/metrics").body, -1) {
		if !regexp.MustCompile("`" + string(name[1]) + "[`{]").MatchString(metricTable) {
			t.Errorf("%s has no description", name[1])
		}
	}
	for name, want := range map[string]string{"routes": routeTable(t), "metrics": metricTable} {
		page, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		begin, end := "<!-- generated: "+name+" -->\n", "<!-- end -->\n"
		before, rest, _ := strings.Cut(string(page), begin)
		got, after, found := strings.Cut(rest, end)
		switch {
		case found && *updateManual:
			if err := os.WriteFile(path, []byte(before+begin+want+end+after), 0o600); err != nil { // #nosec G703 -- a constant
				t.Fatal(err)
			}
		case got != want:
			t.Errorf("the table of %s is out of date: run go test ./web -run TestManual -update-manual", name)
		}
	}
}
