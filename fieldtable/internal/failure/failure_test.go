package failure

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// message is a test case. headers are names and values in turn; deaths are newest first.
type message struct {
	headers             []string
	deaths              []death
	table               []byte // replaces both
	exchange, key, body string
	props               []wire.Property
	redact              string
	bodyLimit           int
}

type death struct {
	reason, queue string
	count         int64
}

const declined = "Shop.PaymentException|Card was declined"

// diedAt is 2026-12-01T09:00:00Z.
const diedAt = 1796115600

func (m message) encode(e *encode.Encoder) {
	for i := 0; i < len(m.headers); i += 2 {
		e.Str(m.headers[i], m.headers[i+1])
	}
	if m.deaths == nil {
		return
	}
	e.Array("x-death", func(e *encode.Encoder) {
		for _, d := range m.deaths {
			e.Nested("", func(e *encode.Encoder) {
				e.Int64("count", d.count)
				e.Str("reason", d.reason)
				e.Str("queue", d.queue)
				e.Timestamp("time", diedAt)
				e.Str("exchange", "shop")
				e.Array("routing-keys", func(e *encode.Encoder) { e.Str("", "placed") })
			})
		}
	})
}

func (m message) reader(t testing.TB) *Reader {
	t.Helper()
	cfg := archive.Config{MaxBytes: 1 << 20, BodyLimit: m.bodyLimit}
	if m.redact != "" {
		var err error
		if cfg.Redact, err = archive.ParseRedaction(m.redact); err != nil {
			t.Fatal(err)
		}
	}
	if m.table == nil {
		m.table = encode.Table(m.encode)
	}
	a, size := archive.New(cfg), uint64(len(m.body))
	w := a.Writer()
	w.Begin(&wire.Delivery{
		Exchange: []byte(m.exchange), RoutingKey: []byte(m.key), BodySize: size,
		Header: wire.AppendContentHeaderPayload(nil, size, append(m.props, wire.Property{Name: "headers", Raw: m.table})...),
	}, time.Now())
	w.Body([]byte(m.body))
	seq := w.Commit()
	stored, err := a.Snapshot().Get(seq)
	if err != nil {
		t.Fatal(err)
	}
	var r Reader
	r.Begin(&stored, fieldtable.Lenient())
	return &r
}

// expect compares the failure with convention|reason|queue|exchange|key|type|message|time|attempts.
func (m message) expect(t *testing.T, want string) {
	t.Helper()
	got := "none"
	if f, _ := m.reader(t).Failure(); f != nil {
		at := ""
		if !f.Time.IsZero() {
			at = f.Time.UTC().Format("15:04:05.999")
		}
		got = fmt.Sprintf("%s|%s|%s|%s|%s|%s|%s|%s|%d",
			f.Convention, f.Reason, f.Queue, f.Exchange, f.RoutingKey, f.Type, f.Message, at, f.Attempts)
	}
	if got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestRedactedValuesAreNotRead(t *testing.T) {
	message{
		headers: []string{"x-exception-message", "card 4111", "x-exception-stacktrace", "a.B: card 4111"},
		redact:  "x-exception-*",
	}.expect(t, "spring|exception|||||(redacted)||0")
	message{exchange: "ErrorExchange_a", body: `{"Exception":"A: card 4111"}`, redact: "$body"}.expect(t, "none")
}

func TestDamageMayHideAFailure(t *testing.T) {
	if f, damaged := (message{table: []byte("\x00\x00\x00\x03\x01k?")}).reader(t).Failure(); f != nil || !damaged {
		t.Errorf("%+v, damaged: %t", f, damaged)
	}
}

func TestPublisherAndSent(t *testing.T) {
	text := func(name, s string) wire.Property { return wire.Property{Name: name, Raw: []byte(s)} }
	celery := []string{"task", "shop.charge", "origin", "gen1@web"}
	for want, m := range map[string]message{
		"checkout": {headers: celery, props: []wire.Property{text("app_id", "checkout")}},
		"gen1@web": {headers: celery, props: []wire.Property{text("user_id", "ann")}},
		"ann":      {headers: []string{"origin", "Peru"}, props: []wire.Property{text("user_id", "ann")}},
		"Sales":    {headers: []string{"NServiceBus.OriginatingEndpoint", "Sales"}},
		"":         {},
	} {
		if got := m.reader(t).Publisher(); string(got) != want {
			t.Errorf("the publisher is %q, want %q", got, want)
		}
	}
	stamp := func(raw string) []wire.Property { return []wire.Property{{Name: "timestamp", Raw: []byte(raw)}} }
	for name, m := range map[string]message{
		"seconds":         {props: stamp("\x00\x00\x00\x00\x6b\x0e\x8c\x90")},
		"milliseconds":    {props: stamp("\x00\x00\x01\xa2\x30\xd5\x12\x80")},
		"timestamp_in_ms": {props: stamp("\x00\x00\x00\x00\x00\x00\x00\x00"), headers: []string{"timestamp_in_ms", "1796115600000"}},
	} {
		if got := m.reader(t).Sent(); got.Unix() != diedAt {
			t.Errorf("%s: sent at %s", name, got)
		}
	}
}

func TestTemplate(t *testing.T) {
	for message, want := range map[string]string{
		"order 4711 not found.":                               "order # not found.",
		"id 6f9619ff-8b86-d011-b42d-00c04fc964ff is gone\nat": "id # is gone",
		"no answer from 10.0.0.7:5432 after 2.5s":             "no answer from # after #",
		"Größe 'C-9a73' for acme.shop":                        "Größe '#' for acme.shop",
		strings.Repeat("x", 900):                              strings.Repeat("x", maxTemplate),
	} {
		if got := AppendTemplate(nil, []byte(message)); string(got) != want {
			t.Errorf("%q becomes %q, want %q", message, got, want)
		}
	}
}

// FuzzConventions puts any text where each convention parses one.
func FuzzConventions(f *testing.F) {
	f.Add("1 unhandled exceptions: a: B.Exception: c\n  File \"\nx")
	f.Add(`[{"exceptionClass":"\u00`)
	for _, stack := range printedStacks(f) {
		f.Add(stack)
	}
	f.Add(`{"error":{"message":"a","stack":["b"]},"original":{},"dlq":{"at":1}}`)
	for _, stacks := range printedDefects(f) {
		f.Add(stacks[0])
	}
	f.Fuzz(func(t *testing.T, text string) {
		cases := []message{{table: []byte(text)}, {key: "a.XQ", exchange: "ErrorExchange_a", body: text}}
		cases = append(cases, message{body: text}, message{headers: []string{"x-error", text}})
		for _, c := range conventions() {
			cases = append(cases, message{headers: []string{
				c.marker, text, "NServiceBus.TimeOfFailure", text, "x-exception-stacktrace", text,
				symfonyStamp + "ErrorDetailsStamp", text,
			}})
		}
		for _, m := range cases {
			r := m.reader(t)
			f, _ := r.Failure()
			if f == nil {
				continue
			}
			if len(f.Type) > maxName || len(AppendTemplate(nil, f.Message)) > maxName {
				t.Errorf("a filter cannot spell out %q and %q", f.Type, f.Message)
			}
			if c := r.Cause(); max(len(c.Type), len(c.Masked), len(c.Site)) > maxName {
				t.Errorf("the cause is too long: %s", c.describe())
			}
		}
	})
}
