package web

import (
	"html"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/conversation"
)

const (
	traceID     = "f8a1cff959593ed4c5c830793c03384b"
	traceparent = "00-" + traceID + "-b7ad6b7169203331-01"
)

// published is a message of a conversation, at so many milliseconds after noon.
type published struct {
	at                             int
	source                         int
	exchange, key                  string
	id, correlation, replyTo, body string
	headers                        []string
}

// talk is three sources. The first has the status that a test gives it.
type talk struct {
	*severalFixture

	status source.Status
}

func newTalk(t *testing.T, cfg archive.Config, messages ...published) *talk {
	t.Helper()

	f := &talk{status: source.Status{State: source.Consuming, Mode: source.Copy, AllTraffic: &source.AllTraffic{TracedSince: noon}}}
	cfg.Origin = archive.Origin{Source: "orders"}
	first := archive.New(cfg)
	f.severalFixture = newSeveral(t, 0, func(c *Config) {
		c.Sources[0].Archive = first
		c.Sources[0].Status = func() source.Status { return f.status }
	})
	f.archives[0] = first

	for i := range messages {
		f.publish(&messages[i])
	}
	return f
}

func (f *talk) publish(m *published) {
	properties := []wire.Property{{Name: "headers", Raw: table(m.headers...)}}
	for name, value := range map[string]string{"message_id": m.id, "correlation_id": m.correlation, "reply_to": m.replyTo} {
		if value != "" {
			properties = append(properties, wire.Property{Name: name, Raw: []byte(value)})
		}
	}

	size := uint64(len(m.body))
	w := f.archives[m.source].Writer()
	w.Begin(&wire.Delivery{
		Exchange: []byte(m.exchange), RoutingKey: []byte(m.key), BodySize: size,
		Header: wire.AppendContentHeaderPayload(nil, size, properties...),
	}, noon.Add(time.Duration(m.at)*time.Millisecond))
	w.Body([]byte(m.body))
	w.Commit()
}

// follow clicks Follow in a message's menu, and returns the page with its filter. The ordinary list of that filter must have
// every row.
func (f *talk) follow(message string) (page *response, filter string) {
	f.t.Helper()

	link := find(f.get(message).want(http.StatusOK).html(), "id", "follow")
	if link == nil {
		f.t.Fatalf("%s offers no Follow", message)
	}
	href, _ := attr(link, "href")

	to, err := url.Parse(f.get(href).want(http.StatusSeeOther).Header.Get("Location"))
	if err != nil {
		f.t.Fatal(err)
	}
	page = f.get(to.String(), "Accept", "text/html").want(http.StatusOK)
	filter = to.Query().Get("q")

	listed := f.get("/?limit=1000&q="+url.QueryEscape(filter), "Accept", "text/html").want(http.StatusOK).rows()
	if rows := page.rows(); len(rows) < conversation.MaxMessages && slices.ContainsFunc(rows, func(row string) bool { return !slices.Contains(listed, row) }) {
		f.t.Errorf("%s lists %v, and the conversation has %v", filter, listed, rows)
	}
	return page, filter
}

// wantTold compares the visible words of each row.
func (r *response) wantTold(want ...string) {
	r.t.Helper()

	_, rest, _ := strings.Cut(string(r.body), `<tbody id="rows">`)
	body, _, _ := strings.Cut(rest, "</tbody>")
	tags := regexp.MustCompile(`<[^>]*>`)

	var got []string
	for row := range strings.SplitSeq(body, "</tr>") {
		if words := strings.Fields(html.UnescapeString(tags.ReplaceAllString(row, " "))); len(words) > 0 {
			got = append(got, strings.Join(words, " "))
		}
	}
	if !slices.Equal(got, want) {
		r.t.Errorf("got the rows\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestFollowShowsNestedCallsAndARetry(t *testing.T) {
	const caller = "amq.rabbitmq.reply-to.g1h2AA5/cmVwbHk="
	traced := []string{"traceparent", traceparent}
	f := newTalk(t, archive.Config{},
		published{at: 0, key: "pricing", correlation: "9d76b3c1-2e2a", replyTo: caller, headers: traced, body: "cart"},
		published{at: 43, key: "tax", correlation: "51c0e7aa-90b4", replyTo: "amq.gen-1", headers: traced, body: "cart"},
		published{at: 50, key: "tax", correlation: "00000000-aaaa", replyTo: "amq.gen-1", body: "unrelated"},
		published{at: 136, key: "amq.gen-1", correlation: "51c0e7aa-90b4", body: "vat"},
		published{at: 146, key: caller, correlation: "9d76b3c1-2e2a", body: "total"},
		published{at: 150, key: "stock", correlation: "77e1c0aa-0001", replyTo: caller, headers: traced, body: "sku"},
		published{at: 700, exchange: "shop", key: "created", id: "ORD-1446", headers: append(traced, "retries", "0"), body: "order"},
		published{at: 701, exchange: "shop", key: "created", id: "ORD-1446", headers: append(traced, "retries", "0"), body: "order", source: 2},
		published{at: 710, exchange: "shop", key: "paid", headers: traced, body: "order"},
		published{at: 8000, key: "retry", id: "ORD-1446", headers: append(traced, "retries", "1"), body: "order"},
	)

	page, filter := f.follow("/s/orders/m/1")
	if want := "anywhere('" + traceID + "') OR $correlation_id IN ('9d76b3c1-2e2a', '51c0e7aa-90b4', '77e1c0aa-0001')"; filter != want {
		t.Errorf("got the filter %s, want %s", filter, want)
	}
	page.wantText("8 messages in 8.0 s", "stands once")
	page.wantTold(
		"0 pricing request cart",
		"43 ms tax request cart",
		"136 ms ↩ tax reply after 93 ms vat",
		"146 ms ↩ pricing reply after 146 ms total",
		"150 ms stock no reply with this id sku",
		"700 ms shop → created seen in audit order",
		"710 ms shop → paid order",
		"8.0 s retry again: retries 0 → 1 compare order",
	)

	beside := f.get("/s/orders/m/2?all=1&steps=1&q="+url.QueryEscape(filter), "Accept", "text/html").want(http.StatusOK)
	if !slices.Equal(beside.rows(), page.rows()) {
		t.Errorf("beside a message are %v, want %v", beside.rows(), page.rows())
	}
}

func TestFollowLeavesOutTheCallsOfStrangers(t *testing.T) {
	for _, id := range []string{"1", "a-constant-for-every-call"} {
		f := newTalk(t, archive.Config{},
			published{at: 0, key: "rpc", correlation: id, replyTo: "ann", body: "a"},
			published{at: 1, key: "rpc", correlation: id, replyTo: "bob", body: "b"},
			published{at: 20, key: "bob", correlation: id, body: "for b"},
		)

		page, _ := f.follow("/s/orders/m/1")
		page.wantTold("0 rpc no reply with this id a")
		page, _ = f.follow("/s/orders/m/3")
		page.wantTold("0 rpc request b", "19 ms ↩ rpc reply after 19 ms for b")
	}
}

func TestFollowKeepsAnIDThatAChainOfCallsPassesOn(t *testing.T) {
	const id = "9d76b3c1-2e2a"
	page, _ := newTalk(t, archive.Config{},
		published{at: 0, key: "pricing", correlation: id, replyTo: "ann", body: "a"},
		published{at: 1, key: "tax", correlation: id, replyTo: "bob", body: "b"},
		published{at: 5, key: "bob", correlation: id, body: "c"},
		published{at: 9, key: "ann", correlation: id, body: "d"},
	).follow("/s/orders/m/1")

	page.wantTold("0 pricing request a", "1 ms tax request b", "5 ms ↩ tax reply after 4 ms c", "9 ms ↩ pricing reply after 9 ms d")
}

func TestAReplyThatFitsTwoRequestsIsPairedWithNeither(t *testing.T) {
	page, _ := newTalk(t, archive.Config{},
		published{at: 0, key: "rpc", correlation: "1", replyTo: "all", body: "a"},
		published{at: 10, key: "all", correlation: "1", body: "for a"},
		published{at: 20, key: "rpc", correlation: "1", replyTo: "all", body: "b"},
		published{at: 21, key: "rpc", correlation: "1", replyTo: "all", body: "c"},
		published{at: 30, key: "all", correlation: "1", body: "for whom"},
	).follow("/s/orders/m/1")

	page.wantTold("0 rpc request a", "10 ms ↩ rpc reply after 10 ms for a", "20 ms rpc request b", "21 ms rpc request c", "30 ms all reply for whom")
}

// A relay sees the request as the client has published it.
func TestABareDirectReplyToIsPairedOnlyByAUniqueID(t *testing.T) {
	for id, want := range map[string][]string{
		"9d76b3c1-2e2a": {"0 rpc request a", "5 ms ↩ rpc reply after 5 ms b"},
		"1":             {"0 rpc request a"},
	} {
		page, _ := newTalk(t, archive.Config{},
			published{at: 0, key: "rpc", correlation: id, replyTo: "amq.rabbitmq.reply-to", body: "a"},
			published{at: 5, key: "amq.rabbitmq.reply-to.g1h2", correlation: id, body: "b"},
		).follow("/s/orders/m/1")
		page.wantTold(want...)
	}
}

func TestNoReplySeenNeedsEveryPublicationSinceTheRequest(t *testing.T) {
	request := published{at: 1000, key: "rpc", correlation: "9d76b3c1-2e2a", replyTo: "ann", body: "a"}
	later := noon.Add(2 * time.Second)

	for name, change := range map[string]func(*talk, *published){
		"tracing is off":     func(f *talk, _ *published) { f.status.AllTraffic.TracedSince = time.Time{} },
		"tracing came later": func(f *talk, _ *published) { f.status.AllTraffic.TracedSince = later },
		"one exchange":       func(f *talk, _ *published) { f.status.AllTraffic = nil },
		"a gap":              func(f *talk, _ *published) { f.status.Gaps = []source.Gap{{From: later, To: later.Add(time.Second)}} },
		"disconnected":       func(f *talk, _ *published) { f.status.State = source.Reconnecting },
		"just sent":          func(f *talk, _ *published) { f.clockAt(later) },
		"stopped soon after": func(f *talk, _ *published) { f.status.ReadAt = later },
		"Celery":             func(_ *talk, m *published) { m.headers = []string{"task", "shop.add", "lang", "py"} },
		"Celery's version 1": func(_ *talk, m *published) { m.body = `{"task":"a","id":"b","args":[]}` },
		"no correlation id":  func(_ *talk, m *published) { m.correlation, m.id = "", "ORD-1" },
	} {
		t.Run(name, func(t *testing.T) {
			f, m := newTalk(t, archive.Config{}), request
			change(f, &m)
			f.publish(&m)

			page, _ := f.follow("/s/orders/m/1")
			page.wantText("<span>request</span>")
			if strings.Contains(string(page.body), "no reply with this id") {
				t.Error("the page says that no reply was seen")
			}
		})
	}
}

func TestANarrowFilterDoesNotMakeARequestUnanswered(t *testing.T) {
	f := newTalk(t, archive.Config{},
		published{at: 0, key: "rpc", correlation: "9d76b3c1-2e2a", replyTo: "ann", headers: []string{"order", "4711"}, body: "a"},
		published{at: 5, key: "ann", correlation: "9d76b3c1-2e2a", body: "b"},
	)

	page := f.get("/?steps=1&q=order%3D4711", "Accept", "text/html").want(http.StatusOK)
	page.wantTold("0 rpc request a")
	page.wantText("leaves out 1 request or reply", `href="/follow?q=order%3D4711"`)

	added := f.get("/follow?q=order%3D4711").want(http.StatusSeeOther).Header.Get("Location")
	f.get(added, "Accept", "text/html").wantTold("0 rpc request a", "5 ms ↩ rpc reply after 5 ms b")
}

func TestAReplyThatWaitedInAQueueHasNoTime(t *testing.T) {
	f := newTalk(t, archive.Config{},
		published{at: 0, key: "ann", correlation: "9d76b3c1-2e2a", body: "b", source: 1},
		published{at: 3000, key: "rpc", correlation: "9d76b3c1-2e2a", replyTo: "ann", body: "a", source: 1},
	)

	page, _ := f.follow("/s/payments.dlq/m/1")
	day := noon.Format("2006- 01-02 ")
	page.wantTold(day+"12:00:03 rpc request seen in payments.dlq a", day+"12:00:00 ↩ rpc reply seen in payments.dlq b")
}

func TestFollowQuotesAnyID(t *testing.T) {
	for _, id := range []string{`it's "x" \ -- /* OR`, "two\nlines\x00\xff", "\u202e‘curly’ …", " 007 ", "2026-01-01T00:00:00Z", "100%_", "true"} {
		f := newTalk(t, archive.Config{},
			published{key: "rpc", correlation: id, replyTo: id},
			published{key: id, correlation: id},
			published{key: id, correlation: id + "0", id: strings.TrimSpace(id) + "0"},
			published{key: "other", id: id},
		)

		for message, want := range map[string]string{"/s/orders/m/1": "orders:1 orders:2", "/s/orders/m/4": "orders:4"} {
			page, filter := f.follow(message)
			if got := strings.Join(page.rows(), " "); got != want {
				t.Errorf("%s selects %s, want %s", filter, got, want)
			}
			f.get("/api/count?q=" + url.QueryEscape(filter)).wantText(`"count":` + strconv.Itoa(len(page.rows())))
		}
	}
}

func TestFollowLeavesOutRedactedIDs(t *testing.T) {
	redaction, err := archive.ParseRedaction("traceparent,$correlation_id")
	if err != nil {
		t.Fatal(err)
	}
	f := newTalk(t, archive.Config{Redact: redaction},
		published{key: "rpc", id: "ORD-1", correlation: "9d76b3c1-2e2a", replyTo: "ann", headers: []string{"traceparent", traceparent}},
		published{key: "ann", correlation: "51c0e7aa-90b4"},
	)

	page, filter := f.follow("/s/orders/m/1")
	if !strings.Contains(filter, "$message_id = 'ORD-1'") || strings.Contains(filter, "9d76") || strings.Contains(filter, "anywhere") {
		t.Errorf("got the filter %s, want no id but the message id", filter)
	}
	page.wantTold("0 rpc request redacted")

	if find(f.get("/s/orders/m/2").html(), "id", "follow") != nil {
		t.Error("a message whose only id is redacted offers Follow")
	}
	f.get("/follow?m=orders:2").want(http.StatusNotFound)
}

func TestAConversationStopsAndSaysSo(t *testing.T) {
	f := newTalk(t, archive.Config{})
	for i := range conversation.MaxMessages + 1 {
		own := strings.Repeat("x", 200) + strconv.Itoa(i)
		f.publish(&published{at: i, key: "rpc", correlation: own, replyTo: own, headers: []string{"traceparent", traceparent}})
	}

	page, _ := f.follow("/s/orders/m/1")
	page.wantText("It stops at 200 messages")
	if rows := page.rows(); len(rows) != conversation.MaxMessages || rows[0] != "orders:1" {
		t.Errorf("got %d rows from %s, want the oldest 200", len(rows), rows[0])
	}
}

func TestPastedIDGivesTheListAndALinkToItsSteps(t *testing.T) {
	f := newSeveral(t, 0)
	f.addTo(0, "order", "4711-a")
	f.addTo(1, "order", "4711-a")
	f.addTo(1, "order", "once")

	for path, want := range map[string]string{"/?q=4711-a": "/follow?q=search%284711-a%29", "/?q=once": "", "/s/orders/?q=4711-a": ""} {
		page := f.get(path).want(http.StatusOK).html()
		if find(page, "id", "conversation") != nil {
			t.Errorf("%s is a conversation, want plain rows", path)
		}

		got := ""
		if link := find(page, "id", "steps"); link != nil {
			got, _ = attr(link, "href")
		}
		if got != want {
			t.Errorf("%s: the link to the steps is %q, want %q", path, got, want)
		}
	}
}

func TestAConversationComparesNoMoreThanAPageMay(t *testing.T) {
	f := newTalk(t, archive.Config{MaxBytes: 64 << 20})
	for i := range 4 {
		f.publish(&published{at: i, id: "ORD-1", headers: []string{"big", strings.Repeat("x", maxComparedBytes/5)}})
	}

	page := f.get("/?steps=1", "Accept", "text/html").want(http.StatusOK)
	if got := strings.Count(string(page.body), "too large to compare here"); got != 1 {
		t.Errorf("%d of three repeats are not compared, want 1", got)
	}
}

func TestARetryThatWasReadFirstComesAfterItsOriginal(t *testing.T) {
	page, _ := newTalk(t, archive.Config{},
		published{at: 0, key: "retry", id: "ORD-1", headers: []string{"x-retry-count", "1"}, body: "a", source: 1},
		published{at: 1000, key: "orders", id: "ORD-1", body: "a", source: 1},
	).follow("/s/payments.dlq/m/1")

	day := noon.Format("2006- 01-02 ")
	page.wantTold(day+"12:00:01 orders seen in payments.dlq a", day+"12:00:00 retry seen in payments.dlq again: added x-retry-count 1 compare a")
}
