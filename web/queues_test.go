package web

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/kit"
)

// fakePicker notes what it is asked for.
type fakePicker struct {
	checked source.Preflight
	rules   PickRules
	asked   []Look
	opened  []string
	fails   error

	exchanges source.Exchanges
}

func (p *fakePicker) Rules() PickRules { return p.rules }
func (p *fakePicker) Opened() []string { return p.opened }

func (p *fakePicker) Preflight(context.Context, Look) (source.Preflight, error) {
	return p.checked, nil
}

func (p *fakePicker) Exchanges(context.Context) (source.Exchanges, error) { return p.exchanges, nil }

// fakeLister answers with its functions.
type fakeLister struct {
	list  func(ctx context.Context, name string) (source.Queues, error)
	queue func(ctx context.Context, name string) (source.Queue, error)
}

func (l fakeLister) List(ctx context.Context, name string) (source.Queues, error) {
	return l.list(ctx, name)
}
func (l fakeLister) Queue(ctx context.Context, name string) (source.Queue, error) {
	return l.queue(ctx, name)
}

func (p *fakePicker) Open(l Look) (string, error) {
	p.asked = append(p.asked, l)
	return "opened", p.fails
}

func (p *fakePicker) End(name string) error {
	p.opened = slices.DeleteFunc(p.opened, func(one string) bool { return one == name })
	return p.fails
}

// picking is a fixture with queues that can be opened.
func picking(t *testing.T, p *fakePicker) *fixture {
	t.Helper()
	all := []source.Queue{
		{Name: "orders", Type: "classic", State: "running", Ready: 719, In: 2, Consumers: 3},
		{
			Name: "orders.dlq", Type: "quorum", Policy: "limited", Limited: true, DeliveryLimit: 7,
			Dead: true, DeadLetterKey: "parked",
		},
		{Name: "<b>", Type: "stream", Dead: true, DeadLetterExchange: "dlx"},
	}
	return newFixture(t, func(c *Config, a *archive.Config) {
		a.Origin = archive.Origin{Source: "orders", Queue: "orders"}
		c.Sources[0].Name = "orders"
		c.Growing = p != nil
		list := func(_ context.Context, name string) (source.Queues, error) {
			if name == "broken" {
				return source.Queues{}, errors.New("the management API at h:1 cannot be reached")
			}
			found := source.Queues{VHost: "/", Total: len(all)}
			for _, q := range all {
				if strings.Contains(q.Name, name) {
					found.List = append(found.List, q)
				}
			}
			found.Matching = len(found.List)
			return found, nil
		}
		queue := func(_ context.Context, name string) (source.Queue, error) {
			for _, q := range all {
				if q.Name == name {
					return q, nil
				}
			}
			return source.Queue{}, fmt.Errorf("the management API at h:1 does not know queue %q", name)
		}
		c.Queues = fakeLister{list, queue}
		if p != nil {
			c.Pick = p
		}
		c.Remedies.Queues, c.Remedies.Pick = "name one", "start it so"
	})
}

// pick sends the form of the queues; fields holds name and value in turn.
func (f *fixture) pick(header []string, fields ...string) *response {
	f.t.Helper()
	form := url.Values{}
	for i := 0; i < len(fields); i += 2 {
		form.Set(fields[i], fields[i+1])
	}
	r := httptest.NewRequest(http.MethodPost, "/queues", strings.NewReader(form.Encode()))
	r.Host = "localhost:8080"
	r.Header.Set("Accept", "text/html")
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	w := httptest.NewRecorder()
	f.ServeHTTP(w, r)
	return &response{w.Result(), f.t, w.Body.Bytes()}
}

func TestQueuesAreListed(t *testing.T) {
	newFixture(t).get("/queues").want(http.StatusNotFound)
	f := picking(t, nil)
	f.get("/").wantText(`href="/queues"`)
	r := f.get("/queues").want(http.StatusOK).wantText(
		"719", "limited", "(default) → parked", "dlx", "&lt;b&gt;", "3 queues", `href="/s/orders/"`)
	for _, none := range []string{"Open…", "token", "<form class=\"ask\"", "<b>"} {
		if strings.Contains(string(r.body), none) {
			t.Errorf("%q is on the page", none)
		}
	}
	r = f.get("/queues?name=dlq").want(http.StatusOK).wantText("orders.dlq", "1 of 3 queues")
	// The HTML also has the checksums of the assets, which can contain any digits.
	if shown := text(r.html()); strings.Contains(shown, "719") {
		t.Errorf("a queue of another name is listed: %s", shown)
	}
	f.get("/queues?name=broken").want(http.StatusConflict).wantText("The management API at h:1 cannot be reached.")
	f.get("/queues?name=" + strings.Repeat("x", 256)).want(http.StatusBadRequest)
	f.pick(nil, "do", "look", "queue", "orders").want(http.StatusForbidden).wantText("start it so")
}

// TestLookSaysWhatItDoes: the sentences about a queue stand on the page before anything is opened.
func TestLookSaysWhatItDoes(t *testing.T) {
	rules := PickRules{Window: 500, Hold: 90 * time.Second, Most: 4}
	full := rules
	full.Most = 0
	const button = ">Open queue</button>"
	for _, tc := range []struct {
		name, queue string
		rules       PickRules
		says        []string
		may         bool
	}{
		{"classic", "orders", rules, []string{"Up to 500 messages are held", "after 90 seconds"}, true},
		{"counts, not allowed", "orders.dlq", rules, []string{"delivery limit of 7", "is not allowed."}, false},
		{"stream", "<b>", rules, []string{"Reading a stream removes nothing", `value="next"`}, true},
		{"too many", "orders", full, []string{"which is the limit"}, false},
	} {
		t.Run(tc.name, func(t *testing.T) {
			p := &fakePicker{rules: tc.rules}
			r := picking(t, p).get("/queues?look=" + url.QueryEscape(tc.queue)).want(http.StatusOK).wantText(tc.says...)
			if may := strings.Contains(string(r.body), button); may != tc.may || len(p.asked) > 0 {
				t.Errorf("it may be opened: %t; asked %v", may, p.asked)
			}
		})
	}
	f := picking(t, &fakePicker{rules: rules})
	f.get("/queues?copy=1").want(http.StatusOK)
	f.get("/queues?look=gone").want(http.StatusConflict).wantText("does not know queue")
}

// TestPickOpensAndEnds: only a form of this explorer's own page and run opens something, and a
// failure is told on that page.
func TestPickOpensAndEnds(t *testing.T) {
	p := &fakePicker{rules: PickRules{Window: 10, Hold: time.Hour, Most: 4}, opened: []string{"a", "b"}}
	f := picking(t, p)
	page := f.get("/queues").wantText(`aria-label="Close a"`)
	token := string(regexp.MustCompile(`name="token" value="([^"]+)"`).FindSubmatch(page.body)[1])
	for _, tc := range []struct {
		name   string
		header []string
		fields []string
	}{
		{"no token", nil, nil},
		{"a token of another run", nil, []string{"token", token[1:] + "A"}},
		{"another site", []string{"Origin", "https://evil.example"}, []string{"token", token}},
		{"another site, as browsers say", []string{"Sec-Fetch-Site", "cross-site"}, []string{"token", token}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			f.in(t).pick(tc.header, append(tc.fields, "do", "look", "queue", "orders")...).want(http.StatusForbidden)
		})
	}
	if len(p.asked) > 0 {
		t.Fatalf("opened %v", p.asked)
	}
	send := func(fields ...string) *response { return f.pick(nil, append(fields, "token", token)...) }
	send("do", "look", "queue", "orders.dlq").want(http.StatusSeeOther).wantHeader("Location", "/s/opened/")
	send("do", "look", "queue", "<b>", "from", "first").want(http.StatusSeeOther)
	send("do", "copy", "exchange", "e", "key", "#").want(http.StatusSeeOther)
	send("do", "look", "queue", "gone").want(http.StatusConflict).wantText("does not know queue")
	send("do", "steal").want(http.StatusBadRequest)
	want := []Look{{Queue: "orders.dlq"}, {Queue: "<b>", Stream: true, From: "first"}, {Exchange: "e", Copy: &source.CopyRequest{Keys: []string{"#"}}}}
	if !reflect.DeepEqual(p.asked, want) {
		t.Errorf("asked for %+v", p.asked)
	}
	send("do", "end", "source", "a").want(http.StatusSeeOther).wantHeader("Location", "/queues")
	if fmt.Sprint(p.opened) != "[b]" {
		t.Errorf("open are %v", p.opened)
	}
	p.fails = errors.New("two sources of one name: a")
	send("do", "look", "queue", "orders").wantHeader("Location", "/s/orders/") // it is open already
	send("do", "look", "queue", "<b>").want(http.StatusConflict).wantText("Two sources of one name: a.", "Open queue")
}

// TestLookOn: where a full window hides what stands behind it, the page has a button for more. It
// needs no --pick, and a form of this run's own page.
func TestLookOn(t *testing.T) {
	asked := 0
	f := newFixture(t, func(c *Config, a *archive.Config) {
		a.Origin = archive.Origin{Source: "orders"}
		c.Sources[0].Name = "orders"
		c.Sources[0].Status = func() source.Status {
			return source.Status{
				Name: "orders", Mode: source.Peek, State: source.WindowFull, ObservedAt: noon,
				Held: 1000, Ready: 4200, More: 1000,
			}
		}
		c.Sources[0].LookOn = func() error {
			asked++
			return nil
		}
	})
	f.add(message{headers: table("tenant", "acme")})
	page := f.get("/?q=tenant+%3D+nobody").want(http.StatusOK).wantText(
		"No match in the part", "Only the oldest 1,000 of 5,200 messages were searched.", "Read "+kit.Num(1000)+" more", `action="/queues?q=tenant`)
	token := string(regexp.MustCompile(`name="token" value="([^"]+)"`).FindSubmatch(page.body)[1])
	f.pick(nil, "do", "more", "source", "orders").want(http.StatusForbidden)
	f.pick([]string{"Origin", "https://evil.example"}, "do", "more", "source", "orders", "token", token).
		want(http.StatusForbidden)
	if asked > 0 {
		t.Fatal("it was looked on for another page")
	}
	f.pick(nil, "do", "more", "source", "nowhere", "token", token).want(http.StatusConflict)
	for name, leads := range map[string]string{"": "/?view=list", "orders": "/s/orders/?view=list"} {
		f.pick(nil, "do", "more", "source", name, "token", token).want(http.StatusSeeOther).wantHeader("Location", leads)
	}
	if asked != 2 {
		t.Errorf("asked %d times", asked)
	}
}
