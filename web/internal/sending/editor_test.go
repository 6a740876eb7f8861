package sending

import (
	"bytes"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/views/sendcopy"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/sources"
)

// awkward has what a form would spoil. Its fields are what the tests change.
type awkward struct {
	secondTenant, country, id, body string
	retriesAsText, withoutShipping  bool
	added                           bool
}

func usual() awkward {
	return awkward{secondTenant: "two", country: "FR", id: "m-1", body: "\none\r\ntwo\nthree\r"}
}

func (a awkward) payload() action.Payload {
	headers := encode.Table(func(e *encode.Encoder) {
		e.Str("tenant", "one")
		e.Str("lines", "\na\r\nb\n")
		e.Str("latin-1 \xe9", "\xe9\x00")
		e.Str("tenant", a.secondTenant)
		if a.retriesAsText {
			e.Str("retries", "7")
		} else {
			e.Value("retries", 'b', []byte{7})
		}
		e.Value("truth", 't', []byte{2})
		e.Value("negative zero", 'f', []byte{0x80, 0, 0, 0})
		e.Value("nothing", 'V', nil)
		e.Value("empty", 'F', []byte{0, 0, 0, 0})
		if !a.withoutShipping {
			e.Nested("shipping", func(e *encode.Encoder) { e.Str("country", a.country) })
		}
		e.Array("tags", func(e *encode.Encoder) { e.Str("", " spaced ") })
		if a.added {
			e.Int64("n", 5)
		}
	})
	return payloadOf(a.body, wire.Property{Name: "headers", Raw: headers}, wire.Property{Name: "type"},
		wire.Property{Name: "correlation_id", Raw: []byte{0, 0xff}}, wire.Property{Name: "message_id", Raw: []byte(a.id)})
}

func payloadOf(body string, properties ...wire.Property) action.Payload {
	return action.Payload{Header: wire.AppendContentHeaderPayload(nil, uint64(len(body)), properties...), Body: []byte(body)}
}

// filledIn is the form as a browser sends it back. id names the last row with a label.
func filledIn(p action.Payload) (form url.Values, id func(label string) string) {
	shown := edit(p, nil)
	form = url.Values{sendcopy.FieldNewName: {""}, sendcopy.FieldNewType: {"longstr"}, sendcopy.FieldNewValue: {""}}
	ids := map[string]string{}
	for _, row := range slices.Concat(shown.Headers, shown.Properties) {
		ids[row.Label] = row.ID
		if row.Editable {
			form.Set(sendcopy.ValuePrefix+row.ID, submitted(row.Value))
			form.Set(sendcopy.TypePrefix+row.ID, row.Type)
		}
	}
	if shown.FixedBody == "" {
		form.Set(sendcopy.FieldBody, submitted(shown.Body))
	}
	return form, func(label string) string { return ids[label] }
}

func wantPayload(t *testing.T, got *editor, want action.Payload) {
	t.Helper()
	if got.mistake != "" || !bytes.Equal(got.payload.Header, want.Header) || !bytes.Equal(got.payload.Body, want.Body) {
		t.Errorf("mistake %q\n got %.600q\nwant %.600q", got.mistake, got.payload, want)
	}
}

func TestEditChangesOnlyWhatWasChanged(t *testing.T) {
	original := usual().payload()
	_, id := filledIn(original)

	for name, tt := range map[string]struct {
		fields url.Values
		want   func(*awkward)
	}{
		"nothing":        {nil, func(*awkward) {}},
		"a duplicate":    {url.Values{"value." + id("tenant"): {"acme"}}, func(a *awkward) { a.secondTenant = "acme" }},
		"a nested value": {url.Values{"value." + id("shipping.country"): {"DE"}}, func(a *awkward) { a.country = "DE" }},
		"a whole table":  {url.Values{"remove." + id("shipping.country"): {"on"}}, func(a *awkward) { a.withoutShipping = true }},
		"a type":         {url.Values{"type." + id("retries"): {"longstr"}}, func(a *awkward) { a.retriesAsText = true }},
		"a new header":   {url.Values{"new-name": {"n"}, "new-type": {"int64"}, "new-value": {"5"}}, func(a *awkward) { a.added = true }},
		"a property":     {url.Values{"value.message_id": {"m-2"}}, func(a *awkward) { a.id = "m-2" }},
		"a word":         {url.Values{"body": {"\r\none\r\n2\r\nthree\r\n"}}, func(a *awkward) { a.body = "\none\r\n2\nthree\r" }},
	} {
		t.Run(name, func(t *testing.T) {
			form, _ := filledIn(original)
			for field, values := range tt.fields {
				form[field] = values
			}
			want := usual()
			tt.want(&want)

			first := edit(original, form)
			wantPayload(t, first, want.payload())
			wantPayload(t, edit(original, first.changed), want.payload()) // as Send again has it
		})
	}
}

func TestEditLeavesWhatNoFormCanHold(t *testing.T) {
	damaged := wire.Property{Name: "headers", Raw: encode.Table(func(e *encode.Encoder) { e.Value("b", 'Z', []byte("????")) })}
	for _, p := range []action.Payload{
		payloadOf("a\x00b"), payloadOf("\xff"), payloadOf(strings.Repeat("a", maxEditedBody+1)), payloadOf("\x01", damaged),
	} {
		form, _ := filledIn(p)
		form.Set(sendcopy.FieldBody, "other")
		wantPayload(t, edit(p, form), p)
	}

	wantPayload(t, edit(payloadOf(strings.Repeat("a", maxEditedBody), damaged), url.Values{"body": {"b"}}), payloadOf("b", damaged))
}

func TestEditNamesItsMistake(t *testing.T) {
	original := usual().payload()
	_, id := filledIn(original)
	added := func(name string) url.Values {
		return url.Values{"new-name": {name}, "new-type": {"longstr"}, "new-value": {"v"}}
	}

	for want, form := range map[string]url.Values{
		`"300" is not a valid int8 for header retries`: {"value." + id("retries"): {"300"}},
		"cannot be converted to int32":                 {"type." + id("tenant"): {"int32"}},
		"not valid for property priority":              {"value.priority": {"high"}},
		"limited to 255 bytes":                         {"value.app_id": {strings.Repeat("a", 256)}},
		"exists already":                               added("tenant"),
		"CC and BCC":                                   added("BCC"),
		"has no name":                                  added(""),
	} {
		if got := edit(original, form).mistake; !strings.Contains(got, want) {
			t.Errorf("%v: got %q, want %q", form, got, want)
		}
	}
}

func TestCarriedOverKeepsTheEditsAndNotTheResets(t *testing.T) {
	task := func(retries int64, tenant string) action.Payload {
		return payloadOf("", wire.Property{Name: "headers", Raw: encode.Table(func(e *encode.Encoder) {
			if retries > 0 {
				e.Str("x-first-death-queue", "tasks")
			}
			e.Int64("retries", retries)
			e.Str("tenant", tenant)
		})})
	}

	form, id := filledIn(task(0, "old"))
	form.Set("value."+id("tenant"), "new")
	carried, lost := carriedOver(task(0, "old"), task(3, "old"), form)
	wantPayload(t, edit(task(3, "old"), carried), task(3, "new"))

	form, id = filledIn(task(3, "old"))
	form.Set("value."+id("x-first-death-queue"), "other")
	if _, lostNow := carriedOver(task(3, "old"), task(0, "old"), form); lost || !lostNow {
		t.Errorf("lost: got %v and %v, want false and true", lost, lostNow)
	}
}

func TestCommand(t *testing.T) {
	death := func(e *encode.Encoder) {
		e.Array("x-death", func(e *encode.Encoder) {
			e.Nested("", func(e *encode.Encoder) {
				e.Str("queue", "orders")
				e.Str("reason", "rejected")
			})
		})
	}
	routed := func(e *encode.Encoder) {
		e.Array("CC", func(e *encode.Encoder) { e.Str("", "other") })
		e.Int64("x-delivery-count", 1)
	}

	for _, tt := range []struct {
		queue   string
		headers func(*encode.Encoder)
		want    string
	}{
		{"dlq", death, "--to orders --fresh"},
		{"orders", death, "--to orders --accept duplicates --fresh"},
		{"dlq", func(e *encode.Encoder) { e.Str("x-exception-message", "no queue is named") }, "--to QUEUE --fresh"},
		{"", routed, "--exchange shop --unset CC --unset x-delivery-count"},
	} {
		p := payloadOf("", wire.Property{Name: "headers", Raw: encode.Table(tt.headers)})
		batch := sources.Batch{Origin: archive.Origin{Queue: tt.queue}}
		m, err := batch.Put(wire.Delivery{Exchange: []byte("shop"), RoutingKey: []byte("k"), Header: p.Header}, time.Now(), nil, nil)
		if err != nil {
			t.Fatal(err)
		}

		want := "headerglass publish " + tt.want + " m.zip"
		if got := Command(t.Context(), m, false, "m.zip"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
