package web

import (
	"bytes"
	"flag"
	"fmt"
	"maps"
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
		"parquet":                               {Lake: &source.Lake{}, Notes: []string{"The lake"}},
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

// routeTable lists pages, downloads and the API apart. Parameters that several routes share are named as a set.
func routeTable(t *testing.T) string {
	sets := []struct{ name, members string }{
		{"filter", "q filter and tz from to time dialect"}, {"cause", "cause left"}, {"paging", "before after limit sort damaged"},
		{"panel", "facet find steps"}, {"message", "order each at skip hex b body tab lang view"},
	}
	quoted := func(names []string) string { return "`" + strings.Join(names, "`, `") + "`" }
	tables := map[string]string{}
	f := newFixture(t)
	document, _ := f.saidOpenAPI()
	for _, r := range slices.DeleteFunc(f.routes(), func(r route) bool { return r.answers == "" }) {
		section := "Pages"
		switch {
		case strings.HasPrefix(r.path, "/api/"), slices.Contains([]string{"/live", "/healthz", "/readyz", "/metrics"}, r.path):
			section = "For programs"
		case strings.Contains(r.path, "."):
			section = "Downloads"
		}
		operations := document.Paths.Value(r.path).Operations()
		for _, method := range slices.Sorted(maps.Keys(operations)) {
			var names, cells []string
			for _, p := range operations[method].Parameters {
				if p.Value.In == "query" {
					names = append(names, p.Value.Name)
				}
			}
			for _, set := range sets {
				members := strings.Fields(set.members)
				others := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(members, name) })
				if len(others) == len(names)-len(members) {
					names, cells = others, append(cells, "*"+set.name+"*")
				}
			}
			if len(names) > 0 {
				cells = append(cells, quoted(names))
			}
			tables[section] += fmt.Sprintf("| `%s %s` | %s | %s |\n", method, r.path, operations[method].Summary, strings.Join(cells, ", "))
		}
	}
	text := "A name in italics stands for a set of parameters:\n\n| Set | Parameters |\n|---|---|\n"
	for _, set := range sets {
		text += "| *" + set.name + "* | " + quoted(strings.Fields(set.members)) + " |\n"
	}
	for _, section := range []string{"For programs", "Downloads", "Pages"} {
		text += "\n### " + section + "\n\n| Route | Response | Parameters |\n|---|---|---|\n" + tables[section]
	}
	return text
}

func TestManual_RoutesAndMetricsAreCurrent(t *testing.T) {
	const path = "../static/manual/http-api.md"
	metricTable := "| Metric | Labels | Meaning |\n|---|---|---|\n"
	for _, m := range metrics.Descriptions() {
		metricTable += fmt.Sprintf("| `%s` | %s | %s |\n", m.Name, strings.Join(m.Labels, ", "), m.Help)
	}
	for _, name := range regexp.MustCompile(`(?m)^# HELP (headerglass_\w+)`).FindAllSubmatch(newFixture(t).get("/metrics").body, -1) {
		if !strings.Contains(metricTable, "`"+string(name[1])+"`") {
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
