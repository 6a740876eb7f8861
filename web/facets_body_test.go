package web

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/views/address"
)

const bodySection = address.AmongBodyFields

// oddKeys are written as in JSON.
func oddKeys() []string {
	return []string{`a.b`, ``, `and`, `it's \"so\"`, `7`, `*`, `[0]`, `\u00e9 \n`, `$x`, `a\\b`, "\xff", `<b>`, `x-y`, `NULL`}
}

func seededJSON(r *rand.Rand, keys []string, depth int) string {
	scalars := []string{`3`, `"3"`, `3.0`, `-1e2`, `12345678901234567890`, `null`, `true`, `"true"`, `""`, `"it's"`, `"a\nb"`, `"acme"`, `[]`, `{}`}

	var parts []string
	switch kind := r.IntN(5); {
	case depth == 0 || kind == 0:
		return scalars[r.IntN(len(scalars))]
	case kind == 1:
		for range 1 + r.IntN(3) {
			parts = append(parts, seededJSON(r, keys, depth-r.IntN(2)*min(depth, 1)))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	}

	for range 1 + r.IntN(4) { // a key may repeat
		parts = append(parts, `"`+keys[r.IntN(len(keys))]+`": `+seededJSON(r, keys, depth-1))
	}
	return "{" + strings.Join(parts, ",") + "}"
}

func gzipMessage(body string) message {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, _ = w.Write([]byte(body)) // a buffer takes everything
	_ = w.Close()
	return message{body: packed.Bytes(), props: []wire.Property{{Name: "content_encoding", Raw: []byte("gzip")}}}
}

func seededBodyMessage(r *rand.Rand, keys []string) message {
	body := seededJSON(r, keys, 3)
	switch r.IntN(12) {
	case 0:
		return message{body: []byte("\x0a\x07no JSON")}
	case 1:
		return message{body: []byte(body[:len(body)/2])}
	case 2, 3, 4, 5:
		return gzipMessage(body)
	}
	return message{body: []byte(body)}
}

// linkOfName returns the link that opens or closes a name.
func (f *fixture) linkOfName(link, operand string) string {
	for n := range find(f.sidebarOf(link), "data-name", operand).Descendants() {
		if _, ok := attr(n, "aria-expanded"); ok {
			next, _ := attr(n, "href")
			next, _, _ = strings.Cut(next, "#")
			return next
		}
	}
	f.t.Fatalf("%s: %s has no link", link, operand)
	return ""
}

// clickThroughBodies gets to each field by the sidebar's own links.
func clickThroughBodies(t *testing.T) {
	for seed := range testtier.Pick(5, 42) {
		r := rand.New(rand.NewPCG(113, uint64(seed))) // #nosec G404 G115 -- a seeded test
		keys := slices.Concat(oddKeys(), oddKeys())[3*seed%len(oddKeys()):][:3]
		f := newFixture(t)
		for range 48 {
			f.add(seededBodyMessage(r, keys))
		}

		link := "/?view=list"
		fields := f.fieldsOf(link, bodySection)
		if len(fields) < len(keys) {
			t.Fatalf("got the fields %q, want those of %q", fields, keys)
		}
		for len(fields) > 0 {
			operand := fields[r.IntN(len(fields))]
			having, _ := attr(find(find(f.sidebarOf(link), "data-name", operand), "class", "is"), "href")
			f.get(having).want(http.StatusOK)

			link = f.linkOfName(link, operand)
			fields = f.fieldsOf(link, operand)
		}

		if len(f.sidebar(link)) == 0 {
			t.Errorf("%s has no values", link)
		}
		f.clickValues(r, link, 4)
	}
}

func (f *fixture) wantFields(link, table string, want ...string) {
	f.t.Helper()
	if got := f.fieldsOf(link, table); !slices.Equal(got, want) {
		f.t.Errorf("%s, %s: got the fields %q, want %q", link, table, got, want)
	}
}

func (f *fixture) wantNotes(link string, notes ...string) {
	f.t.Helper()
	got := text(find(f.sidebarOf(link), "data-name", bodySection))
	for _, note := range notes {
		if !strings.Contains(got, note) {
			f.t.Errorf("%s: got %q, want %q in it", link, got, note)
		}
	}
}

func TestBodyStartsOpenOnlyWithoutHeaders(t *testing.T) {
	const body = `{"pattern":"won","data":{"tenant":"acme","lines":[{"sku":"A"},{"sku":"A"}]}}`

	plain := newFixture(t)
	plain.add(gzipMessage(body))
	plain.wantFields("/?view=list", bodySection, "$body.data", "$body.pattern")

	link := "/?view=list"
	for _, operand := range []string{"$body.data", "$body.data.lines", "$body.data.lines[*].sku"} {
		link = plain.linkOfName(link, operand)
	}
	plain.wantValues(link, "$body.data.lines[*].sku = 'A' 1")

	closed := plain.linkOfName(link, bodySection)
	plain.wantFields(closed, bodySection)
	plain.wantValues(closed)

	tidy := newFixture(t)
	tidy.add(message{headers: table("tenant", "acme"), body: []byte(body)})
	tidy.wantFields("/?view=list", bodySection)
	tidy.wantFields(tidy.linkOfName("/?view=list", bodySection), bodySection, "$body.data", "$body.pattern")
	tidy.wantFields(link, "$body.data", "$body.data.lines", "$body.data.tenant")
}

func TestBodyNamesAreSampledAndValuesAreNot(t *testing.T) {
	const bodyLimit = 100
	f := newFixture(t, func(_ *Config, a *archive.Config) { a.BodyLimit = bodyLimit })
	f.add(message{key: "old", body: []byte(`{"kind":"old","rare":1}`)})
	for range 300 {
		f.add(message{body: []byte(`{"kind":"new"}`)})
	}
	f.add(message{body: []byte(`<kind>xml</kind>`)})
	f.add(message{body: []byte(`{"cut":{"early":1,"long":"` + strings.Repeat("x", bodyLimit) + `"},"kind":"late"}`)})

	link := sidebarLink("facet", "$body.cut", "facet", "$body.kind")
	f.wantFields(link, bodySection, "$body.cut", "$body.kind")
	f.wantFields(link, "$body.cut", "$body.cut.early", "$body.cut.long")
	f.wantValues(link, "$body.cut IS NULL 301", "$body.kind = 'new' 300", "$body.kind = 'old' 1")
	f.wantNotes(link, "sample of 200 messages", "Not JSON: 1.", "other formats have no fields", "Cut: 1.", "1 body is not JSON", "1 body was cut or could not be read")

	f.wantFields(sidebarLink("q", "$routing_key = old"), bodySection, "$body.kind", "$body.rare")
}

func TestAnObjectWithThousandsOfKeysIsBounded(t *testing.T) {
	f := newFixture(t)
	for n := range 30 {
		members := `"always":1`
		for k := range 100 {
			members += fmt.Sprintf(`,"key%d":1`, 100*n+k)
		}
		f.add(message{body: []byte(`{` + members + `,"wide":{` + members + `}}`)})
	}

	f.wantFields("/?view=list", bodySection, "$body.always", "$body.wide")
	f.wantFields("/?facet=$body.wide", "$body.wide", "$body.wide.always")
	f.wantFields(sidebarLink("among", bodySection, "contain", "KEY2999"), bodySection, "$body.key2999")
	f.wantFields(sidebarLink("facet", "$body.wide", "among", "$body.wide", "contain", "KEY2999"), "$body.wide", "$body.wide.key2999")

	label, next := f.more("/?view=list")
	if got := len(f.fieldsOf(next, bodySection)); label != "3,000 more" || got != 50 {
		t.Errorf("got %q and then %d fields, want 3,000 more and 50", label, got)
	}
}

// Full segments are counted by their columns, and the newest one by its messages.
func TestObjectsAndArraysAreCountedInLargeQueues(t *testing.T) {
	values := []string{`{"a":1}`, `{}`, `[{"b":2}]`, `[null]`, `["x",{"c":3}]`, `[]`, `null`, `"x"`, `oops`}
	const each = 200

	f := newFixture(t)
	for i := range each * len(values) {
		f.add(message{body: []byte(`{"v":` + values[i%len(values)] + `,"pad":"` + strings.Repeat("p", 2500) + `"}`)})
	}
	if segments := f.archive.Snapshot().Segments(); segments < 2 {
		t.Fatalf("got %d segments, want a full one", segments)
	}

	const link = "/?facet=$body.v"
	for range 2 {
		f.wantValues(link, "$body.v = \"[]\" 200", "type($body.v) = array 800", "type($body.v) = table 400", "$body.v = 'x' 400", "$body.v IS NULL 200")
		f.wantFields(link, "$body.v", "$body.v.a", "$body.v[*].b", "$body.v[*].c")
		f.wantNotes(link, "200 bodies are not JSON")
	}
}

func TestTheFirstMessagesOfALivePageOpenBody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &costlyPages{fixture: newFixture(t, func(c *Config, _ *archiveConfig) { c.Now = time.Now })}
		pages := map[*livePage]bool{c.open(""): true, c.open("q=$size>0"): true, c.open("bodyfields=0"): false}
		for page := range pages {
			c.status(page)
		}

		for _, name := range []string{"first", "second"} {
			c.add(message{body: []byte(`{"` + name + `":1}`)})
			time.Sleep(keysEvery)
			for page, want := range pages {
				if got := strings.Contains(c.status(page).Keys, "$body."+name); got != want {
					t.Errorf("?%s lists %s: got %v, want %v", page.key.params, name, got, want)
				}
			}
		}
	})
}

func TestBodyListsJSONInArraysAndStrings(t *testing.T) {
	f := newFixture(t)
	f.add(message{body: []byte(`[[7,"de"],{},{"chain":null}]`)})
	f.add(message{body: []byte(`"{\"twice\":1}"`)})
	f.add(message{body: []byte(`{"payload":"{\"id\":7}"}`)})

	f.wantFields("/?view=list", bodySection, "$body[*].chain", "$body.payload", "$body.twice")
	f.wantFields("/?facet=$body.payload", "$body.payload", "$body.payload.id")
}

func TestARedactedBodyHasNoFields(t *testing.T) {
	redact, err := archive.ParseRedaction("$body")
	if err != nil {
		t.Fatal(err)
	}
	f := newFixture(t, func(_ *Config, a *archive.Config) { a.Redact = redact })
	f.add(message{body: []byte(`{"secret":{"hidden":"hidden"}}`)})

	f.wantNotes("/?view=list", "Redacted: 1.")
	for _, search := range []string{"", "secret", "hid"} {
		f.wantFields(sidebarLink("among", bodySection, "contain", search), bodySection)

		for _, operand := range []string{"$body.secret", "$body.secret.hidden"} {
			link := sidebarLink("facet", operand, "among", operand, "contain", search)
			f.wantValues(link)
			f.wantFields(link, operand)
		}
	}
}
