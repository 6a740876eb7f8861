package web

import (
	"bytes"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/internal/routing"
)

func traceOf(exchange, key string, routed []string, headers ...string) message {
	return message{exchange: archive.TraceExchange, key: "publish." + exchange, headers: encode.Table(func(e *encode.Encoder) {
		e.Int32("channel", 7)
		e.Str("exchange_name", exchange)
		e.Nested("properties", func(e *encode.Encoder) {
			e.Value("headers", 'F', table(headers...))
		})
		e.Array("routed_queues", func(e *encode.Encoder) {
			for _, queue := range routed {
				e.Str("", queue)
			}
		})
		e.Array("routing_keys", func(e *encode.Encoder) { e.Str("", key) })
		e.Str("user", "checkout")
	})}
}

// withTraffic has three traces and a copy. Without all, it is a source that names the firehose's exchange.
func withTraffic(t *testing.T, all bool, redact string) *fixture {
	t.Helper()
	timeline := new(routing.Timeline)
	timeline.Record(routing.New(routing.Facts{
		Exchanges: []routing.Exchange{{Name: "events", Type: routing.Fanout, Alternates: []routing.Name{{}}}},
		Queues:    []routing.Queue{{Name: "audit"}, {Name: "amq.gen-ours", Copy: true}},
		Bindings:  []routing.Binding{{Source: "events", Destination: "audit"}},
	}), noon)

	status := source.Status{State: source.Consuming, Mode: source.Copy}
	if all {
		status.AllTraffic = &source.AllTraffic{}
	}
	f := newFixture(t, func(c *Config, a *archive.Config) {
		c.Sources[0].Timeline = timeline
		c.Sources[0].Status = func() source.Status { return status }
		if redact != "" {
			var err error
			a.Redact, err = archive.ParseRedaction(redact)
			noError(t, err)
		}
	})

	f.add(traceOf("events", "order.paid", []string{"<b>billing", "amq.gen-ours", "headerglass.copy.X"}, "channel", "web", "token", "s3cret"))
	f.add(traceOf("notify", "sms", nil, "tenant", "acme"))
	f.add(traceOf("", "amq.rabbitmq.reply-to.g1", []string{"amq.rabbitmq.reply-to.g1"}))
	f.add(message{exchange: "events", key: "stock.low", headers: table("channel", "app")})
	return f
}

// firstCells returns the text of so many columns of each row.
func (r *response) firstCells(n int) (rows []string) {
	for row := range r.html().Descendants() {
		if _, isRow := attr(row, "data-seq"); !isRow || row.Data != "tr" {
			continue
		}

		var cells []string
		for cell := range row.ChildNodes() {
			if cell.Data == "td" && len(cells) < n {
				cells = append(cells, strings.TrimSpace(text(cell)))
			}
		}
		rows = append(rows, strings.Join(cells, "|"))
	}
	return rows
}

func TestAllTrafficSaysWhatEachMessageReached(t *testing.T) {
	want := []string{
		"events|stock.low|audit|app",
		"(default)|amq.rabbitmq.reply-to.g1|the caller|",
		"notify|sms|no queue|",
		"events|order.paid|<b>billing|web",
	}
	if got := withTraffic(t, true, "").get("/?cols=channel").want(http.StatusOK).firstCells(4); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}

	if page := withTraffic(t, false, "").get("/?view=list"); bytes.Contains(page.body, []byte("Reached")) {
		t.Error("a source that names the firehose's exchange has the column Reached")
	}
}

func TestLiveRowsOfAllTrafficSayWhatTheyReached(t *testing.T) {
	f := withTraffic(t, true, "")
	feed := f.feedOf("/?view=list")
	f.add(traceOf("events", "late", []string{"latecomer"}))

	f.get(feed).want(http.StatusOK).wantText("latecomer")
}

func TestTheTraceStandsApartInTheSidebar(t *testing.T) {
	f := withTraffic(t, true, "")
	var got []string
	for n := range f.sidebarOf("/").Descendants() {
		if name, listed := attr(n, "data-name"); listed && (!strings.HasPrefix(name, "$") || strings.HasPrefix(name, "$trace.")) {
			got = append(got, name)
		} else if n.Data == "h2" {
			got = append(got, strings.TrimSpace(text(n))+":")
		}
	}
	want := []string{
		"Headers:", "channel", "tenant", "token", "Properties:",
		"Trace:", "$trace.routed_queues", "$trace.user", "$trace.connection", "$trace.channel", "$trace.node", "Body:",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}

	f.wantValues("/?facet=channel", "channel = 'app' 1", "channel = 'web' 1", "channel IS NULL 2")
	f.wantValues("/?facet=$trace.user", "$trace.user = 'checkout' 3", "$trace.user IS NULL 1")
	f.get("/?facet=$trace.routed_queues").wantText("billing").wantUnnamed("headerglass.copy")
	for filter, rows := range map[string]int{
		"$trace.user = checkout": 3, "$trace.channel = 7": 3, "$trace.routed_queues[*] = '<b>billing'": 1,
		"user IS NULL": 4, "channel <> web": 1, "channel = 7": 0,
	} {
		if got := f.get("/?q=" + url.QueryEscape(filter)).rows(); len(got) != rows {
			t.Errorf("%s: got the rows %q, want %d", filter, got, rows)
		}
	}
}

func TestOnlyAllTrafficDownloadsTheApplicationsHeaders(t *testing.T) {
	all := withTraffic(t, true, "")
	if got := all.get("/m/2/headers.bin").want(http.StatusOK).body; !bytes.Equal(got, table("tenant", "acme")) {
		t.Errorf("all traffic: got %q, want the application's table", got)
	}
	all.get("/m/2?tab=code&full=1").wantText("acme", "Reached", "no queue").wantUnnamed("exchange_name")

	named := withTraffic(t, false, "")
	if got := named.get("/m/2/headers.bin").body; !bytes.Equal(got, traceOf("notify", "sms", nil, "tenant", "acme").headers) {
		t.Errorf("the firehose's exchange: got %q, want the wrapper's table", got)
	}
	if !bytes.Equal(all.get("/m/2/message.zip").want(http.StatusOK).body, named.get("/m/2/message.zip").body) {
		t.Error("the export of all traffic differs from that of the firehose's exchange")
	}
}

func TestAllTrafficKeepsRedactedValuesOut(t *testing.T) {
	f := withTraffic(t, true, "token,routed_queues")
	for _, path := range []string{"/?cols=token", "/?facet=token", "/m/1", "/m/1?tab=code", "/m/1/headers.bin", "/m/1/content-header.bin"} {
		if body := string(f.get(path).want(http.StatusOK).body); strings.Contains(body, "s3cret") || strings.Contains(body, "billing") {
			t.Errorf("%s has a redacted value", path)
		}
	}

	if got := f.get("/?view=list").firstCells(3)[3]; got != "events|order.paid|" {
		t.Errorf("with its queues redacted: got %q, want a blank cell", got)
	}
}

func TestASavedFilterOnATracesFieldGetsAHint(t *testing.T) {
	f := withTraffic(t, true, "")
	for filter, meant := range map[string]string{
		"user = checkout":                    "$trace.user = ",
		"NOT EXISTS(user)":                   "$trace.user",
		"routed_queues[*] = '<b>billing'":    "$trace.routed_queues[*] = ",
		"routing_keys = sms":                 "$trace.routing_keys = ",
		`"properties".headers.tenant = acme`: "no prefix",
	} {
		f.get("/?q=" + url.QueryEscape(filter)).wantText(meant)
	}
}

func TestTheAPIAndCSVHaveTheApplicationsMessage(t *testing.T) {
	f := withTraffic(t, true, "")
	for _, path := range []string{"/api/messages?cols=$trace.user", "/api/messages/2", "/export.csv?cols=$trace.user"} {
		body := string(f.get(path).want(http.StatusOK).body)
		if !strings.Contains(body, "notify") || strings.Contains(body, archive.TraceExchange) || strings.Contains(body, "publish.notify") {
			t.Errorf("%s: got %s, want the exchange notify and no wrapper", path, body)
		}
	}
	if body := string(f.get("/api/messages.jsonl").body); !strings.Contains(body, archive.TraceExchange) {
		t.Errorf("got %s, want the wrappers", body)
	}
}

func TestAReplayOfTracesIsShownAsAllTraffic(t *testing.T) {
	f := newFixture(t, func(c *Config, _ *archive.Config) {
		c.Sources[0].Status = func() source.Status { return source.Status{Mode: source.Replay} }
	})
	f.add(traceOf("events", "order.paid", []string{"billing", "headerglass.copy.X"}, "channel", "web"))
	f.add(traceOf("notify", "sms", nil))

	want := []string{"notify|sms|no queue|", "events|order.paid|billing|web"}
	if got := f.get("/?view=list&cols=channel").firstCells(4); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := f.get("/m/1/headers.bin").body; !bytes.Equal(got, table("channel", "web")) {
		t.Errorf("got %q, want the application's table", got)
	}
}

func TestTheTracesFieldsAreCompletedWhereThereAreTraces(t *testing.T) {
	const path = "/api/complete?q=$trace.us&at=9"
	if body := withTraffic(t, true, "").get(path).want(http.StatusOK).body; !bytes.Contains(body, []byte("$trace.user")) {
		t.Errorf("got %s, want $trace.user", body)
	}
}
