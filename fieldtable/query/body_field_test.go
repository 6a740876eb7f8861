package query

import (
	"compress/flate"
	"compress/gzip"
	"compress/zlib"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

func TestBodyFields(t *testing.T) {
	expectVerdicts(t, bodyMessage(orderBody, 0), map[string]Verdict{
		`$body.order.id = 'A-4711'`: Yes, `$BODY.order.id: A-4711`: Yes, `$body.Order.id`: No,
		`$body.order.total = 12345678901234567890.1`: Yes, `$body.order.total = 12345678901234567890.2`: No,
		`$body.order.total > 12345678901234567890`: Yes, `$body.order.total * 10 = 123456789012345678901`: Yes,
		`$body.order.n = '3'`: No, `$body.order.n IN (2, 3)`: Yes, `$body.order.n + 1 = 4`: Yes,
		`$body.order.paid`: No, `EXISTS($body.order.paid)`: Yes, `$body.order.note IS NULL`: Yes,
		`$body.missing = 1`: Unknown, `$body.order.id.deeper`: No, `$body.order`: Yes,
		`$body."a b" = 'café'`: Yes, `$body.same = ($body.other)`: No,
		`$body.items[*].sku = y`: Yes, `$body.items[*].sku = z`: No, `$body.items[1].sku`: No,
		`$body.items[2].sku LIKE 'y%'`: Yes, `$body.items[*].tags[*] = t`: Yes, `$body[0]`: No,
		`$body: x`: No, `$body CONTAINS 'A-4711'`: Yes,
	})
}

func TestBodyFieldsIncludeThoseOfJSONInAString(t *testing.T) {
	got := BodyPaths(bodyMessage(`{"oslo.message":"{\"event_type\":\"up\"}","text":"{no JSON","n":1}`, 0), 10)
	if want := `$body."oslo.message" $body."oslo.message".event_type $body.text $body.n`; strings.Join(got, " ") != want {
		t.Errorf("got %q, want %s", got, want)
	}
}

// inString returns JSON as the content of a JSON string, so many times over.
func inString(text string, times int) string {
	for range times {
		quoted, _ := json.Marshal(text)
		text = `{"m":` + string(quoted) + `}`
	}
	return text
}

func TestAPatternSeesThroughTheEscapesOfAField(t *testing.T) {
	const host = `{"host": "web-\u00e4", "url": "a\/b"}`

	for _, text := range []string{inString(host, 1), inString(host, 3), `{"m":[` + inString(host, 1) + `]}`, `{"m":` + inString(host, 1) + `}`} {
		for _, operand := range []string{"$body", "$body.m"} {
			expectVerdicts(t, bodyMessage(text, 0), map[string]Verdict{
				operand + ` CONTAINS 'web-ä'`: Yes, "NOT " + operand + ` CONTAINS 'web-ä'`: No, operand + ` NOT LIKE '%web-ä%'`: No,
				operand + ` LIKE '%"web-_"%a/b%'`: Yes, operand + ` MATCHES "web-[äö]"`: Yes, operand + ` NOT MATCHES "web-ä"`: No,
				operand + ` CONTAINS 'u00e4'`: Yes, operand + ` CONTAINS 'web-ö'`: No,
			})
		}
	}

	expectVerdicts(t, bodyMessage(inString(`C:\u00e4`, 1), 0), map[string]Verdict{`$body.m CONTAINS 'ä'`: No, `$body CONTAINS 'ä'`: No})
	expectVerdicts(t, bodyMessage(inString(host, 12), 0), map[string]Verdict{`NOT $body.m CONTAINS 'ä'`: Damaged})
	expectVerdicts(t, jsonWithHeader("{}", "m", host), map[string]Verdict{`m CONTAINS 'ä'`: No})
}

// The later rounds are answered from columns.
func TestAColumnOfFieldsWithEscapesGivesTheSameCount(t *testing.T) {
	a := archive.New(archive.Config{SegmentBytes: 16 << 10})
	for i := range 2000 {
		storeBody(a, inString([]string{`["web-\u00e4"]`, `["web-ä"]`, `["web-\u00f6"]`, `[]`}[i%4], 1))
	}

	for _, filter := range []string{`$body.m CONTAINS 'web-ä'`, `NOT $body.m MATCHES 'web-ä'`} {
		for range 3 {
			if n, err := compile(t, filter).Count(t.Context(), a.Snapshot(), PageRequest{}); err != nil || n.Matched != 1000 {
				t.Errorf("%s matches %d, want 1000: %v", filter, n.Matched, err)
			}
		}
	}
}

func TestBodyThatCannotBeReadIsNeverNo(t *testing.T) {
	expectVerdicts(t, bodyMessage(`{"a":1,"list":[1,2],"n":12345,"z":"end"}`, len(`{"a":1,"list":[1,2],"n":123`)), map[string]Verdict{
		`$body.a = 1`: Yes, `$body.a = 2`: No, `$body.list[*] = 3`: No,
		`$body.n = 123`: Damaged, `$body.z = end`: Damaged, `NOT $body.z`: Damaged,
		`$body LIKE '%list%'`: Yes, `$body LIKE '%end%'`: Damaged, `$body NOT LIKE '%end%'`: Damaged,
		`$body LIKE '%123'`: Damaged, `$body LIKE '<%'`: No, `$body MATCHES 'end'`: Damaged, `$body = 'x'`: No,
	})
	for _, text := range []string{"404 not found", "<xml/>", `{"b" 1}`, "\x1f\x8b\x08 not gzip"} {
		expectVerdicts(t, bodyMessage(text, 0), map[string]Verdict{`$body.a = 1`: Damaged})
	}
	expectVerdicts(t, bodyMessage("", 0), map[string]Verdict{`$body.a`: No})
	expectVerdicts(t, bodyMessage("x", -1), map[string]Verdict{`$body LIKE '%y%'`: Damaged})
}

func TestBodyEncodings(t *testing.T) {
	const text, latin = `{"name":"café"}`, "{\"name\":\"caf\xe9\"}"
	var utf16 strings.Builder
	for _, b := range []byte(latin) {
		utf16.Write([]byte{b, 0})
	}
	for name, tc := range map[string]struct{ body, contentType, encoding string }{
		"gzip":          {packed(text, gzip.NewWriter), "", ""},
		"Spring's gzip": {packed(latin, gzip.NewWriter), "", "gzip:ISO-8859-1"},
		"zlib":          {packed(text, zlib.NewWriter), "", "utf-8"},
		"raw deflate":   {packed(text, func(w io.Writer) *flate.Writer { f, _ := flate.NewWriter(w, 5); return f }), "", "deflate:UTF-8"},
		"zstd":          {packed(text, func(w io.Writer) *zstd.Encoder { z, _ := zstd.NewWriter(w); return z }), "", "zstd"},
		"BOM":           {"\ufeff" + text, "", ""},
		"UTF-16":        {"\xff\xfe" + utf16.String(), "", ""},
		"charset":       {latin, "application/json; charset=iso-8859-1", ""},
	} {
		t.Run(name, func(t *testing.T) {
			m := bodyMessage(tc.body, 0,
				wire.Property{Name: "content_type", Raw: []byte(tc.contentType)}, wire.Property{Name: "content_encoding", Raw: []byte(tc.encoding)})
			expectVerdicts(t, m, map[string]Verdict{`$body.name = 'café'`: Yes, `$body LIKE '%café%'`: Yes, `$body.x`: No})
		})
	}
	bomb := packed(`{"first":1,"pad":"`+strings.Repeat("x", 8<<20)+`","last":1}`, gzip.NewWriter)
	expectVerdicts(t, bodyMessage(bomb, 0), map[string]Verdict{
		`$body.first = 1`: Yes, `$body.last = 1`: Damaged, `$body LIKE "\x1f\x8b%"`: Yes,
	})
}

// Enough messages to seal segments, so that the second round is answered from indexes.
func TestBodyFieldsAreCountedAndSorted(t *testing.T) {
	a := archive.New(archive.Config{SegmentBytes: 16 << 10})
	for i := range 3000 {
		storeBody(a, []string{`{"v":"7"}`, `{"v":7}`, `{"v":10.50}`, `{"v":null}`, `{"w":1}`, `oops`}[i%6])
	}
	all, _ := Compile("")
	v, _ := CompileOperand("$body.v")
	for range 3 {
		facet, err := Parts{{all, a.Snapshot(), PageRequest{}}}.Facet(t.Context(), v, 10)
		var got []string
		for _, value := range facet.Values {
			f, _ := Compile(value.Filter(facet.Operand))
			n, _ := f.Count(t.Context(), a.Snapshot(), PageRequest{})
			got = append(got, fmt.Sprint(f, " ", value.Count, " ", n.Matched, " ", n.Damaged))
		}
		want := "$body.v = 10.50 500 500 500|$body.v = '7' 500 500 500|$body.v = 7 500 1000 500|$body.v IS NULL 500 1000 500"
		if err != nil || strings.Join(got, "|") != want {
			t.Errorf("%q, %v", got, err)
		}
		numbers, _ := Compile("$body.v > 0 AND $body.v <> '7'")
		top, _, _ := numbers.Sorted(t.Context(), a.Snapshot(), PageRequest{Limit: 1, Budget: time.Minute}, Order{{v, true}}, nil, 0)
		if first := string(top.Messages[0].Body()); first != `{"v":10.50}` {
			t.Errorf("the largest is %s", first)
		}
	}
}

func TestFiltersWithoutBodyReadNone(t *testing.T) {
	var s Scratch
	f, _ := Compile("tenant = acme OR anywhere('x') OR $size > 1000")
	f.Match(bodyMessage(orderBody, 0), nil, &s)
	if s.body != nil {
		t.Error("the body was decoded")
	}
}

// FuzzBodyFields checks that every field that is listed is found again by its filter.
func FuzzBodyFields(f *testing.F) {
	f.Add(`{"a":[1,{"b.c":"x\n"}],"":true,"n":1e400}`)
	f.Add(packed("[1]", gzip.NewWriter))
	f.Fuzz(func(t *testing.T, text string) {
		m := bodyMessage(text, 0)
		fields := slices.DeleteFunc(DocumentOf(m, 40).Fields, func(f DocumentField) bool { return f.Path == "" || f.IsContainer() })
		var decoded any
		_ = json.Unmarshal([]byte(text), &decoded)
		again, _ := json.Marshal(decoded)
		for _, field := range fields {
			filter, err := Compile(field.Value.Filter(field.Path))
			if err != nil {
				continue // a number beyond the language's range
			}
			if filter.Match(m, nil, new(Scratch)) != Yes && string(again) == text { // no name is there twice
				t.Errorf("%s does not match", filter)
			}
		}
	})
}

func traceOf(a *archive.Archive, tenant string) archive.Message {
	table := encode.Table(func(e *encode.Encoder) {
		e.Str("exchange_name", "shop")
		e.Nested("properties", func(e *encode.Encoder) {
			e.Str("message_id", "m1")
			e.Int32("delivery_mode", 2)
			e.Int64("timestamp", 1796115600)
			e.Nested("headers", func(e *encode.Encoder) { e.Str("tenant", tenant); e.Str("token", "secret"); e.Str("node", "mine") })
		})
		e.Array("routing_keys", func(e *encode.Encoder) { e.Str("", "placed") })
		e.Str("node", "rabbit@a")
		e.Str("user", "ann")
	})
	w := a.Writer()
	w.Begin(&wire.Delivery{
		Exchange: []byte("amq.rabbitmq.trace"), RoutingKey: []byte("publish.shop"), BodySize: 7,
		Header: wire.AppendContentHeaderPayload(nil, 7, wire.Property{Name: "headers", Raw: table}),
	}, time.Now())
	w.Body([]byte(`{"a":1}`))
	seq := w.Commit()
	m, _ := a.Snapshot().Get(seq)
	return m
}

func TestTracedMessagesMatchAsTheOriginal(t *testing.T) {
	redact, _ := archive.ParseRedaction("token")
	a := archive.New(archive.Config{Redact: redact, SegmentBytes: 16 << 10})
	m := traceOf(a, "acme")
	expectVerdicts(t, m, map[string]Verdict{
		`tenant = acme`: Yes, `properties.headers.tenant = acme`: Yes,
		`$trace.user = ann`: Yes, `node = mine`: Yes, `token = '******'`: Unknown, `$body.a = 1`: Yes,
		`$exchange = shop AND $routing_key = placed AND $message_id = m1 AND $delivery_mode = 2 AND $timestamp = 1796115600`: Yes,
	})
	original := m.Unwrapped()
	if original.Header().Valid() != nil || original.Marks().HeaderCount != 3 || len(original.Removed()) != 1 ||
		string(m.Exchange()) != "amq.rabbitmq.trace" || m.Marks().HeaderCount != 5 {
		t.Errorf("unwrapped to %x", original.Header().Payload())
	}
	for range 500 {
		traceOf(a, "globex")
	}
	for _, src := range []string{"tenant = acme", "tenant = acme", "tenant AND $seq = 1"} {
		f, _ := Compile(src)
		if n, err := f.Count(t.Context(), a.Snapshot(), PageRequest{}); n.Matched != 1 || err != nil {
			t.Errorf("%s: %d, %v", src, n.Matched, err)
		}
	}
}

func TestTracedMessages_NoTimeFromCutTimestamp(t *testing.T) {
	received := time.Unix(1796115600, 0)
	// At this moment, the low 32 bits of the milliseconds are yesterday in seconds.
	coincidence := time.UnixMilli(received.UnixMilli()&^0xffffffff | received.Unix())
	coincidence = time.UnixMilli(coincidence.UnixMilli()&^0xffffffff | (coincidence.Unix() - 86400))

	for _, tc := range []struct {
		received time.Time
		sent     int64
		want     Verdict
	}{
		{received, received.Unix(), Yes},
		{received, received.Unix() - 7*86400, Yes},
		{received, received.UnixMilli(), No},
		{received, received.UnixMilli() - 20*86400_000, No},
		{received, received.UnixMicro(), No},
		{coincidence, coincidence.UnixMilli() - 250, No},
	} {
		wrapper := wire.Delivery{
			Exchange: []byte("amq.rabbitmq.trace"),
			Header: wire.AppendContentHeaderPayload(nil, 0, wire.Property{Name: "headers", Raw: encode.Table(func(e *encode.Encoder) {
				e.Str("exchange_name", "shop")
				e.Nested("properties", func(e *encode.Encoder) { e.Int32("timestamp", int32(tc.sent)) }) // #nosec G115 -- as RabbitMQ does
			})}),
		}
		followed, _ := new(archive.Unwrapper).Delivery(&wrapper)
		followed.ConsumerTag = []byte(archive.TraceConsumerTag)

		for _, d := range []*wire.Delivery{&wrapper, &followed} {
			a := archive.New(archive.Config{})
			w := a.Writer()
			w.Begin(d, tc.received)
			seq := w.Commit()
			m, _ := a.Snapshot().Get(seq)
			if got := compile(t, "$sent").Match(m, nil, new(Scratch)); got != tc.want {
				t.Errorf("timestamp %d from %s: $sent is %v, want %v", tc.sent, d.Exchange, got, tc.want)
			}
		}
	}
}

func TestTypeOfABodyField(t *testing.T) {
	var all []testMessage
	for _, total := range []string{`"3"`, `3`, `3.5`, `true`, `null`, `{}`, `[3,"4"]`} {
		body := []byte(`{"total":` + total + `}`)
		all = append(all, testMessage{body: body, bodySize: uint64(len(body)), table: encode.Table(func(e *encode.Encoder) { e.Int32("n", 1) })})
	}
	s := archived(archive.Config{MaxBytes: 1 << 20}, append(all, testMessage{body: []byte(`{}`), bodySize: 2})...)
	for filter, want := range map[string]uint64{
		"type($body.total) = string": 1, "type($body.total) = number": 2, "type($body.total) = int64": 1, "type($body.total) <> number": 5,
		"type($body.total) IN (boolean, 'null', object, array)": 4, "type($body.total[*]) = string": 1, "type($body.total) = null": 1,
		"type(n) = number": 7, "type(n) = string": 0,
	} {
		q := compile(t, compile(t, filter).String())
		if n, err := q.Count(t.Context(), s, PageRequest{}); err != nil || n.Matched != want {
			t.Errorf("%s matches %d, want %d: %v", filter, n.Matched, want, err)
		}
	}
	for _, filter := range []string{"type($body) = string", "type($body.total) = S"} {
		if _, err := Compile(filter); err == nil {
			t.Errorf("%s compiles", filter)
		}
	}
}
