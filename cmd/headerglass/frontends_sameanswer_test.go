package main

import (
	"bytes"
	"compress/gzip"
	"compress/zlib"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"html"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/demoserver"
)

// frontEnd is one way to ask which messages a filter selects. Every new one joins explorerFrontEnds or
// commandFrontEnds.
type frontEnd struct {
	name string
	// searchesIDs is set if a bare id is searched for. Otherwise it means "has this header".
	searchesIDs bool
	// ask returns the number of matches, and their sequence numbers if the front end lists them.
	ask func(filter string) (count int, seqs []int)
}

// nearMisses has what every front end must suggest for a filter. A watch has nobody to tell.
func nearMisses() map[string]string {
	return map[string]string{
		"routing_key = 'order.1'":      "$routing_key = 'order.1'",
		"correlation_id IS NULL":       "$correlation_id IS NULL",
		"body.total > 40":              "$body.total > 40",
		"status = paid":                "$body.status = paid",
		"TENANT = acme":                "tenant = acme",
		"tenant = ACME":                "tenant = acme",
		"x-death.reason = expired":     "x-death[*].reason = expired",
		"anywhere('schulz')":           "search(schulz)",
		"eta > '2026-12-01T09:00:00Z'": "instant(eta) > '2026-12-01T09:00:00Z'",
	}
}

func (s *sameAnswer) expectHint(frontEnd, filter, said string) {
	said = strings.ReplaceAll(html.UnescapeString(said), `\u003e`, ">")
	_, suggested, _ := strings.Cut(said, "Did you mean")
	if want := nearMisses()[filter]; !strings.Contains(suggested, want) {
		s.t.Errorf("%s: %s does not suggest %s: %.300s", filter, frontEnd, want, suggested)
	}
}

func TestEveryFrontEndGivesTheSameAnswer(t *testing.T) {
	t.Parallel()
	for seed, c := range testtier.Sample(1, []struct{ product, dialect, means string }{
		{"", "auto", "lenient"}, {source.BrokerJ, "auto", "qpid-java"},
		{"", "qpid-java", "qpid-java"}, {source.BrokerJ, "lenient", "lenient"},
	}) {
		t.Run(c.product+" "+c.dialect, func(t *testing.T) {
			t.Parallel()
			r := rand.New(rand.NewPCG(44, uint64(seed))) // #nosec G404 G115 -- a seeded test
			s := newSameAnswer(t, r, c.product, c.dialect)
			s.compare(s.explorerFrontEnds()...)
			expectCoverage(t, s.site, "")
			if c.product != source.BrokerJ {
				s.compare(s.copyFrontEnds()...)
			}
			file := filepath.Join(t.TempDir(), "all.jsonl")
			s.run("export", "--amqp", s.broker.URL(), "--queue", "q", "--out", file)
			s.stopExplorer()
			s.compare(s.commandFrontEnds(file, c.means)...)
			if c.product != source.BrokerJ { // which is only browsed
				s.compare(s.plan())
			}
			inMilliseconds := map[string]int{"qpid-java": sameAnswerMessages}[c.means]
			for filter, want := range map[string]int{
				"sent < 1798761600": inMilliseconds, "$body CONTAINS 'Müller'": sameAnswerMessages / 2,
				`search('"name": "müller",')`: sameAnswerMessages / 2, "$body.order = 'ORD-4711'": 1, "ORD-4711": 2, "NOT tenant OR tenant": sameAnswerMessages,
				"ord-4711": 2, "correlation_id IS NULL": sameAnswerMessages, "routing_key = 'order.1'": 0,
				"eta > '2026-12-01T09:00:00Z'": sameAnswerMessages, "instant(eta) > '2026-12-01T09:00:00Z'": sameAnswerMessages / 2,
				"$failure.convention = custom": sameAnswerMessages / 10, "$failure.message = 'no rate'": sameAnswerMessages / 5,
			} {
				if got := len(s.want[filter]); got != want && slices.Contains(s.filters, filter) {
					t.Errorf("%s: every front end finds %d, want %d", filter, got, want)
				}
			}
		})
	}
}

func TestNodeEveryWayOfFollowingGivesTheSameAnswer(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	drained := newSameAnswer(t, rand.New(rand.NewPCG(44, 0)), "", "lenient") // #nosec G404 -- a seeded test
	drained.compare(drained.explorerFrontEnds()[0])
	drained.stopExplorer()
	file := filepath.Join(t.TempDir(), "all.jsonl")
	drained.run("export", drained.history, "--out", file)

	uncopied := amqp.Table{"alternate-exchange": "amq.fanout"} // a copy would need consent
	for name, c := range map[string]struct {
		exchange amqp.Table
		worker   bool
		how      string
	}{
		"copied":                 {nil, false, isCopied},
		"copied beside a worker": {nil, true, isCopied + " OR " + isTraced},
		"traced":                 {uncopied, true, isTraced},
		"reread":                 {uncopied, false, "NOT (" + isCopied + " OR " + isTraced + ")"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			q := startBusyQueue(t, nil, c.exchange)
			if c.worker {
				q.startTracing(t)
			} else {
				noError(t, q.ch.Cancel("application", false))
			}

			s := *drained
			s.t = t
			s.startExplorer(q.url, "orders", "--management", q.management)
			defer s.stopExplorer()
			sourcesWhen(t, s.site, "it has its temporary queue", func(s checkedSource) bool { return s.Copying != nil })
			s.run("publish", file, "--amqp", q.url, "--exchange", "shop", "--yes")
			s.awaitAll()

			awaitMatches(t, s.site, c.how, sameAnswerMessages)
			s.compare(s.explorerFrontEnds()...)
			expectCoverage(t, s.site, "")
		})
	}
}

const sameAnswerMessages = 60

type sameAnswer struct {
	t            *testing.T
	broker       *demoserver.Server
	dialect      string
	filters      []string
	want         map[string][]int // what the first front end has listed
	messages     []demoserver.Message
	site         string
	history      string
	stopExplorer func()
}

// newSameAnswer fills two queues alike. An explorer drains one into a history, and commands read the other.
func newSameAnswer(t *testing.T, r *rand.Rand, product, dialect string) *sameAnswer {
	t.Helper()
	broker, err := demoserver.Listen("127.0.0.1:0", demoserver.Config{Product: product, AnyArgument: product != ""})
	noError(t, err)
	t.Cleanup(func() { noError(t, broker.Close()) })
	broker.Declare("q")
	broker.Declare("drained")
	s := &sameAnswer{t: t, broker: broker, dialect: dialect, filters: seededFilters(r), want: map[string][]int{}, history: t.TempDir()}
	if product == "" && dialect == "auto" { // hints depend on neither
		s.filters = append(s.filters, slices.Sorted(maps.Keys(nearMisses()))...)
	}
	args := []string{"--amqp", broker.URL(), "--queue", "drained", "--mode", "drain", "--history", s.history}
	s.startExplorer(args...)
	for i := range sameAnswerMessages {
		m := seededMessage(t, r, i)
		s.messages = append(s.messages, m)
		noError(t, broker.Publish(t.Context(), "q", m))
		noError(t, broker.Publish(t.Context(), "drained", m))
	}
	s.awaitAll()
	return s
}

func (s *sameAnswer) startExplorer(args ...string) {
	for i, filter := range s.filters {
		args = append(args, "--watch", fmt.Sprintf("w%d=%s", i, filter))
	}
	s.site, s.stopExplorer = startPicking(s.t, append(args, "--dialect", s.dialect)...)
	sourcesWhen(s.t, s.site, "it reads", func(s checkedSource) bool { return s.State == "consuming" })
}

func (s *sameAnswer) awaitAll() {
	eventual(s.t, "the watches have seen every message, and the queue is known to be empty", func() bool {
		counted := getJSON[struct{ Coverage struct{ Complete bool } }](s.t, s.site+"/api/count")
		return s.watched(s.filters[0]) == sameAnswerMessages && counted.Coverage.Complete
	})
}

// copyFrontEnds routes the same messages to a third queue, which another explorer copies.
func (s *sameAnswer) copyFrontEnds() []frontEnd {
	management := httptest.NewServer(s.broker.Management())
	s.t.Cleanup(management.Close)
	s.broker.Declare("copied")
	s.broker.DeclareExchange("shop", "topic")
	s.broker.Bind("copied", "shop", "order.*")

	copied := *s
	copied.startExplorer("--amqp", s.broker.URL(), "--queue", "copied", "--mode", "copy", "--management", management.URL)
	s.t.Cleanup(copied.stopExplorer)
	for _, m := range s.messages {
		noError(s.t, s.broker.Route(s.t.Context(), "shop", m.RoutingKey, m))
	}
	copied.awaitAll()

	all := copied.explorerFrontEnds()
	for i := range all {
		all[i].name += " of a copy"
	}
	return all
}

func seededFilters(r *rand.Rand) []string {
	conditions := []string{
		"tenant = acme", "tenant", "retries > 1", "type(retries) = longstr", "sent < 1798761600", "$failure.reason = rejected",
		"$time >= '2026-05-28T21:00:00Z' AND $failure.time", "$body CONTAINS 'Müller'", "$body LIKE '%paid%'", "$body.total > 40",
		"$body.inner.n = 1", "anywhere('glob')", "$routing_key = 'order.1'", "$size > 100",
		"$failure.convention = custom", "$failure.message = 'no rate'", "instant(eta) > '2026-12-01T09:00:00Z'",
		`search('"name": "müller",')`,
	}
	filters := slices.Concat([]string{"NOT tenant OR tenant", "ORD-4711", "ord-4711", "$body.order = 'ORD-4711'"}, conditions)
	pick := func() string {
		return []string{"", "NOT "}[r.IntN(2)] + "(" + conditions[r.IntN(len(conditions))] + ")"
	}
	for range 8 {
		filters = append(filters, pick()+[]string{" AND ", " OR "}[r.IntN(2)]+pick())
	}
	return filters
}

// seededMessage has the id ORD-4711 in the header of message 3, and in the body of message 4.
func seededMessage(t *testing.T, r *rand.Rand, i int) demoserver.Message {
	t.Helper()
	const died = 1_780_000_000 // seconds since 1970
	body := fmt.Appendf(nil, `{"order":"ORD-%d","name":"%s","status":"%s","total":%d,"inner":"{\"n\":%d}"}`,
		4707+i, []string{`Müller`, `Meier`, `M\u00fcller`, `Schulz`}[i%4], []string{"paid", "open"}[r.IntN(2)], r.IntN(100), r.IntN(3))
	encoding := ""
	if i%10 == 9 {
		body = append([]byte(`{"error":"no rate","original_message":{},`), body[1:]...)
	} else {
		body, encoding = seededWrapping(t, r, body)
	}

	properties := []wire.Property{{Name: "headers", Raw: encode.Table(func(e *encode.Encoder) {
		if tenant := []string{"acme", "globex", ""}[r.IntN(3)]; tenant != "" {
			e.Str("tenant", tenant)
		}
		n := r.Int32N(4)
		if r.IntN(4) == 0 {
			e.Str("retries", fmt.Sprint(n))
		} else {
			e.Int32("retries", n)
		}
		if i%10 == 8 {
			e.Str("x-last-error", "no rate")
		}
		if i == 3 {
			e.Str("order", "ORD-4711")
		}
		e.Str("eta", []string{"2026-12-01T10:00:00+02:00", "2026-12-01T10:00:00Z"}[i%2])
		e.Timestamp("sent", died*1000)
		if r.IntN(3) > 0 {
			e.Array("x-death", func(e *encode.Encoder) {
				e.Nested("", func(e *encode.Encoder) {
					e.Str("reason", []string{"rejected", "expired"}[r.IntN(2)])
					e.Str("queue", "orders")
					e.Int64("count", 2) // beside a rejection, x-last-error counts only after a retry
					e.Timestamp("time", died+r.Int64N(7200))
				})
			})
		}
	})}}
	if encoding != "" {
		properties = slices.Insert(properties, 0, textProperty("content_encoding", encoding))
	}
	header := wire.AppendContentHeaderPayload(nil, uint64(len(body)), properties...)
	return demoserver.Message{RoutingKey: fmt.Sprint("order.", r.IntN(3)), Header: header, Body: body}
}

func seededWrapping(t *testing.T, r *rand.Rand, body []byte) (wrapped []byte, encoding string) {
	t.Helper()
	var out bytes.Buffer
	var w io.WriteCloser
	switch r.IntN(5) {
	case 0:
		w, encoding = gzip.NewWriter(&out), "gzip"
	case 1:
		w, _ = zlib.NewWriterLevel(&out, 3) // it begins with 78 5e
	case 2:
		w = base64.NewEncoder(base64.StdEncoding, &out)
	default:
		return body, ""
	}
	_, err := w.Write(body)
	noError(t, err)
	noError(t, w.Close())
	return out.Bytes(), encoding
}

func (s *sameAnswer) compare(all ...frontEnd) {
	for _, f := range all {
		for _, filter := range s.filters {
			count, seqs := f.ask(filter)
			want, known := s.want[filter]
			if !known {
				want, s.want[filter] = seqs, seqs
			}
			if strings.EqualFold(filter, "ORD-4711") && !f.searchesIDs {
				want = nil
			}
			if count != len(want) || (seqs != nil && !slices.Equal(seqs, want)) {
				s.t.Errorf("%s: %s finds %d %v, want %d %v", filter, f.name, count, seqs, len(want), want)
			}
		}
	}
}

const seqMember = `"seq":(\d+)`

func (s *sameAnswer) explorerFrontEnds() []frontEnd {
	fetch := func(path, filter string) string {
		req, err := http.NewRequestWithContext(s.t.Context(), http.MethodGet, s.site+path+"?limit=1000&q="+url.QueryEscape(filter), nil)
		noError(s.t, err)
		resp, err := http.DefaultClient.Do(req)
		noError(s.t, err)
		body, err := io.ReadAll(resp.Body)
		noError(s.t, err)
		noError(s.t, resp.Body.Close())
		if resp.StatusCode != http.StatusOK {
			s.t.Fatalf("%s: status %d: %s", req.URL, resp.StatusCode, body)
		}

		s.expectHint(path, filter, string(body)+resp.Header.Get("Headerglass-Hint"))
		return string(body)
	}
	listing := func(path, pattern string) func(string) (int, []int) {
		return func(filter string) (int, []int) { return numbered(pattern, fetch(path, filter)) }
	}
	counting := func(path, member string) func(string) (int, []int) {
		return func(filter string) (int, []int) {
			var got map[string]any
			noError(s.t, json.Unmarshal([]byte(fetch(path, filter)), &got))
			if hint, _ := got["hint"].(string); filter == "ORD-4711" && !strings.Contains(hint, "search(ORD-4711)") {
				s.t.Errorf("%s does not say how to search for the id: %v", path, got)
			}
			n, _ := got[member].(float64)
			return int(n), nil
		}
	}
	return []frontEnd{
		{"the page", true, listing("/", `href="/m/(\d+)\?`)},
		{"/api/messages", false, listing("/api/messages", seqMember)},
		{"/export.jsonl", false, listing("/export.jsonl", seqMember)},
		{"/api/count", false, counting("/api/count", "count")},
		{"/api/failures", false, counting("/api/failures", "matched")},
		{"a watch", false, func(filter string) (int, []int) { return s.watched(filter), nil }},
		s.command("query", "--server", s.site),
	}
}

func (s *sameAnswer) watched(filter string) int {
	name := fmt.Sprint("w", slices.Index(s.filters, filter))
	type watch struct {
		Name    string
		Matches int
	}
	all := getJSON[struct{ Watches []watch }](s.t, s.site+"/api/watches").Watches
	return all[slices.IndexFunc(all, func(w watch) bool { return w.Name == name })].Matches
}

// commandFrontEnds needs the dialect of the file, which does not record its broker.
func (s *sameAnswer) commandFrontEnds(file, dialectOfFile string) []frontEnd {
	queue := []string{"--amqp", s.broker.URL(), "--queue", "q"}
	return []frontEnd{
		s.command("query", queue...), s.command("query", s.history), s.command("query", file, "--dialect", dialectOfFile),
		s.command("export", append(queue, "--out", "-")...), s.command("export", s.history, "--out", "-"),
	}
}

func (s *sameAnswer) plan() frontEnd {
	return frontEnd{"the plan of a delete", false, func(filter string) (int, []int) {
		said := s.run("delete", "--dry-run", "--journal", s.t.TempDir(), "--dialect", s.dialect, "--amqp", s.broker.URL(), "--queue", "q", "--q", filter)
		_, counts := numbered(`delete (\d+) message`, said)
		return append(counts, 0)[0], nil
	}}
}

func (s *sameAnswer) command(name string, source ...string) frontEnd {
	return frontEnd{name + " " + strings.Join(source, " "), name == "query", func(filter string) (int, []int) {
		return numbered(seqMember, s.run(slices.Concat([]string{name, "--dialect", s.dialect, "--q", filter}, source)...))
	}}
}

func (s *sameAnswer) run(args ...string) string {
	code, stdout, stderr := runCLI(s.t, "", args...)
	if code != exitOK {
		s.t.Fatalf("%q: exit code %d: %s%s", args, code, stdout, stderr)
	}
	if args[0] != "query" && slices.Contains(args, "ORD-4711") && !strings.Contains(stdout+stderr, "search(ORD-4711)") {
		s.t.Errorf("%q does not say how to search for the id: %s%s", args, stdout, stderr)
	}
	if at := slices.Index(args, "--q"); at >= 0 {
		s.expectHint(strings.Join(args, " "), args[at+1], stdout+stderr)
	}
	return stdout
}

func TestActionsRefuseWhatHoldsForOneReadingOnly(t *testing.T) {
	t.Parallel()
	broker := ordersBroker(t, 3)
	remove := func(env environment, flags ...string) (int, string) {
		args := append([]string{"delete", "--yes", "--journal", t.TempDir(), "--amqp", broker.URL(), "--queue", "orders"}, flags...)
		code, stdout, stderr := runCLIWith(t, env, "", args...)
		return code, stdout + stderr
	}
	for _, filter := range []string{
		"$redelivered", "NOT $left", "$SEQ > 0", "a OR $delivery-tag + 1 > 0", "$received > '2020-01-01'", "JMSRedelivered = false", "$consumer_tag",
	} {
		if code, said := remove(nil, "--q", filter); code != exitUsage || !strings.Contains(said, "one reading of the queue") {
			t.Errorf("%s: exit code %d, want %d: %s", filter, code, exitUsage, said)
		}
	}
	for _, filter := range []string{"$time > '2020-01-01'", "NOT $time < '2020-01-01'"} {
		if _, said := remove(nil, "--q", filter); !strings.Contains(said, "cannot decide 3 messages") {
			t.Errorf("%s decides by the arrival: %s", filter, said)
		}
	}
	if code, said := remove(environment{"HEADERGLASS_Q=$size > 0"}); code != exitUsage {
		t.Errorf("the filter was read from the environment: exit code %d: %s", code, said)
	}
	if left, _ := broker.Queue("orders"); left.Ready+left.Unsettled != 3 {
		t.Errorf("the queue has %+v, want 3 messages", left)
	}
}

func TestThePageOffersOnlyCommandsThatSelectTheSame(t *testing.T) {
	t.Parallel()
	site, end := startPicking(t, "--amqp", ordersBroker(t, 3).URL(), "--queue", "orders")
	defer end()
	awaitRead(t, site, 3)
	since := url.QueryEscape(time.Now().Add(-time.Hour).UTC().Format(time.RFC3339))
	for parameters, want := range map[string]string{
		"from=" + since:                   "No command",
		"q=$redelivered":                  "No command",
		"q=$left":                         "No command",
		"time=event&from=" + since:        "$time &gt;=",
		"q=NOT+$left":                     "--queue orders --all",
		"q=tenant+AND+$left+%3D+false":    " -q tenant",
		"q=tenant&dialect=qpid-java":      "--dialect qpid-java -q tenant",
		"q=tenant+%3D+%27$redelivered%27": "headerglass delete",
	} {
		page := string(get(t, site+"/actions?"+parameters, http.StatusOK))
		if !strings.Contains(page, want) || (want == "No command" && strings.Contains(page, "headerglass delete")) {
			t.Errorf("%s: want %q in %s", parameters, want, page[strings.Index(page, "<main"):])
		}
	}
}
