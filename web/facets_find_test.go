package web

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
)

// foundFields returns the paths that the sidebar's Find lists.
func (f *fixture) foundFields(link string) (paths []string) {
	list := find(f.sidebarOf(link), "class", "found-fields")
	if list == nil {
		return nil
	}

	for line := range list.ChildNodes() {
		if path, ok := attr(line, "data-name"); ok {
			paths = append(paths, path)
		}
	}
	return paths
}

func TestFindListsNestedAndBodyFields(t *testing.T) {
	rare := gzipMessage(`{"order":{"items":[{"SKU":1},{"SKU":2}]},"payload":"{\"skuGroup\":7}","note":"no name"}`)
	rare.headers = encode.Table(func(e *encode.Encoder) {
		e.Nested("ctx", func(e *encode.Encoder) {
			e.Array("lines", func(e *encode.Encoder) { e.Nested("", func(e *encode.Encoder) { e.Str("main-sku", "a") }) })
		})
	})
	f := fixtureWith(t, []message{rare})
	for i := range 300 { // more than a sample
		f.add(message{key: "new", headers: table("tenant", "acme"), body: fmt.Appendf(nil, `{"id":%d}`, i)})
	}

	link := sidebarLink("find", "Sku")
	want := []string{`"ctx".lines[*].main-sku`, "$body.order.items[*].SKU", "$body.payload.skuGroup"}
	if got := f.foundFields(link); !slices.Equal(got, want) {
		t.Fatalf("got %q, want %q", got, want)
	}
	if got := text(f.sidebarOf(link)); strings.Contains(got, "No name contains") {
		t.Errorf("the sidebar denies what it has found: %s", got)
	}

	for _, path := range want {
		opened := f.linkOfName(link, path)
		if page := string(f.get(opened).body); strings.Count(page, `id="facet"`) != 1 || len(f.sidebar(opened)) == 0 {
			t.Errorf("%s does not open once: %s", path, text(f.sidebarOf(opened)))
		}
	}

	for _, nothing := range []string{sidebarLink("find", "no name"), sidebarLink("find", "sku", "q", "$routing_key = new")} {
		f.get(nothing).want(http.StatusOK).wantText("No name contains")
	}
}

func TestFindListsNoRedactedName(t *testing.T) {
	secret := message{body: []byte(`{"pin":1}`), headers: encode.Table(func(e *encode.Encoder) {
		e.Nested("secrets", func(e *encode.Encoder) { e.Str("pin", strings.Repeat("1", 100)) })
		e.Nested("auth", func(e *encode.Encoder) { e.Str("pinned", "*") })
	})}
	f := fixtureWith(t, []message{secret}, func(_ *Config, a *archive.Config) { a.Redact, _ = archive.ParseRedaction("secrets,$body") })

	for typed, want := range map[string][]string{"pin": {`"auth".pinned`}, "*": nil} {
		if got := f.foundFields(sidebarLink("find", typed)); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", typed, got, want)
		}
	}
}

func TestALivePageKeepsWhatFindHasFound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &costlyPages{fixture: newFixture(t, func(c *Config, _ *archiveConfig) { c.Now = time.Now })}
		c.add(message{headers: table("tenant", "acme"), body: []byte(`{"order":{"sku":1}}`)})

		if got := c.status(c.open("find=sku")).Keys; !strings.Contains(got, "$body.order.sku") {
			t.Errorf("the feed's sidebar lacks the field: %s", got)
		}
	})
}

func TestABodyFacetLinksToTheBodiesThatAreNotJSON(t *testing.T) {
	long := strings.Repeat("x", 70_000)
	f := fixtureWith(t, []message{
		{key: "a", body: []byte(`{"id":1}`)},
		{key: "a", body: []byte(`<html>Bad Gateway</html>`)},
		{key: "a", body: []byte(`<html>` + long)},
		{key: "a", body: []byte(`{"note":"` + long + `","id":4}`)},
		{key: "a", body: []byte(`{"other":5}`)},
		{key: "a", body: []byte(`{oops`)},
		{key: "a"},
		{key: "b", body: []byte(`plain`)},
	})

	link := sidebarLink("facet", "$body.id", "q", "$routing_key = a AND $body.id = 1")
	f.wantNotes(link, "3 bodies are not JSON", "1 body was cut or could not be read")

	to, _ := attr(find(f.sidebarOf(link), "class", "not-json"), "href")
	got := f.get(to).want(http.StatusOK).rows()
	slices.Sort(got)
	if !slices.Equal(got, []string{"2", "3", "6"}) {
		t.Errorf("%s has the rows %v, want 2, 3 and 6", to, got)
	}
}
