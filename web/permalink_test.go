package web

import (
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// explorerRun is an explorer that has read these messages. Those of a later run were received later.
func explorerRun(t *testing.T, run int, messages []message, change ...func(*Config, *archive.Config)) *fixture {
	t.Helper()
	f := newFixture(t, change...)
	f.stored = 1000 * run
	for _, m := range messages {
		f.add(m)
	}
	return f
}

func (f *fixture) permalink(seq int) string {
	f.t.Helper()
	link, _ := attr(find(f.get("/m/"+strconv.Itoa(seq)).want(http.StatusOK).html(), "id", "link"), "data-link")
	return link
}

// reaches returns the number of the message that a link opens, or else the status.
func (f *fixture) reaches(link string) string {
	f.t.Helper()
	page := f.get(link)
	if to := page.Header.Get("Location"); to != "" {
		link = to
		page = f.get(to)
	}
	if page.StatusCode != http.StatusOK {
		return "status " + strconv.Itoa(page.StatusCode)
	}

	path, _, _ := strings.Cut(link, "?")
	return strings.TrimPrefix(path, "/m/")
}

// withoutStamps leaves only the number in each link to a message, and in each cursor.
func withoutStamps(text string) string {
	text = regexp.MustCompile(`%21[\w.%-]+~\w+|%40\w+~\w+|&(amp;)?(f|seen)=\w+`).ReplaceAllString(text, "")
	text = regexp.MustCompile(`\?f=\w+&(amp;)?`).ReplaceAllString(text, "?")
	return regexp.MustCompile(`\?f=\w+`).ReplaceAllString(text, "")
}

// byNumber is r without the stamps, for a test of where links lead.
func (r *response) byNumber() *response {
	r.body = []byte(withoutStamps(string(r.body)))
	r.Header.Set("Location", withoutStamps(r.Header.Get("Location")))
	return r
}

func withRedaction(t *testing.T, patterns string) func(*Config, *archive.Config) {
	t.Helper()
	redaction, err := archive.ParseRedaction(patterns)
	noError(t, err)
	return func(_ *Config, c *archive.Config) { c.Redact = redaction }
}

func withBodyLimit(limit int) func(*Config, *archive.Config) {
	return func(_ *Config, c *archive.Config) { c.BodyLimit = limit }
}

func TestALinkFindsItsMessageInALaterRun(t *testing.T) {
	counted := func(count int64, tenant string) []byte {
		return encode.Table(func(e *encode.Encoder) {
			e.Int64("x-delivery-count", count)
			if tenant != "" {
				e.Str("tenant", tenant)
			}
		})
	}
	long := func(size int, end string) []byte { return []byte(strings.Repeat("x", size) + end) }
	three := func(make func(mark string) message) []message { return []message{make("a"), make("b"), make("c")} }
	byBody := func(size int) []message {
		return three(func(mark string) message { return message{body: long(size, mark)} })
	}
	byToken := three(func(mark string) message { return message{headers: table("token", mark)} })
	byID := three(func(mark string) message {
		return message{headers: table("id", mark, "token", "t"), body: long(5000, "")}
	})
	whole := withBodyLimit(1 << 20)
	unchanged := func(*Config, *archive.Config) {}

	for name, c := range map[string]struct {
		before, after []message // after is before without the first, unless it is set
		first, second func(*Config, *archive.Config)
		want          string // for a link to the second message
	}{
		"by a header":      {before: byToken, want: "1"},
		"by the key":       {before: three(func(mark string) message { return message{key: mark} }), want: "1"},
		"by the exchange":  {before: three(func(mark string) message { return message{exchange: mark} }), want: "1"},
		"by a short body":  {before: byBody(0), want: "1"},
		"by a body's end":  {before: byBody(5000), want: "1"},
		"it has left":      {before: byToken, after: []message{byToken[0], byToken[2]}, want: "status 410"},
		"the queue is new": {before: byToken, after: []message{}, want: "status 410"},
		"identical twins":  {before: three(func(string) message { return message{body: []byte("same")} }), want: "2"},
		"stamped and reordered": {
			before: []message{{}, {headers: table("tenant", "b")}}, after: []message{{headers: counted(1, "b")}, {headers: counted(1, "c")}}, want: "1",
		},
		"stamped, and without headers before": {
			before: []message{{key: "a"}, {key: "b"}},
			after:  []message{{key: "b", headers: counted(1, "")}}, want: "1",
		},
		"by a count that came with it": {
			before: []message{{}, {headers: counted(1, "a")}, {headers: counted(2, "a")}}, want: "status 409",
		},
		"redacted, with an id":     {before: byID, first: withRedaction(t, "token,$body"), second: withRedaction(t, "token,$body"), want: "1"},
		"by a redacted value":      {before: byToken, first: withRedaction(t, "token"), second: withRedaction(t, "token"), want: "status 409"},
		"by a cut part":            {before: byBody(70_000), want: "status 409"},
		"beyond the fingerprint":   {before: byBody(70_000), first: whole, second: whole, want: "status 409"},
		"cut, and then whole":      {before: byID, first: withBodyLimit(100), want: "1"},
		"whole, and then cut":      {before: byID, second: withBodyLimit(-1), want: "1"},
		"by a part that's cut now": {before: byBody(5000), second: withBodyLimit(2000), want: "status 409"},
	} {
		if c.first == nil {
			c.first = unchanged
		}
		if c.second == nil {
			c.second = unchanged
		}
		if c.after == nil {
			c.after = c.before[1:]
		}

		first := explorerRun(t, 1, c.before, c.first)
		link := first.permalink(2)
		if got := first.reaches(link); got != "2" {
			t.Errorf("%s: in its own run, %s reaches %s, want 2", name, link, got)
		}

		second := explorerRun(t, 2, c.after, c.second)
		if got := second.reaches(link); got != c.want {
			t.Errorf("%s: %s reaches %s, want %s", name, link, got, c.want)
		}
	}
}

// Users save links, so the value must not change.
func TestTheFingerprintIsStableAndEqualForACutBody(t *testing.T) {
	m := []message{{exchange: "shop", key: "order", headers: table("b", "2", "a", "1"), body: []byte(strings.Repeat("x", 70_000))}}
	const want = "/m/1?f=4dt42jwdqcptqqbfy7jgv5mw57d6dul4gs&seen="

	for _, limit := range []int{0, 1 << 20} {
		if got := explorerRun(t, 1, m, withBodyLimit(limit)).permalink(1); !strings.HasPrefix(got, want) {
			t.Errorf("with the body limit %d, got %s, want %s…", limit, got, want)
		}
	}
}

func TestALinkOffersTheMessagesThatItFits(t *testing.T) {
	messages := []message{{headers: table("token", "a")}, {headers: table("token", "b")}, {headers: table("token", "c")}}
	link := explorerRun(t, 1, messages, withRedaction(t, "token")).permalink(2)
	later := explorerRun(t, 2, messages[1:], withRedaction(t, "token"))

	var reached []string
	for n := range find(later.get(link, "Accept", "text/html").want(http.StatusConflict).html(), "id", "choices").Descendants() {
		if href, ok := attr(n, "href"); ok {
			reached = append(reached, later.reaches(href))
		}
	}
	if want := []string{"1", "2"}; !slices.Equal(reached, want) {
		t.Errorf("the choices reach %q, want %q", reached, want)
	}

	later.get(strings.Replace(link, "?", "/headers.bin?", 1)).want(http.StatusConflict)
	later.get(strings.Replace(link, "/m/", "/api/messages/", 1)).want(http.StatusConflict)
}

func TestABareNumberMeansTheMessageThatHasIt(t *testing.T) {
	messages := []message{{body: []byte("a")}, {body: []byte("b")}, {body: []byte("c")}}
	_, stamp, _ := strings.Cut(explorerRun(t, 1, messages).permalink(2), "?")
	later := explorerRun(t, 2, messages[1:])

	bare := later.get("/m/2/body.bin")
	download := later.get("/m/2/body.bin?" + stamp)
	if string(bare.body) != "c" || string(download.body) != "b" {
		t.Errorf("got %q by the number and %q by the link, want c and b", bare.body, download.body)
	}
	download.wantHeader("Content-Disposition", `attachment; filename="headerglass-1-body.bin"`)
	later.get("/m/2?f=1").want(http.StatusBadRequest)
	later.get("/m/2?seen=!").want(http.StatusBadRequest)
	later.get("/m/x?" + stamp).want(http.StatusNotFound)
}

// Releases before c38b438 named a message by a CRC-32C.
func TestALinkWithAChecksumHasEnded(t *testing.T) {
	f := newFixture(t)
	f.fill(2)
	f.get("/m/1?f=0a1b2c3d", "Accept", "text/html").want(http.StatusBadRequest).wantText("This link has ended")
}

func TestPermalinkKeepsItsList(t *testing.T) {
	f := newFixture(t)
	f.add(message{headers: table("tenant", "acme")})

	_, stamp, _ := strings.Cut(f.permalink(1), "?")
	f.get("/m/7?"+stamp+"&before=8&q=tenant&tab=body").wantHeader("Location", f.permalink(1)+"&q=tenant&tab=body")
	f.get("/m/7?q=tenant&f=aaaaaaaaaa", "Accept", "text/html").want(http.StatusGone).wantText(`class="button" href="/?q=tenant"`)
}

func TestPermalinkWaitsForTheBacklog(t *testing.T) {
	f := newFixture(t, func(c *Config, _ *archiveConfig) {
		c.Sources[0].Status = func() source.Status { return source.Status{State: source.Connecting} }
	})

	for _, link := range []string{"/m/7", "/m/7?f=aaaaaaaaaa"} {
		f.get(link, "Accept", "text/html").want(http.StatusNotFound).wantText("still being read", "data-reload")
	}
}

func TestALinkLeadsOnWhenItsQueueHasBeenRead(t *testing.T) {
	messages := []message{{body: []byte("a")}, {body: []byte("b")}}
	link := explorerRun(t, 1, messages).permalink(2)

	var later *fixture
	later = explorerRun(t, 2, messages[:1], func(c *Config, _ *archiveConfig) {
		c.Sources[0].Status = func() source.Status {
			return source.Status{Mode: source.Peek, State: source.WindowFull, Held: 1, Depth: 2, Ready: 1, Unread: 1, More: 1}
		}
		c.Sources[0].LookOn = func() error {
			later.add(messages[1])
			return nil
		}
	})

	page := later.get(link, "Accept", "text/html").want(http.StatusGone).wantText("have not been read")
	then, _ := attr(find(page.html(), "name", "then"), "value")
	later.pick(nil, "token", later.token, "do", "more", "then", then).wantHeader("Location", link)
	later.get(link).want(http.StatusOK)
}

func TestAMarkIsNotComparedAsAnotherMessage(t *testing.T) {
	messages := []message{{headers: table("k", "gone")}, {headers: table("k", "b")}, {headers: table("k", "c")}, {headers: table("k", "other")}}
	list := explorerRun(t, 1, messages).get("/").html()
	mark := func(seq string) string {
		stamp, _ := attr(find(list, "data-seq", seq), "data-stamp")
		return "&m=" + url.QueryEscape(seq+stamp)
	}
	later := explorerRun(t, 2, messages[1:])

	page := later.get("/diff?" + mark("1") + mark("2") + mark("3")).want(http.StatusOK)
	page.wantText("Compare 2 messages", "Message 1 of an earlier run is no longer stored")
	if strings.Contains(string(page.body), "other<") {
		t.Error("the comparison has the message that now has a marked number")
	}

	later.get("/diff?m=1&m=2&m=3@earlier").want(http.StatusOK).wantText("Compare 2 messages", "Message 3 of an earlier run")
	later.get("/diff?m=1&m=9").want(http.StatusNotFound).wantText("There is no message 9 yet.")
	later.get("/diff?m=@earlier").want(http.StatusBadRequest)
}
