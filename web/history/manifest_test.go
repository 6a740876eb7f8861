package history

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
)

func TestManifest_RecordsTheSource(t *testing.T) {
	dir := fresh(t)
	cfg := as(source.Drain, 0)
	cfg.Source.Dialect = "auto"
	for range 2 {
		s := start(t, dir, cfg).mustStore(t, 1, 10)
		if err := s.SetProduct("RabbitMQ"); err != nil {
			t.Fatal(err)
		}
		s.end(t)
	}
	start(t, dir, as(source.Peek, 0)).end(t) // stores nothing
	cfg.Source.Mode = source.Peek
	start(t, dir, cfg).end(t)
	data, err := readSmallFile(&folder{path: dir}, manifestFile)
	const want = `{"format":1,"origin":{"nodes":["broker:5672"],"vhost":"/","queue":"q"},"dialect":"auto",` +
		`"product":"RabbitMQ","runs":[{"first":1,"mode":"drain","redaction":"","drained":true},` +
		`{"first":3,"mode":"peek","redaction":"","drained":false}]}`
	if got := strings.Join(strings.Fields(string(data)), ""); got != want || err != nil {
		t.Errorf("got  %s, %v\nwant %s", got, err, want)
	}
}

func TestManifest_NewerOrDamaged(t *testing.T) {
	dir := fresh(t)
	start(t, dir, as(source.Peek, 0)).mustStore(t, 3, 10).end(t)
	d := &folder{path: dir}
	if err := replaceFile(d, manifestFile, []byte(`{"format":2,"runs":7}`)); err != nil {
		t.Fatal(err)
	}
	before := bytesOf(t, dir)
	_, err := Open(dir, as(source.Peek, 0))
	if err == nil || !strings.Contains(err.Error(), "written by a newer version") || bytesOf(t, dir) != before {
		t.Errorf("a newer format: %v", err)
	}
	if err := replaceFile(d, manifestFile, []byte(`{"form`)); err != nil {
		t.Fatal(err)
	}
	if st := start(t, dir, as(source.Peek, 99*day)).Stats(); st.Messages != 3 || len(st.Damage) != 1 {
		t.Errorf("a damaged manifest: %+v", st)
	}
}

func TestLocate(t *testing.T) {
	root := t.TempDir()
	use := func(o Origin) string {
		dir, _ := Locate(root, "q", o)
		cfg := as(source.Peek, 0)
		cfg.Source.Origin = o
		start(t, filepath.Join(root, dir), cfg).end(t)
		return dir
	}
	start(t, filepath.Join(root, "q"), Config{}).mustStore(t, 1, 10).end(t) // records no origin
	first := Origin{Nodes: []string{"localhost:5672"}, VHost: "a", Queue: "q"}
	vhost := Origin{Nodes: first.Nodes, VHost: "b", Queue: "q"}
	broker := Origin{Nodes: []string{"other:5672"}, VHost: "a", Queue: "q"}
	exchange := Origin{Nodes: first.Nodes, VHost: "a", Exchange: "q"}
	for _, tc := range []struct {
		origin Origin
		want   string
	}{
		{first, "q"},
		{vhost, vhost.Qualify("q")},
		{broker, broker.Qualify("q")},
		{exchange, exchange.Qualify("q")},
		{Origin{Nodes: []string{"127.0.0.1:5672"}, VHost: "a", Queue: "q"}, "q"},
		{Origin{Nodes: []string{"new:5672", "OTHER:5672"}, VHost: "a", Queue: "q"}, broker.Qualify("q")},
		{Origin{Nodes: []string{"new:5672"}, VHost: "a", Queue: "q"}, broker.Qualify("q")},
	} {
		if got := use(tc.origin); got != tc.want {
			t.Errorf("%v is in %s, want %s", tc.origin, got, tc.want)
		}
	}
	if entries, err := os.ReadDir(root); len(entries) != 4 {
		t.Errorf("%v, %v", entries, err)
	}
	_, err := Open(filepath.Join(root, "q"), as(source.Peek, 0))
	if err == nil || !strings.Contains(err.Error(), `holds messages of queue "q" in virtual host "a"`) {
		t.Errorf("another source opens it: %v", err)
	}
}

func TestLoad_RefusesValuesThatItCannotHide(t *testing.T) {
	// write stores a message with the header n and a body.
	type write struct {
		patterns        string
		recorded, stays bool // in the manifest; in the log
	}
	load := func(t *testing.T, s *History, patterns string) (*archive.Archive, error) {
		redact, err := archive.ParseRedaction(patterns)
		if err != nil {
			t.Fatal(err)
		}
		a := archive.New(archive.Config{Shelf: s, Redact: redact, BodyLimit: -1})
		_, err = s.Load(a, 0)
		return a, err
	}
	for _, tc := range []struct {
		name           string
		writes         []write
		patterns       string
		reader, writer string // a part of the error
	}{
		{"not redacted", []write{{"", true, false}}, "n", "stored without redaction", "stored without redaction"},
		{"other patterns", []write{{"x", true, false}}, "x,n", `the redaction "x"`, `the redaction "x"`},
		{"not recorded", []write{{"", false, false}}, "n", "not recorded", "not recorded"},
		{"not recorded, but redacted", []write{{"n", false, false}}, "n", "", ""},
		{"no such header", []write{{"", true, false}}, "x", "", ""},
		{"wider patterns", []write{{"*", true, false}}, "n", "", ""},
		{"only in the log", []write{{"", true, true}}, "n", "", "message 1"},
		{"one start without", []write{{"n", true, false}, {"", true, false}}, "n", "message 2", "message 2"},
		{"an older release after", []write{{"n", true, false}, {"", false, false}}, "n", "message 2", "message 2"},
		{"bodies", []write{{"", true, false}}, "$body", "message 1", "message 1"},
		{"bodies in the log", []write{{"", true, true}}, "$body", "message 1", "message 1"},
		{"bodies, not recorded, but redacted", []write{{"$body", false, false}}, "$body", "", ""},
	} {
		t.Run(tc.name, func(t *testing.T) {
			dir := fresh(t)
			for _, w := range tc.writes {
				cfg := Config{}
				if w.recorded {
					cfg = as(source.Drain, 0)
				}
				s := open(t, dir, cfg)
				a, err := load(t, s, w.patterns)
				if err != nil {
					t.Fatal(err)
				}
				r := sealed(s, a.Redactor(), 7, 10)
				_, err = s.Append([]*Record{r})
				if err := errors.Join(err, r.Store(a.Writer())); err != nil {
					t.Fatal(err)
				}
				if !w.stays {
					a.Writer().Seal()
					s.sealAll()
				}
				if err := s.Close(); err != nil {
					t.Fatal(err)
				}
			}
			view, err := View(dir, nil)
			if err != nil {
				t.Fatal(err)
			}
			for s, want := range map[*History]string{view: tc.reader, open(t, dir, as(source.Peek, 0)): tc.writer} {
				a, err := load(t, s, tc.patterns)
				if (err == nil) != (want == "") || (err != nil && !strings.Contains(err.Error(), want)) {
					t.Errorf("read-only %t: %v, want %q", s.readOnly, err, want)
				}
				for m := range a.Snapshot().Forward(0) {
					if tc.patterns == "n" && !m.Redacted() {
						t.Errorf("read-only %t: message %d is not redacted", s.readOnly, m.Seq())
					}
				}
				if err := s.Close(); err != nil {
					t.Error(err)
				}
			}
		})
	}
}
