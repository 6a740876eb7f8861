package web

import (
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/pasted"
)

func TestDiff(t *testing.T) {
	f := newFixture(t)
	f.add(message{exchange: "e", key: "a", headers: table("k", "1")})
	f.add(message{exchange: "e", key: "b", headers: table("k", "2")})
	f.add(message{exchange: "x", key: "a", headers: table("k", "3")})
	f.add(message{exchange: "e", key: "a", headers: table("k", "<i>4</i>")})

	before := f.FullDecodes()
	f.get("/diff?m=1&m=4").want(http.StatusOK).wantText("Compare 2 messages", "Different", "&lt;i&gt;4&lt;/i&gt;")
	if n := f.FullDecodes() - before; n != 2 {
		t.Errorf("%d full decodes", n)
	}
	f.get("/diff?m=1,4,2&m=4").want(http.StatusOK).wantText("Compare 3 messages")
	f.get("/diff").want(http.StatusOK).wantText("Compare messages")
	f.get("/diff?m=1").want(http.StatusOK).wantText("Add message")
	f.get("/diff?m=1&m=9").want(http.StatusNotFound).wantText("There is no message 9 yet.")
	f.get("/diff?m=1&m=9", "Accept", "text/html").
		want(http.StatusNotFound).
		wantText("There is no message 9 yet.", "<html")
	if r := f.get("/diff?m=9", "Accept", "*/*").want(http.StatusNotFound); string(
		r.body,
	) != "There is no message 9 yet.\n" {
		t.Errorf("who is no browser reads %s", r.body)
	}
	f.get("/diff?m=1&m=4&m=9").want(http.StatusOK).wantText("There is no message 9 yet.", "Compare 2 messages")
	for _, q := range []string{"m=0", "m=x", "m=-1", "m=1.5", "m=1,2,3,4,5,6,7,8,9", "m=1&with=sideways", "with=older", "m=1&m=2&with=older", "m=1&dialect=nope"} {
		f.get("/diff?" + q).want(http.StatusBadRequest)
	}
	f.get("/diff?m=4&with=older").byNumber().want(http.StatusSeeOther).wantHeader("Location", "/diff?m=4&m=1")
	f.get("/diff?m=1&with=newer").byNumber().want(http.StatusSeeOther).wantHeader("Location", "/diff?m=1&m=4")
	f.get("/diff?m=1&with=older").want(http.StatusNotFound).wantText("No older stored message")
	f.get("/diff?m=9&with=older").want(http.StatusNotFound)
	f.get("/m/1").byNumber().wantText(`href="/diff?m=1&amp;with=newer"`, `action="/diff"`)
}

func TestEveryOfferedNeighbourCanBeCompared(t *testing.T) {
	f := newFixture(t)
	for _, key := range []string{"a", "b", "a", "a"} {
		f.add(message{key: key})
	}
	offered := func(seq int) (sides []string) {
		page := f.get("/m/" + strconv.Itoa(seq))
		for _, side := range []string{"older", "newer"} {
			if strings.Contains(string(page.body), "with="+side) {
				sides = append(sides, side)
			}
		}
		return sides
	}

	for seq, want := range map[int]string{1: "newer", 2: "", 3: "older newer", 4: "older"} {
		if got := strings.Join(offered(seq), " "); got != want {
			t.Errorf("message %d offers %q, want %q", seq, got, want)
		}
	}

	// Opening a message does not search this far.
	for range 1000 {
		f.add(message{key: "c"})
	}
	if got := offered(2); len(got) != 1 {
		t.Errorf("message 2 offers %q, want newer", got)
	}
	f.get("/diff?m=2&with=newer", "Accept", "text/html").want(http.StatusOK).wantText("No newer stored message", "Add message")
}

func TestDiffOfEvicted(t *testing.T) {
	f := newFixture(t, func(_ *Config, a *archive.Config) { a.MaxBytes, a.SegmentBytes = 256<<10, 64<<10 })
	for range 600 {
		f.add(message{key: "k", headers: table("k", "v"), body: make([]byte, 1000)})
	}
	u := func(n uint64) string { return strconv.FormatUint(n, 10) }
	first, last := f.archive.Snapshot().First(), f.archive.Snapshot().Last()
	if first < 2 {
		t.Fatal("nothing was evicted")
	}
	f.get("/diff?m=1&m="+u(last), "Accept", "text/html").want(http.StatusGone).
		wantText("Message 1 has been evicted.", `data-gone="1"`)

	// What a browser kept since it was marked is compared all the same.
	header := wire.AppendContentHeaderPayload(nil, 0, wire.Property{Name: "headers", Raw: table("k", "once")})
	f.get("/diff?m=1&m="+u(last)+"&kept=1~"+pasted.Pack(header)).want(http.StatusOK).
		wantText("Compare 2 messages", "once", "Only the headers and properties that this browser saved")
	for _, bad := range []string{"1~", "1~AAAA", "x~" + pasted.Pack(header), "1~" + pasted.Pack([]byte("short"))} {
		f.get("/diff?m=1&kept=" + bad).want(http.StatusBadRequest)
	}
	f.get("/diff?m=1&m=" + u(last) + "&m=" + u(last-1)).want(http.StatusOK).wantText("Message 1 has been evicted")
	f.get("/diff?m=1&with=newer").want(http.StatusGone)
}

func TestCompareByNumberAmongSources(t *testing.T) {
	f := newSeveral(t, 4)
	f.get("/diff?m=payments.dlq:1").wantText(`<option selected>payments.dlq</option>`)

	for query, want := range map[string]string{
		"m=orders:1&m=2":                 "/diff?m=orders%3A1&m=orders%3A2",
		"m=2,orders:1":                   "/diff?m=orders%3A2&m=orders%3A1",
		"m=orders:1&m=2&of=payments.dlq": "/diff?m=orders%3A1&m=payments.dlq%3A2",
	} {
		f.get("/diff?"+query).wantHeader("Location", want)
		f.get(want).want(http.StatusOK).wantText("Compare 2 messages")
	}
}
