package web

import (
	"encoding/json"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

func (f *fixture) fillOrders() {
	for i := range 120 {
		f.add(message{headers: table("tenant", []string{"acme", "acme", "globex"}[i%3]), body: []byte(`{"order":{"id":"A-1"}}`)})
	}
	f.add(message{body: []byte(`{"order":{"id":"B-4711"},"note":"\u009b"}`)})
	f.add(message{body: []byte(`{"pad":"` + strings.Repeat("x", 200) + `","order":{"id":"A-1"}}`)})
}

func shortBodies(_ *Config, a *archive.Config) { a.BodyLimit = 100 }

func TestAPI_CountsWhatThePageShows(t *testing.T) {
	f := newFixture(t, shortBodies)
	f.fillOrders()
	const whole = `"coverage":{"complete":true,"searched":122,"total":122,"why":null}`
	f.get("/api/count?q=tenant%3Dacme").want(http.StatusOK).wantText(`{"count":80,"undecided":0,` + whole)
	f.get("/api/count?q=" + url.QueryEscape("$body.order.id = 'A-1'")).wantText(`{"count":120,"undecided":1,`)
	f.get("/api/values?of=tenant&limit=1").wantText(`{"values":[{"text":"acme","type":"longstr","count":80}],`, `"other":40`, whole)
	f.get("/api/values?of=$body.order.id").wantText(`{"text":"B-4711","type":"longstr","count":1}`)
	f.get("/api/values").want(http.StatusBadRequest).wantText("of=tenant")
	for parameters, want := range map[string]int{"": 122, "q=tenant%3Dacme": 80, "time=event": 122, "to=2001-01-01T00:00:00Z": 0} {
		var h struct{ Counts []int }
		if err := json.Unmarshal(f.get("/api/histogram?"+parameters).want(http.StatusOK).body, &h); err != nil {
			t.Fatal(err)
		}
		for _, n := range h.Counts {
			want -= n
		}
		if want != 0 {
			t.Errorf("%s: the bars lack %d", parameters, want)
		}
	}
	if n := f.Server.fullDecodes.Load(); n != 0 {
		t.Errorf("%d tables were decoded", n)
	}
}

func TestFlatFeed_SendsEveryMatch(t *testing.T) {
	f := newFixture(t)
	f.fillOrders()
	feed := f.dialLive(t, "format=flat&after=0&q=tenant%3Dacme")
	f.add(message{headers: table("tenant", "acme", "tenant", "second"), body: []byte("plain")})
	var last map[string]any
	for range 81 {
		last = feed.read()
	}
	if got, _ := json.Marshal([]any{last["seq"], last["headers"], last["body"]}); string(got) != `[123,{"tenant":"acme"},"plain"]` {
		t.Error(string(got))
	}
}

func TestWholeMessages_AreRefusedWithoutExports(t *testing.T) {
	f := newFixture(t, func(c *Config, _ *archive.Config) { c.NoExports = true })
	f.get("/api/messages.jsonl").want(http.StatusForbidden)
}

func TestBody_OnThePage(t *testing.T) {
	f := newFixture(t, shortBodies)
	f.fillOrders()
	f.get("/?q=B-4711").want(http.StatusOK).wantText(`data-seq="121"`)
	f.get("/m/121").want(http.StatusOK).wantText(`data-path="$body.order.id"`, url.QueryEscape("$body.order.id = 'B-4711'"), "cols=%24body.order.id")
	f.get("/?q=" + url.QueryEscape("$body.order.id = 'B-4711'")).wantText("1 truncated or unreadable may match too")
}
