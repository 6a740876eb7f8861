package sources

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// letter is a made-up message. It has failed in its queue unless it is healthy.
type letter struct {
	at                          time.Time
	queue, publisher, exception string
	id, contentType, raw        string // raw replaces body
	exchange                    string // "shop" by default
	healthy, gzipped            bool
	sent                        bool // it has its time in a header
	republished                 bool // as by Spring, which records the route and no queue
	headers, body               map[string]any
}

// estate makes the letters of a span of time, with a daily rhythm and with decoys: clocks, ids, a mix of regions
// that follows the day, and clients that retry.
type estate struct {
	*rand.Rand
	span    time.Duration
	letters []letter
}

func newEstate(seed uint64, span time.Duration) *estate {
	return &estate{Rand: rand.New(rand.NewPCG(seed, 46)), span: span} // #nosec G404 -- test data
}

// at returns the time after this part of the span.
func (e *estate) at(part float64) time.Time {
	return noon.Add(time.Duration(part * float64(e.span))).Truncate(time.Second)
}

func (e *estate) pick(values ...string) string {
	return values[int(float64(len(values))*math.Pow(e.Float64(), 1.5))]
}

// add adds n letters between two parts of the span.
func (e *estate) add(queue string, n int, from, to float64, change ...func(*letter)) {
	for end := len(e.letters) + n; len(e.letters) < end; {
		at := e.at(from + (to-from)*e.Float64())
		phase := 2 * math.Pi * float64(at.Unix()%86400) / 86400
		if e.span > time.Hour && 1.6*e.Float64() > 1-0.6*math.Cos(phase) {
			continue
		}
		region := "eu"
		if e.Float64() < 0.5+0.4*math.Sin(phase) {
			region = "us"
		}
		l := letter{at: at, queue: queue, publisher: "shop", headers: map[string]any{
			"tenant": e.pick("acme", "initech", "hooli", "globex", "stark", "wayne"), "retries": e.Int32N(3), "region": region,
			"ctx":     map[string]any{"plan": e.pick("free", "team", "business", "trial"), "id": fmt.Sprintf("%x", e.Uint64())},
			"counter": at.Unix()/7 - e.Int64N(5), "shift": fmt.Sprint("s", at.Sub(noon)/(e.span/6)), "sent": at.UnixMilli(),
		}, body: map[string]any{
			"total": e.IntN(10_000), "day": at.Format(time.DateOnly),
			"items": []any{map[string]any{"unit": e.pick("piece", "box", "kg", "pallet", "litre")}},
		}}
		for _, c := range change {
			c(&l)
		}
		e.letters = append(e.letters, l)
		for i := 0; e.IntN(25) == 0 || (i > 0 && i < 4); i++ {
			l.at = l.at.Add(e.span / 4000)
			e.letters = append(e.letters, l)
		}
	}
}

// each changes the letters from a part of the span on.
func (e *estate) each(from float64, change func(*letter)) {
	for i := range e.letters {
		if !e.letters[i].at.Before(e.at(from)) {
			change(&e.letters[i])
		}
	}
}

func header(name string, value any) func(*letter) {
	return func(l *letter) {
		l.headers = maps.Clone(l.headers)
		l.headers[name] = value
		if value == nil {
			delete(l.headers, name)
		}
	}
}

func thrown(exception string) func(*letter) { return func(l *letter) { l.exception = exception } }

func encodeFields(e *encode.Encoder, fields map[string]any) {
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		switch v := fields[name].(type) {
		case string:
			e.Str(name, v)
		case int32:
			e.Int32(name, v)
		case int64:
			e.Int64(name, v)
		case func(*encode.Encoder, string):
			v(e, name)
		case map[string]any:
			e.Nested(name, func(e *encode.Encoder) { encodeFields(e, v) })
		}
	}
}

func (l *letter) store(t *testing.T, w *archive.Writer) {
	body, err := json.Marshal(l.body)
	if err != nil {
		t.Fatal(err)
	}
	if l.raw != "" {
		body = []byte(l.raw)
	}
	if l.gzipped {
		var packed bytes.Buffer
		z, _ := gzip.NewWriterLevel(&packed, gzip.HuffmanOnly)
		_, _ = z.Write(body)
		_ = z.Close()
		body = packed.Bytes()
	}
	exchange := cmp.Or(l.exchange, "shop")
	table := encode.Table(func(e *encode.Encoder) {
		encodeFields(e, l.headers)
		if l.sent {
			e.Int64("timestamp_in_ms", l.at.UnixMilli())
		}
		if l.exception != "" {
			e.Str("x-exception-message", l.exception)
		}
		if l.republished {
			e.Str("x-original-exchange", exchange)
			e.Str("x-original-routingKey", l.queue)
		} else if !l.healthy {
			e.Array("x-death", func(e *encode.Encoder) {
				e.Nested("", func(e *encode.Encoder) {
					encodeFields(e, map[string]any{"reason": "rejected", "queue": l.queue, "exchange": exchange, "count": int64(1)})
					e.Array("routing-keys", func(e *encode.Encoder) { e.Str("", l.queue) })
					e.Timestamp("time", l.at.Unix())
				})
			})
		}
	})
	size := uint64(len(body))
	payload := wire.AppendContentHeaderPayload(nil, size,
		wire.Property{Name: "content_type", Raw: []byte(l.contentType)}, wire.Property{Name: "headers", Raw: table},
		wire.Property{Name: "message_id", Raw: []byte(l.id)}, wire.Property{Name: "app_id", Raw: []byte(l.publisher)})
	w.Begin(&wire.Delivery{Exchange: []byte(exchange), RoutingKey: []byte(l.queue), Header: payload, BodySize: size}, l.at)
	w.Body(body)
	w.Commit()
}

// sourcesOf returns a source "dead" with the failed letters and one "copy" with the healthy ones.
func (e *estate) sourcesOf(t *testing.T, redact *archive.Redaction) *Set {
	slices.SortStableFunc(e.letters, func(a, b letter) int { return a.at.Compare(b.at) })
	dead, healthy := archive.New(archive.Config{Redact: redact}), archive.New(archive.Config{})
	writers := map[bool]*archive.Writer{false: dead.Writer(), true: healthy.Writer()}
	for i := range e.letters {
		e.letters[i].store(t, writers[e.letters[i].healthy])
	}
	set, err := NewPrivate([]Source{{Name: "dead", Archive: dead}, {Name: "copy", Archive: healthy}}, 0)
	if err != nil {
		t.Fatal(err)
	}
	return set
}

// explained returns the groups by their queue and exception. It checks that each count is what the filter selects.
func explained(t *testing.T, set *Set) map[string]FailureGroup {
	t.Helper()
	v, err := set.Of("dead")
	if err != nil {
		t.Fatal(err)
	}
	found, err := v.Failures(t.Context(), Query{}, time.Hour)
	if err == nil {
		err = v.Explain(t.Context(), Query{}, &found, time.Hour)
	}
	if err != nil || !found.Explained {
		t.Fatalf("explained: %t, %v", found.Explained, err)
	}
	groups := map[string]FailureGroup{}
	for _, g := range found.Groups {
		groups[g.Queue+g.Template] = g
		for _, e := range slices.Concat(g.Explanations, g.InCommon()) {
			n, _, err := v.Count(t.Context(), Query{Filter: filter(t, g.Filter()+" AND "+e.Filter)}, time.Hour)
			if err != nil || n.Matched != e.Count {
				t.Errorf("%s selects %d in %s, want %d: %v", e.Filter, n.Matched, g.Queue, e.Count, err)
			}
		}
	}
	return groups
}

// leadFilters returns the filters that are no repetitions, sorted.
func leadFilters(list []Explanation) (filters []string) {
	for _, e := range list {
		if !e.Repeats {
			filters = append(filters, e.Filter)
		}
	}
	slices.Sort(filters)
	return filters
}

// expect checks the start of a rise, which is negative for none, and the explanations.
func (e *estate) expect(t *testing.T, g FailureGroup, since float64, filters ...string) {
	t.Helper()
	if g.Count == 0 || since < 0 != g.Since.IsZero() || (since >= 0 && g.Since.Sub(e.at(since)).Abs() > e.span*3/100) {
		t.Errorf("%d in %s rise since %v, want %v", g.Count, g.Queue, g.Since, since)
	}
	if got := leadFilters(g.Explanations); !slices.Equal(got, filters) {
		t.Errorf("%s is explained by %q, want %q", g.Queue, got, filters)
	}
}
