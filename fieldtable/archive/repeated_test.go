package archive

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// storeInChunks stores a message whose body arrives a few bytes at a time. lost is Writer.LosesWhole.
func storeInChunks(t *testing.T, a *Archive, properties map[string]any, body string) (m Message, lost bool) {
	t.Helper()
	size := uint64(len(body))
	w := a.Writer()
	w.Begin(&wire.Delivery{Header: wire.AppendContentHeaderPayload(nil, size, encode.Properties(properties)...), BodySize: size}, time.Unix(1, 0))
	for chunk := range slices.Chunk([]byte(body), 7) {
		w.Body(chunk)
	}

	lost = w.LosesWhole()
	seq := w.Commit()
	m, err := a.Snapshot().Get(seq)
	if err != nil {
		t.Fatal(err)
	}
	return m, lost
}

func TestRedactionOfBodies(t *testing.T) {
	massTransit := map[string]any{"content_type": "application/vnd.masstransit+json"}
	easyNetQ := map[string]any{"type": "EasyNetQ.SystemMessages.Error, EasyNetQ"}
	const whole = "(redacted whole)"

	for _, c := range []struct {
		properties map[string]any
		body, want string
	}{
		{nil, `{"headers":{"token":"abc"},"n":1}`, `{"headers":{"token":"***"},"n":1}`},
		{nil, `{"token":"abc","messageId":"7"}`, `{"token":"abc","messageId":"7"}`},
		{nil, "\x1f\x8b no wrapper", "\x1f\x8b no wrapper"},
		{nil, `{"broken`, `{"broken`},
		{massTransit, `{"messageId":"7","message":{"messageId":"8"}}`, `{"messageId":"*","message":{"messageId":"8"}}`},
		{massTransit, `{"headers":{}}`, `{"headers":{}}`},
		{massTransit, "\x1f\x8b compressed", whole},
		{map[string]any{"content_type": "application/vnd.masstransit+xml"}, "<envelope/>", whole},
		{easyNetQ, `{"Exception":"a " b","BasicProperties":{"Headers":{"token":"abc"}}}`, whole},
	} {
		m, lost := storeInChunks(t, redacting(t, "token,$message_id,$type,$content_type", nil), c.properties, c.body)
		got := string(m.Body())
		if m.BodyRedacted() && got == "" {
			got = whole
		}
		edited := c.want != whole && c.want != c.body
		if got != c.want || lost != (c.want == whole) || m.BodyValuesRedacted() != edited || m.BodySize() != uint64(len(c.body)) {
			t.Errorf("%q: got %q, lost %t, edited %t; want %q", c.body, got, lost, m.BodyValuesRedacted(), c.want)
		}
	}
}

func TestRedactionOfABodyBeyondTheLimit(t *testing.T) {
	r, err := ParseRedaction("token,$user_id")
	if err != nil {
		t.Fatal(err)
	}
	a := New(Config{Redact: r, BodyLimit: 32, WholeBodyLimit: 1 << 20})
	padding := strings.Repeat("x", 100_000)
	m, _ := storeInChunks(t, a, nil, `{"userId":"ann","body":"`+padding+`","headers":{"token":"abc"}}`)

	got := bytes.NewBuffer(slices.Clone(m.Body()))
	if err := a.Rest(m.Seq(), 32, got); err != nil {
		t.Fatal(err)
	}
	if want := `{"userId":"***","body":"` + padding + `","headers":{"token":"***"}}`; got.String() != want {
		t.Errorf("got %s", strings.Replace(got.String(), padding, "…", 1))
	}
}

func TestRedactionOfRepeatsInHeaders(t *testing.T) {
	keys := func(e *encode.Encoder, name string) {
		e.Array(name, func(e *encode.Encoder) {
			e.Str("", "kept")
			e.Str("", secret)
		})
	}
	traced := func(e *encode.Encoder, userID string) {
		e.Str("exchange_name", "kept")
		e.Str("user", userID)
		e.Nested("properties", func(e *encode.Encoder) { e.Str("user_id", userID) })
	}
	retryInfo := func(text string) func(*encode.Encoder) {
		return func(e *encode.Encoder) { e.Str("retry_info", `{"num_attempts":2,"error":"kept",`+text) }
	}

	for name, c := range map[string]struct {
		list  string
		write func(*encode.Encoder)
	}{
		"CC in x-death": {"cc", func(e *encode.Encoder) {
			e.Array("x-death", func(e *encode.Encoder) { e.Nested("", func(e *encode.Encoder) { keys(e, "routing-keys") }) })
		}},
		"CC in a trace":       {"CC", func(e *encode.Encoder) { traced(e, "ann"); keys(e, "routing_keys") }},
		"property of a trace": {"$user_id", func(e *encode.Encoder) { traced(e, secret) }},
		"Sneakers' header":    {"token", retryInfo(`"properties":{"headers":{"token":"` + secret + `"}}}`)},
		"Sneakers' property":  {"$user_id", retryInfo(`"properties":{"user_id":"` + secret + `"}}`)},
		"JSON named headers":  {"token", func(e *encode.Encoder) { e.Str("headers", `{"a":"kept","token":"`+secret+`"}`) }},
	} {
		header := headerOf(table(c.write), 0)
		m := stored(t, redacting(t, c.list, nil), header)
		if got := m.Header().Payload(); bytes.Contains(got, []byte(secret)) || !bytes.Contains(got, []byte("kept")) || !m.Redacted() {
			t.Errorf("%s: got %q", name, got)
		}
		if got := stored(t, redacting(t, "other,$app_id", nil), header); got.Redacted() {
			t.Errorf("%s: other patterns make it %q", name, got.Header().Payload())
		}
		if got := redacting(t, c.list, nil).Redactor().KeepingRepeats(header); !bytes.Equal(got, header) {
			t.Errorf("%s: an older history has it as it came, not as %q", name, got)
		}
	}
}

func TestRedactionOfSneakersRecord(t *testing.T) {
	for text, wantLost := range map[string]bool{
		`{"num_attempts":2,"properties":{"headers":{"token":"abc"}}}`: false,
		`{:num_attempts=>2, :headers=>{"token"=>"abc"}}`:              true,
		`3 attempts`: false,
	} {
		a := redacting(t, "token", nil)
		header := headerOf(table(func(e *encode.Encoder) { e.Str("retry_info", text) }), 0)
		m := stored(t, a, header)
		encoded, _ := m.HeaderTable()
		v, _ := fieldtable.View(encoded, fieldtable.Lenient()).Get("retry_info")

		lost := a.Redactor().LosesWhole(&wire.Delivery{Header: header}, nil)
		if lost != wantLost || m.ValueRemoved(&v) != wantLost || bytes.Contains(v.Raw(), []byte("abc")) {
			t.Errorf("%s: got %s, lost %t, removed %t", text, v.Raw(), lost, m.ValueRemoved(&v))
		}
	}
}
