package query

import (
	"encoding/binary"
	"fmt"
	"math/rand"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/tinylib/msgp/msgp"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/testtier"
)

func indexedMessage(r *rand.Rand, i int) (m testMessage, body []byte) {
	m, id := columnMessage(r, i), idOf(i)
	body = fmt.Appendf(nil, pick(r, `{"id":"%s"}`, `{"id":"\n%s","n":[1]}`, `{"id":"%s",`, `plain %s`, `"%s"`, `{"x":"%s"}`,
		`{"m":"{\"id\":\"\\n%s\"}"}`), id)
	if i%5 == 0 {
		body = []byte(inBase64(string(body)))
	} else if i%7 == 0 { // MessagePack, in which no digits stand
		body = binary.BigEndian.AppendUint32([]byte{0x91, 0xce}, uint32(7000000+i)) // #nosec G115 -- not negative
	} else if i%11 == 0 {
		body = msgp.AppendString([]byte("\x81\xa2id"), id)
	}
	m.bodySize = uint64(len(body) + pick(r, 0, 0, 0, r.Intn(5000))) // #nosec G115 -- not negative
	if r.Intn(2) == 0 {
		return m, body
	}
	m.table = encode.Table(func(e *encode.Encoder) {
		if r.Intn(3) == 0 {
			e.Str("x-exception-message", pick(r, "timeout after ", "declined: ")+id)
			e.Str("x-exception-stacktrace", "java.io.IOException: broken\n\tat a.B")
		}
		if r.Intn(3) == 0 {
			e.Array("x-death", func(e *encode.Encoder) {
				e.Nested("", func(e *encode.Encoder) {
					e.Str("reason", pick(r, "expired", "rejected"))
					e.Str("queue", "orders")
					e.Timestamp("time", testTime.Unix()+int64(r.Intn(900)))
				})
			})
		}
		e.Nested("t", func(e *encode.Encoder) { e.Str("id", pick(r, id, "none")); e.Void("last") })
		name, number := pick(r, "id", "id", "dotted.id", "b"), 7000000+i
		pick(r,
			func() { e.Str(name, id) }, func() { e.Str(name, id) }, func() { e.Str(name, "prefix"+id+"suffix") },
			func() { e.Bytes(name, []byte(id)) }, func() { e.Int64(name, int64(number)) }, func() { e.Float64(name, float64(number)) },
			func() { e.Str(name, fmt.Sprint("0", number)) }, func() { e.Timestamp(name, int64(number)) },
		)()
	})
	if r.Intn(12) == 0 {
		m.table[4+r.Intn(len(m.table)-4)] = '?'
	}
	return m, body
}

func indexedFilter(r *rand.Rand, depth, messages int) string {
	if depth > 0 && r.Intn(3) == 0 {
		left, right := indexedFilter(r, depth-1, messages), indexedFilter(r, depth-1, messages)
		return pick(r, "NOT ("+left+")", "("+left+" AND "+right+")", "("+left+" OR "+right+")")
	}
	i := r.Intn(messages + 50)
	id := idOf(i)
	part := id[pick(r, 0, r.Intn(len(id)/2)) : len(id)-pick(r, 0, r.Intn(len(id)/2))]
	name := pick(r, "id", "id", "dotted.id", "t.id", `"t".id`, "b", "$message_id", "JMSMessageID", "$body.id", "$body", "$failure.message")
	at := testTime.Add(time.Duration(r.Intn(1000)) * time.Second).Format(time.RFC3339)
	return pick(r,
		"", Anywhere(id), Anywhere(part), Anywhere(fmt.Sprintf("%x", id)), Anywhere("exception"), columnFilter(r, 0, messages),
		InBodyAnyCase(strings.ToUpper(id)), InBodyAnyCase(part),
		searchFor(id), searchFor("null"), searchFor(part), searchFor(`"id": "\n`+part), searchFor("{id: "+id+", last: void}"), searchFor(`broken\n\tat a.B`),
		name+" = '"+id+"'", name+` = "`+id+`"`, fmt.Sprint(name, " = ", 7000000+i), name+" IN ('"+id+"', table, 7000003)",
		name+" LIKE '%"+part+"%'", name+` LIKE "`+id[:len(id)-2]+`%"`, name+" LIKE '%"+id[2:]+"'", "x-exception-message LIKE '%timeout%'",
		fmt.Sprint("$size ", pick(r, ">", "<="), " ", pick(r, 20, 60, r.Intn(6000))), "$time "+pick(r, ">=", "<")+" "+at,
	)
}

// The index and the summaries answer as reading does, also when parts of them are lost.
func TestIndexAnswersAsReadingDoes(t *testing.T) {
	redact, err := archive.ParseRedaction("b,last,$user_id")
	if err != nil {
		t.Fatal(err)
	}
	for i, cfg := range []archive.Config{
		{Shelf: newIndexedDrawer(nil)},
		{Shelf: newIndexedDrawer(nil), Redact: redact, MaxShapes: 40},
		{Shelf: newIndexedDrawer(func(first uint64, name string) bool { return (first+uint64(len(name)))%3 == 0 }), Dialect: fieldtable.QpidJava()},
	} {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			t.Parallel()
			r := rand.New(rand.NewSource(int64(i))) // #nosec G404 -- seeded on purpose
			cfg.MaxBytes, cfg.SegmentBytes = 640<<10, 64<<10
			a := archive.New(cfg)
			const messages = 2500
			for n := range messages {
				m, body := indexedMessage(r, n)
				appendWithBody(a.Writer(), &m, body)
				if n < messages/4 && n%7 == 0 {
					a.MarkNoTime(a.Snapshot().Last())
				}
				cfg.Shelf.(*indexedDrawer).fill(a)
			}
			a.MarkLeft(func(seq uint64) bool { return seq%3 == 0 })
			for _, filter := range []string{
				"", WithoutTime, WithTime, "NOT $no_time = true AND a IS NULL", "$no_time IS NULL OR $size > 20",
				"$left = true", "$left = false AND $failure.reason = expired",
			} {
				for _, omits := range []bool{false, true} {
					req := PageRequest{Budget: time.Hour, ArchiveDialect: cfg.Dialect, OmitNoTime: omits}
					sameFailures(t, a.Snapshot(), compile(t, filter), req, Axis{testTime, time.Minute, 10})
					sameInspections(t, Part{compile(t, filter), a.Snapshot(), req})
				}
			}
			for range testtier.Pick(15, 120) {
				filter := indexedFilter(r, 2, messages)
				q, err := Compile(filter)
				if err != nil { // the empty filter inside another one
					continue
				}
				req := PageRequest{Limit: pick(r, 5000, 7), Budget: time.Hour, ArchiveDialect: cfg.Dialect, IncludeDamaged: r.Intn(5) == 0}
				if r.Intn(6) == 0 {
					req.From = testTime.Add(time.Duration(r.Intn(500)) * time.Second)
				}
				sameAnswers(t, a.Snapshot(), q, operand(t, pick(r, "$size", "$time", "$failure.template")), req)
				sameFailures(t, a.Snapshot(), q, req, Axis{testTime, pick(r, time.Minute, 1500*time.Millisecond), 10})
			}
		})
	}
}

// The limits lie at the start of a second and within one, and among the messages of every segment.
func TestIndexAnswersATimeRangeAsReadingDoes(t *testing.T) {
	r := rand.New(rand.NewSource(1)) // #nosec G404 -- seeded on purpose
	d := newIndexedDrawer(nil)
	a := archive.New(archive.Config{MaxBytes: 1 << 20, SegmentBytes: 64 << 10, Shelf: d})
	for i := range 20_000 {
		m := testMessage{received: testTime.Add(time.Duration(i) * 45 * time.Millisecond)}
		if i%2 == 0 {
			m.table = encode.Table(func(e *encode.Encoder) {
				e.Array("x-death", func(e *encode.Encoder) {
					e.Nested("", func(e *encode.Encoder) {
						e.Str("reason", "rejected")
						e.Str("queue", "orders")
						e.Timestamp("time", testTime.Unix()+int64(r.Intn(900)))
					})
				})
			})
		}
		appendWithBody(a.Writer(), &m, nil)
		d.fill(a)
	}

	for _, clock := range []string{"$time", "NOT $time", "$size = 0 AND $received"} {
		for _, operator := range []string{"<", "<=", ">", ">="} {
			for _, after := range []time.Duration{450 * time.Second, 450*time.Second + 90*time.Millisecond} {
				q := compile(t, clock+" "+operator+" "+Text(testTime.Add(after).Format(time.RFC3339Nano)))
				want, _ := q.Count(t.Context(), a.Snapshot(), PageRequest{plain: true})
				got, err := q.Count(t.Context(), a.Snapshot(), PageRequest{})
				if err != nil || got.Matched != want.Matched || got.Scanned > want.Scanned/5 {
					t.Errorf("%s: got %d by reading %d messages, want %d and far fewer than %d: %v",
						q, got.Matched, got.Scanned, want.Matched, want.Scanned, err)
				}
			}
		}
	}
}

func sameFailures(t *testing.T, s archive.Snapshot, q *Filter, r PageRequest, axis Axis) {
	t.Helper()
	describe := func(l Timeline) string { return fmt.Sprint(l.Count, l.First.UnixNano(), l.Last.UnixNano(), l.Bars) }
	answer := func(r PageRequest) map[any]string {
		all, _, _, errTimeline := Parts{{q, s, r}}.Timeline(t.Context(), nil, axis)
		causes, errCauses := Parts{{q, s, r}}.Causes(t.Context(), nil, axis, 0)
		r.Limit = 100 // more than the index has of a segment
		sorted, _, errSorted := q.Sorted(t.Context(), s, r, Order{{operand(t, "$size"), true}, {operand(t, "$routing_key"), false}}, nil, 0)
		got := map[any]string{"all": fmt.Sprint(describe(all), causes.Matched, causes.Failed, causes.Other,
			seqs(sorted.Messages), sorted.Matched, errTimeline, errCauses, errSorted)}
		for cause, g := range causes.Groups {
			got[cause] = fmt.Sprint(describe(g.Timeline), g.Example, g.Publishers, g.Text)
		}

		got["no time"] = fmt.Sprint(all.NoTime)

		// Columns and summaries answer only on an axis in whole seconds.
		inSeconds := Axis{axis.Start.Truncate(time.Second), axis.Width.Truncate(time.Second), axis.Bars}
		rounded, _, _, errRounded := Parts{{q, s, r}}.Timeline(t.Context(), nil, inSeconds)
		received, _, _, errReceived := Parts{{q, s, r}}.Timeline(t.Context(), operand(t, "$received"), Axis{})
		got["in seconds"] = fmt.Sprint(describe(rounded), rounded.NoTime.Count, describe(received), errRounded, errReceived)

		limiting := r
		limiting.Limits = &Limits{[]*Operand{operand(t, "$failure.type")}}
		limited, errLimited := q.Count(t.Context(), s, limiting)
		again, _ := q.Count(t.Context(), s, limiting)
		kinds, errKinds := Parts{{q, s, r}}.Kinds(t.Context(), nil, operand(t, "$time"), Axis{testTime, time.Minute, 10})
		got["counts"] = fmt.Sprint(limited.Limited, again.Limited, limited.Matched, limited.Damaged, errLimited, kinds.Matched, errKinds)
		for _, k := range kinds.Kinds {
			got[fmt.Sprint(k.Values, k.Layout(), k.Shape == nil)] = fmt.Sprint(k.Count, k.Damaged, k.First.Unix(), k.Last.Unix(), k.Newest, k.Bars)
		}
		return got
	}
	got := answer(r)
	r.plain = true
	if want := answer(r); !reflect.DeepEqual(got, want) {
		t.Fatalf("%s: %v, want %v", q, got, want)
	}
}

func TestIndexSparesTheSegments(t *testing.T) {
	d := newIndexedDrawer(nil)
	a := archive.New(archive.Config{MaxBytes: 2 << 20, SegmentBytes: 64 << 10, Shelf: d})
	for i := range 20_000 {
		body := fmt.Appendf(nil, `{"order":"%s"}`, idOf(i+100_000))
		appendWithBody(a.Writer(), &testMessage{received: testTime, bodySize: uint64(len(body)), table: encode.Table(func(e *encode.Encoder) {
			e.Nested("deep", func(e *encode.Encoder) { e.Str("id", idOf(i)) })
		})}, body)
		d.fill(a)
	}
	for filter, wholeWords := range map[string]bool{
		Anywhere(idOf(400)): false, Anywhere(idOf(401)[3:]): false, Anywhere(idOf(402)): true, `"deep".id = ` + idOf(403): false,
		`"deep".id LIKE '` + idOf(404)[:9] + "%'": false, "$body.order = '" + idOf(100_500) + "'": false,
	} {
		q := compile(t, filter)
		segments := d.fetched.Load()
		parts := d.parts.Load()
		p, err := q.Page(t.Context(), a.Snapshot(), PageRequest{Budget: time.Hour, WholeWords: q.WholeWordsFirst()})
		segments, parts = d.fetched.Load()-segments, d.parts.Load()-parts
		if err != nil || p.Matched != 1 || q.WholeWordsFirst() != wholeWords || segments > 0 || parts > 20 {
			t.Errorf("%s: %d found in %d segments and %d parts, %v", filter, p.Matched, segments, parts, err)
		}
	}
}

// A few messages that are damaged or have no time must not make a question read the others.
func TestEverydayQuestionsFetchNoSegment(t *testing.T) {
	d := newIndexedDrawer(nil)
	a := archive.New(archive.Config{MaxBytes: 2 << 20, SegmentBytes: 64 << 10, Shelf: d})
	for i := range 40_000 {
		table := encode.Table(func(e *encode.Encoder) { e.Str("tenant", []string{"acme", "globex"}[i%2]) })
		if i%500 == 0 {
			table[len("1234\x06tenant")] = '?' // no type
		}
		appendWithBody(a.Writer(), &testMessage{received: testTime, bodySize: 2, table: table}, []byte("{}"))
		if i < 10 {
			a.MarkNoTime(a.Snapshot().Last())
		}
		d.fill(a)
	}
	of := func(filter string) Parts { return Parts{{compile(t, filter), a.Snapshot(), PageRequest{}}} }
	limited := func(filter string, values ...*Operand) (uint64, error) {
		n, err := compile(t, filter).Count(t.Context(), a.Snapshot(), PageRequest{Limits: &Limits{values}})
		return n.Limited, err
	}

	for name, c := range map[string]struct {
		ask  func() (uint64, error)
		want uint64
	}{
		"limits of a header":  {func() (uint64, error) { return limited("tenant = acme", operand(t, "tenant")) }, 0},
		"limits of a failure": {func() (uint64, error) { return limited("$failure.reason = rejected") }, 0},
		"messages without a time": {func() (uint64, error) {
			n, err := compile(t, WithoutTime).Count(t.Context(), a.Snapshot(), PageRequest{})
			return n.Matched, err
		}, 10},
		"kinds by $time": {func() (uint64, error) {
			kinds, err := of("").Kinds(t.Context(), nil, operand(t, "$time"), Axis{testTime, time.Minute, 10})
			return kinds.Matched, err
		}, 40_000},
	} {
		before := d.fetched.Load() + d.parts.Load()
		got, err := c.ask()
		if fetched := d.fetched.Load() + d.parts.Load() - before; err != nil || got != c.want || fetched > 0 {
			t.Errorf("%s: got %d, %v after %d fetches, want %d after none", name, got, err, fetched, c.want)
		}
	}

	before := d.fetched.Load() + d.parts.Load()
	if _, err := limited("$body.a = 1"); err != nil || d.fetched.Load()+d.parts.Load() == before {
		t.Errorf("a question about bodies fetches nothing (%v), so the counts above prove nothing", err)
	}
}

func TestIndexDoesNotAllocatePerField(t *testing.T) {
	const fields = 20_000
	a := archive.New(archive.Config{MaxBytes: 64 << 20})
	appendMessage(a.Writer(), &testMessage{table: encode.Table(func(e *encode.Encoder) {
		for range fields {
			e.Int32("n", 1)
		}
	})})
	s, n := a.Snapshot(), 0.0
	for g := range s.SegmentsBackward(0) {
		n += testing.AllocsPerRun(3, func() { BuildIndex(s, g, nil, false) })
	}
	if n == 0 || n > fields/10 {
		t.Errorf("%.0f allocations for %d fields", n, fields)
	}
}
