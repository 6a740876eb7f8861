package main

import (
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
	"golang.org/x/net/html"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

// staleWorld is a queue and an explorer that change between showing a page and using it.
type staleWorld struct {
	*changingWorld
	end    func()
	random *rand.Rand
	// queued has the identity of each message that is in the queue.
	queued []string
}

// identityOf is all that the messages differ in. Most pairs differ in only one of the three.
func identityOf(key string, header any, body []byte) string {
	return fmt.Sprintf("%s %v %s", key, header, body)
}

func (w *staleWorld) start() {
	w.changingWorld, w.end = w.follow(w.url, "--management", w.management)
	w.openQueue()
}

func (w *staleWorld) openQueue() {
	w.post("/queues", url.Values{"do": {"look"}, "queue": {"dlq"}, "vhost": {w.vhost}}, nil)
	awaitRead(w.t, w.site, len(w.queued))
}

// disturb consumes up to three messages while the explorer is down, or the queue is closed.
func (w *staleWorld) disturb() {
	restarts := w.random.IntN(2) == 0
	if restarts {
		w.end()
	} else {
		w.post("/queues", url.Values{"do": {"end"}, "source": {"dlq"}}, nil)
	}

	w.untilWaiting(w.t, "dlq", len(w.queued))
	for range 1 + w.random.IntN(3) {
		d, _, err := w.ch.Get("dlq", true)
		noError(w.t, err)
		w.remove(identityOf(d.RoutingKey, d.Headers["h"], d.Body))
	}
	w.untilWaiting(w.t, "dlq", len(w.queued))

	if restarts {
		w.start()
	} else {
		w.openQueue()
	}
}

func (w *staleWorld) remove(identity string) {
	w.queued = slices.DeleteFunc(w.queued, func(other string) bool { return other == identity })
}

// answered is a response after its redirects.
type answered struct {
	*http.Response
	text string
}

// request is a GET unless it has a form.
func (w *staleWorld) request(link string, form url.Values) answered {
	w.t.Helper()
	r, err := http.NewRequest(http.MethodGet, w.site+link, nil)
	if form != nil {
		r, err = http.NewRequest(http.MethodPost, w.site+link, strings.NewReader(form.Encode()))
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	noError(w.t, err)
	r.Header.Set("Accept", "text/html")

	response, err := http.DefaultClient.Do(r)
	noError(w.t, err)
	defer func() { _ = response.Body.Close() }()
	text, err := io.ReadAll(response.Body)
	noError(w.t, err)
	return answered{response, string(text)}
}

// identityAt uses a bare number, which means the message that has it now.
func (w *staleWorld) identityAt(seq string) string {
	raw := w.request("/s/dlq/api/messages/"+seq, nil).text
	body := w.request("/s/dlq/m/"+seq+"/body.bin", nil).text
	return identityOf(inPage(raw, `"routing_key":"(\w+)"`), inPage(raw, `"(header-\d)"`), []byte(body))
}

// numberIn returns the number of the message that a response is of.
func numberIn(a answered) string {
	for _, place := range [][2]string{
		{a.Header.Get("Content-Disposition"), `-dlq-(\d+)-`},
		{a.Request.URL.Path, `/m/(\d+)$`},
		{a.text, `^\{.*?"seq":(\d+)`},
		{a.text, `message (\d+) of queue`},
		{a.text, `href="/s/dlq/m/(\d+)`}, // the first of a comparison
	} {
		if seq := inPage(place[0], place[1]); seq != "" {
			return seq
		}
	}
	return ""
}

func attributeOf(n *html.Node, name string) string {
	for _, a := range n.Attr {
		if a.Key == name {
			return a.Val
		}
	}
	return ""
}

func (a answered) elements(t *testing.T) (all []*html.Node) {
	root, err := html.Parse(strings.NewReader(a.text))
	noError(t, err)
	return slices.Collect(root.Descendants())
}

// fieldsOf returns what a form sends without any input.
func fieldsOf(form *html.Node) url.Values {
	fields := url.Values{}
	for n := range form.Descendants() {
		if attributeOf(n, "type") == "hidden" {
			fields.Add(attributeOf(n, "name"), attributeOf(n, "value"))
		}
	}
	return fields
}

// linksTo returns every link and GET form of a page that names the message with this number.
func (w *staleWorld) linksTo(page answered, seq string) (links []string) {
	names := regexp.MustCompile(`/(m|messages)/` + seq + `\b|[?&]m=dlq%3A` + seq + `\D`)
	for _, n := range page.elements(w.t) {
		candidates := []string{attributeOf(n, "href"), attributeOf(n, "data-url"), attributeOf(n, "data-link")}
		if n.Data == "form" && attributeOf(n, "method") == "get" {
			candidates = append(candidates, attributeOf(n, "action")+"?"+fieldsOf(n).Encode())
		}
		for _, link := range candidates {
			if link, _, _ = strings.Cut(link, "#"); names.MatchString(link) && !slices.Contains(links, link) {
				links = append(links, link)
			}
		}
	}
	return links
}

// deleteForm returns the target and the fields of the form that plans a delete.
func (w *staleWorld) deleteForm(page answered) (target string, fields url.Values) {
	for _, n := range page.elements(w.t) {
		if n.Data == "form" && (attributeOf(n, "aria-label") == "Delete" || attributeOf(n, "id") == "choice") {
			fields = fieldsOf(n)
			fields.Set("do", "delete")
			return attributeOf(n, "action"), fields
		}
	}
	w.t.Fatalf("no form plans a delete in %s", page.text)
	return "", nil
}

const saysGone = `(no longer stored|in the queue any more)`

// expectLink checks that a link reaches the message that was shown, or says that it is gone.
func (w *staleWorld) expectLink(link, shown string) {
	w.t.Helper()
	got := w.request(link, nil)
	switch {
	case slices.Contains(w.queued, shown):
		if got.StatusCode != http.StatusOK || w.identityAt(numberIn(got)) != shown {
			w.t.Errorf("%s: got the status %d and message %q, want %q", link, got.StatusCode, w.identityAt(numberIn(got)), shown)
		}
	case got.StatusCode < http.StatusBadRequest || inPage(got.text, saysGone) == "":
		w.t.Errorf("%s: got the status %d, want to be told that %q is gone", link, got.StatusCode, shown)
	}
}

// expectDelete sends a form that was shown for these messages, and confirms its plan.
func (w *staleWorld) expectDelete(target string, fields url.Values, shown ...string) {
	w.t.Helper()
	shown = slices.DeleteFunc(shown, func(identity string) bool { return !slices.Contains(w.queued, identity) })

	got := w.request(target, fields)
	if got.StatusCode == http.StatusForbidden && len(shown) > 0 { // after a restart, the page has a new form
		got = w.request(w.deleteForm(got))
	}
	if len(shown) == 0 {
		if inPage(got.text, saysGone) == "" {
			w.t.Errorf("got the status %d for a plan, want to be told that its messages are gone", got.StatusCode)
		}
		return
	}

	job := "/api/actions?id=" + got.Request.URL.Query().Get("id")
	eventual(w.t, "the plan is made", func() bool { return !strings.Contains(w.request(job, nil).text, `"planning"`) })
	w.step(job, fmt.Sprint("do=confirm&count=", len(shown)))
	for _, identity := range shown {
		w.remove(identity)
	}
	w.untilWaiting(w.t, "dlq", len(w.queued))
}

// expectOlder checks that the link goes on below the last row that was shown, or says that it cannot.
func (w *staleWorld) expectOlder(link, lastShown string) {
	w.t.Helper()
	page := w.request(link, nil).text
	if !slices.Contains(w.queued, lastShown) {
		if !strings.Contains(page, "This is the first page") {
			w.t.Errorf("%s does not say that its row is gone", link)
		}
		return
	}

	var first int
	_, _ = fmt.Sscan(inPage(page, `data-seq="dlq:(\d+)"`), &first) // the page is empty if that row is the oldest now
	if got := w.identityAt(fmt.Sprint(first + 1)); got != lastShown {
		w.t.Errorf("%s goes on below %q, want below %q", link, got, lastShown)
	}
}

func (w *staleWorld) round(number int) {
	// The first messages are the likeliest to be consumed.
	seq := fmt.Sprint(1 + w.random.IntN(5))
	shown := w.identityAt(seq)
	page := w.request("/s/dlq/m/"+seq+"?limit=1000", nil)
	links := slices.DeleteFunc(w.linksTo(page, seq), func(link string) bool { return strings.Contains(link, "with=") })
	if len(links) < 15 {
		w.t.Fatalf("got only the links %q", links)
	}

	target, fields := w.deleteForm(page)
	chosen := []string{shown, w.identityAt("7")}
	for _, row := range []string{seq, "7"} {
		fields.Add("m", html.UnescapeString(inPage(page.text, `name="m" value="(dlq:`+row+`@[^"]+)" aria-label`)))
	}
	if number%2 == 0 {
		chosen = chosen[:1]
		target, fields = w.deleteForm(w.request(html.UnescapeString(inPage(page.text, `href="([^"]+)">Move or delete this`)), nil))
	}

	lastShown := w.identityAt("3")
	firstPage := w.request(fmt.Sprint("/s/dlq/?left=1&limit=", len(w.queued)-2), nil).text
	older := html.UnescapeString(inPage(firstPage, `rel="next" href="([^"]+)"`))

	w.disturb()
	for _, link := range links {
		w.expectLink(link, shown)
	}
	w.expectOlder(older, lastShown)
	w.expectDelete(target, fields, chosen...)

	w.post("/queues", url.Values{"do": {"end"}, "source": {"dlq"}}, nil) // so that all stored messages are in the queue
	w.openQueue()
}

func TestNodeEachLinkAndFormReachesTheMessageThatWasShown(t *testing.T) {
	for name, args := range map[string]amqp.Table{"classic": nil, "quorum": {"x-queue-type": "quorum", "x-delivery-limit": -1}} {
		for seed := range testtier.Pick[uint64](1, 10) {
			t.Run(fmt.Sprint(name, "/seed=", seed), func(t *testing.T) {
				t.Parallel()
				a := startActing(t, sharedNode.Node(t))
				w := &staleWorld{changingWorld: &changingWorld{actingOn: a}}
				w.random = rand.New(rand.NewPCG(seed, uint64(len(name)))) // #nosec G404 -- a seeded test
				a.boundQueue("dlq", "fanout", "failed", "", args)

				for _, i := range w.random.Perm(4 * 3 * 3) {
					key := fmt.Sprint("key", i%4)
					header := fmt.Sprint("header-", i/4%3)
					body := fmt.Append(nil, i/12)
					noError(t, a.ch.Publish("failed", key, false, false, amqp.Publishing{Headers: amqp.Table{"h": header}, Body: body}))
					w.queued = append(w.queued, identityOf(key, header, body))
				}
				a.untilWaiting(t, "dlq", len(w.queued))

				w.start()
				for number := range 5 {
					w.round(number)
				}
				w.end()

				var left []string
				for _, d := range a.take("dlq", len(w.queued), false) {
					left = append(left, identityOf(d.RoutingKey, d.Headers["h"], d.Body))
				}
				slices.Sort(left)
				slices.Sort(w.queued)
				if !slices.Equal(left, w.queued) {
					t.Errorf("the queue has %q, want %q", left, w.queued)
				}
			})
		}
	}
}
