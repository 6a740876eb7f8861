//go:build unix

package main

import (
	"cmp"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"html"
	"math/rand/v2"
	"net/http"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/demoserver"
)

// pathCase is a path, with what is true of it in a pathWorld.
type pathCase struct {
	path string
	// exists is set if one message has it. meant is the path to offer for one that none has.
	exists bool
	meant  string

	isHeader, isTime bool
}

// pathWorld is one queue, and every front end that can read it.
type pathWorld struct {
	t          *testing.T
	cases      []pathCase
	broker     []string // flags
	file, site string
}

func newPathWorld(t *testing.T, seed uint64) *pathWorld {
	const messages = 120

	random := rand.New(rand.NewPCG(seed, 109)) // #nosec G404 -- test data
	words := []string{"colour", "weight", "invoice", "harbour", "sku", "quantity", "zipcode", "merchant", "plan", "discount", "gateway"}
	random.Shuffle(len(words), func(i, j int) { words[i], words[j] = words[j], words[i] })
	texts := []string{"type", "app_id", "message_id", "correlation_id", "reply_to"}
	random.Shuffle(len(texts), func(i, j int) { texts[i], texts[j] = texts[j], texts[i] })
	times := []string{"$sent", "$timestamp"}

	w := &pathWorld{t: t, cases: []pathCase{
		{path: words[0], isHeader: true},
		{path: "$" + texts[0]},
		{path: "$failure.type"},
		{path: "$body." + words[1]},
		{path: `"context".` + words[2]},
		{path: times[seed%2], isTime: true},

		{path: "routing_key", meant: "$routing_key", isHeader: true},
		{path: "priority", meant: "$priority", isHeader: true},
		{path: "$body.log." + words[3], meant: `$body."log.` + words[3] + `"`},
		{path: "$body." + words[4], meant: `$body."oslo.message".` + words[4]},
		{path: `"context".trace.` + words[5], meant: `"context"."trace.` + words[5] + `"`},

		{path: words[6], exists: true},
		{path: "$" + texts[1], exists: true},
		{path: "$body." + words[7], exists: true},
		{path: `"context".` + words[8], exists: true},
	}}

	broker := ordersBroker(t, 0)
	rare := random.IntN(messages / 2) // outside the sample of the newest
	for i := range messages {
		inner, err := json.Marshal(map[string]int{words[4]: i})
		noError(t, err)
		fields := map[string]any{"n": i, "oslo.message": string(inner)}
		properties := []wire.Property{{Name: "headers", Raw: encode.Table(func(e *encode.Encoder) {
			e.Int32("n", int32(i)) // #nosec G115 -- it is small
			e.Nested("context", func(e *encode.Encoder) {
				e.Str("user", "ann")
				if i == rare {
					e.Str(words[8], "x")
					e.Str("trace."+words[5], "x")
				}
			})
			if i == rare {
				e.Str(words[6], "x")
			}
		})}}
		if i == rare {
			fields[words[7]] = "x"
			fields["log."+words[3]] = "x"
			properties = append(properties, wire.Property{Name: texts[1], Raw: []byte("x")}, wire.Property{Name: "priority", Raw: []byte{3}})
		}

		body, err := json.Marshal(fields)
		noError(t, err)
		header := wire.AppendContentHeaderPayload(nil, 0, properties...)
		binary.BigEndian.PutUint64(header[4:], uint64(len(body)))
		noError(t, broker.Publish(t.Context(), "orders", demoserver.Message{RoutingKey: "orders", Header: header, Body: body}))
	}

	w.broker = []string{"--amqp", broker.URL(), "--queue", "orders"}
	w.file = filepath.Join(t.TempDir(), "orders.jsonl")
	asked(t, "", slices.Concat([]string{"export", "--out", w.file}, w.broker)...)

	site, end := startPicking(t, "replay", w.file)
	t.Cleanup(end)
	awaitRead(t, site, messages)
	w.site = site
	return w
}

func (w *pathWorld) stderr(args ...string) string {
	w.t.Helper()
	code, _, errs := runCLI(w.t, "", args...)
	if code != exitOK {
		w.t.Fatalf("%q: exit code %d: %s", args, code, errs)
	}
	return errs
}

func (w *pathWorld) api(route string, parameters ...string) string {
	w.t.Helper()
	return getJSON[struct{ Hint string }](w.t, w.address(route, parameters)).Hint
}

func (w *pathWorld) page(parameters ...string) string {
	w.t.Helper()
	page := get(w.t, w.address("/", append(parameters, "view", "list")), http.StatusOK)
	return html.UnescapeString(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(string(page), ""))
}

func (w *pathWorld) address(route string, parameters []string) string {
	values := url.Values{}
	for pair := range slices.Chunk(parameters, 2) {
		values.Set(pair[0], pair[1])
	}
	return w.site + route + "?" + values.Encode()
}

// expect checks that said names the path as absent, with its offer, or that it calls nothing absent.
func (w *pathWorld) expect(c pathCase, where, said string, named bool) {
	w.t.Helper()
	absence := regexp.MustCompile(`(?i)no (stored )?message has (a header )?` + regexp.QuoteMeta(c.path))

	switch {
	case (c.exists || !named) && (absence.MatchString(said) || strings.Contains(said, "could be checked")):
		w.t.Errorf("%s, %s: want no hint, got %.600s", c.path, where, said)
	case c.exists || !named:
	case !absence.MatchString(said) || !strings.Contains(said, c.meant):
		w.t.Errorf("%s, %s: want it named, with the offer %q, got %.600s", c.path, where, c.meant, said)
	}
}

// commands returns the standard error of query for each kind of source. None of them is a terminal.
func (w *pathWorld) commands(args ...string) map[string]string {
	return map[string]string{
		"a file":   w.stderr(slices.Concat([]string{"query", w.file}, args)...),
		"a queue":  w.stderr(slices.Concat([]string{"query"}, w.broker, args)...),
		"--server": w.stderr(slices.Concat([]string{"query", "--server", w.site}, args)...),
	}
}

func (w *pathWorld) tryInFilter(c pathCase) {
	none := c.path + " = 4711"
	if c.isTime {
		none = c.path + " < NOW() - 30d"
	}
	some := none + " OR n < 3"
	besideMatches := c.meant != "" || c.isTime

	for filter, attended := range map[string]bool{none: true, some: besideMatches} {
		w.expect(c, filter+" on the page", w.page("q", filter), attended)
		for _, route := range []string{"/api/count", "/api/messages", "/api/failures"} {
			w.expect(c, filter+" at "+route, w.api(route, "q", filter), attended)
		}

		unattended := besideMatches || (c.isHeader && filter == none)
		for source, said := range w.commands("-q", filter, "--count") {
			w.expect(c, filter+" in a script, for "+source, said, unattended)
		}
		out := filepath.Join(w.t.TempDir(), "out.jsonl")
		w.expect(c, filter+" in an export", w.stderr("export", w.file, "-q", filter, "--out", out), unattended)

		_, plan, errs := runCLI(w.t, "", slices.Concat([]string{"delete", "--dry-run", "--journal", w.t.TempDir(), "-q", filter}, w.broker)...)
		w.expect(c, filter+" in a plan", plan+errs, true)
	}

	_, screen := onTerminal(w.t, "", "query", w.file, "-q", none, "--count")
	w.expect(c, "on a terminal", screen, true)
}

func (w *pathWorld) tryInFlags(c pathCase) {
	offered := c.meant != ""
	for _, flags := range [][]string{{"--top", c.path}, {"--cols", c.path}, {"--sort", c.path + ":desc"}, {"--failures", "--by", c.path}} {
		for source, said := range w.commands(flags...) {
			w.expect(c, fmt.Sprint(flags, " for ", source), said, offered)
		}
	}
	out := filepath.Join(w.t.TempDir(), "out.csv")
	w.expect(c, "export --cols", w.stderr("export", w.file, "--cols", c.path, "--out", out), offered)

	w.expect(c, "the page's cols", w.page("cols", c.path), offered)
	w.expect(c, "the page's sort", w.page("sort", c.path), offered)
	w.expect(c, "the API's by", w.api("/api/failures", "by", c.path), offered)

	// Without the path, these answers are empty.
	w.expect(c, "the API's of", w.api("/api/values", "of", c.path), true)
	_, screen := onTerminal(w.t, "", "query", "--server", w.site, "--top", c.path)
	w.expect(c, "--top on a terminal", screen, true)
}

func TestEveryFrontEndNamesAnAbsentPath(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()

	for seed := range testtier.Pick[uint64](1, 3) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			w := newPathWorld(t, seed)
			for _, c := range w.cases {
				w.tryInFilter(c)
				w.tryInFlags(c)
			}
		})
	}
}

func TestEveryHeadingLeadsToItsPath(t *testing.T) {
	t.Parallel()
	broker := ordersBroker(t, 0)
	table := encode.Table(func(e *encode.Encoder) {
		e.Str("region", "eu")
		e.Str("MT-Reason", "fault")
		e.Str("MT-Fault-ExceptionType", "System.TimeoutException")
		e.Str("MT-Fault-Message", "Timed out")
	})
	header := wire.AppendContentHeaderPayload(nil, 0, wire.Property{Name: "headers", Raw: table})
	noError(t, broker.Publish(t.Context(), "orders", demoserver.Message{Header: header}))
	source := []string{"query", "--amqp", broker.URL(), "--queue", "orders"}

	paths := map[string]string{"reason": "$failure.reason", "type": "$failure.type", "cause": "$failure.cause", "body_bytes": "$size"}
	headings, _, _ := strings.Cut(asked(t, "", append(source, "--format", "csv")...), "\n")
	for heading := range strings.SplitSeq(strings.TrimSpace(headings), ",") {
		paths[heading] = cmp.Or(paths[heading], "$"+heading)
	}

	for heading, path := range paths {
		_, _, errs := runCLI(t, "", append(source, "--top", heading)...)
		wantSaid(t, errs, "a header "+heading+", but there is "+path+".")
	}
}

func TestAHintNamesItsSampleIfReadingStopsEarly(t *testing.T) {
	t.Parallel()
	onlyRead := regexp.MustCompile(`Only \d+ messages? w(as|ere) read, and none has`)

	for _, args := range [][]string{
		{"query", "--cols", "routing_key", "--limit", "1"},
		{"query", "-q", "$sent < NOW()", "--count", "--window", "10"},
		{"delete", "--dry-run", "--journal", t.TempDir(), "-q", "$type IS NULL", "--limit", "1"},
	} {
		_, out, errs := runCLI(t, "", append(args, "--amqp", ordersBroker(t, 100).URL(), "--queue", "orders")...)
		if said := out + errs; !onlyRead.MatchString(said) || strings.Contains(said, "no message") {
			t.Errorf("%q: want the number of messages that were read, got %s", args, said)
		}
	}
}

func TestAQueueWithoutMessagesLacksNoPath(t *testing.T) {
	t.Parallel()
	broker := []string{"--amqp", ordersBroker(t, 0).URL(), "--queue", "orders"}

	for _, args := range [][]string{
		{"query", "--top", "routing_key"},
		{"query", "-q", "$sent < NOW() - 30d", "--sort", "priority"},
		{"delete", "--dry-run", "--journal", t.TempDir(), "-q", "$sent < NOW() - 30d AND $type = x"},
	} {
		if code, out, errs := runCLI(t, "", append(args, broker...)...); code != exitOK || strings.Contains(out+errs, "message has") {
			t.Errorf("%q: exit code %d, want no hint in %s%s", args, code, out, errs)
		}
	}
}

func TestColumnsThatTheExplorerWouldRefuseStillWorkWithServer(t *testing.T) {
	t.Parallel()
	site, end := startPicking(t, "--amqp", ordersBroker(t, 3).URL(), "--queue", "orders")
	defer end()
	awaitRead(t, site, 3)

	columns := []string{"routing_key", "routing_key"}
	for i := range 40 {
		columns = append(columns, fmt.Sprint("c", i, strings.Repeat("x", i%2*200)))
	}
	code, out, errs := runCLI(t, "", "query", "--server", site, "--format", "csv", "--cols", strings.Join(columns, ","))
	if code != exitOK || strings.Count(out, "\n") != 4 || !strings.Contains(errs, "there is $routing_key") {
		t.Errorf("exit code %d, want 3 rows and a hint, got %s%s", code, out, errs)
	}
}
