package opened

import (
	"bytes"
	"encoding/json"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/facts"
	"github.com/headerglass/headerglass/views/internal/bodyformat"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/views/layers"
)

// Inside is what a body is wrapped in, or a form of its octets that can be laid open.
type Inside struct {
	Name string // of the outermost: "gzip", "base64", "MessagePack" …
	Kept int    // how many octets of the body were stored, where that is not all of them
	// What follows is only read on its tab.
	Layers   []layers.Layer
	Contents string // the name of what is inside of all layers; "": text, or nothing that is known
	Part     *LaidOpen
	Text     []kit.Part
	JSON     bool // Text is JSON, formatted
	Dump     []kit.DumpRow
	Size     int // octets inside of all layers
	Shown    int // of them, as text or as a dump

	asJSON string // of MessagePack, for Copy; "" if it is long
}

// maxInside bounds what is shown of a body as text or as a dump, in octets.
const maxInside = 16 << 10

// buildInside recognises what a body is wrapped in; nil: nothing that is known. It is unwrapped
// only on the tab that shows it.
func buildInside(m facts.Message, tab string) *Inside {
	encoding, said := property(m, "content_encoding"), property(m, "content_type")
	name := layers.Outer(encoding, m.Body)
	if name == "" {
		name = layers.Contents(said, m.Body)
	}
	if name == "" {
		return nil
	}
	in := &Inside{Name: name}
	if tab != address.TabLaidOpen {
		return in
	}
	if uint64(len(m.Body)) < m.BodySize {
		in.Kept = len(m.Body)
	}
	b := m.Body
	in.Layers = layers.Unwrap(encoding, b)
	if n := len(in.Layers); n > 0 {
		b = in.Layers[n-1].Inside
	}
	in.Size, in.Contents = len(b), layers.Contents(said, b)
	part := LaidOpen{Title: in.Contents}
	switch in.Contents {
	case bodyformat.Protobuf:
		part.Rows, part.More = layers.Protobuf(b, maxLaidOpen)
	case bodyformat.MessagePack:
		part.Rows, part.More = layers.MessagePack(b, maxLaidOpen)
		if asJSON := query.MessagePackAsJSON(b, prettyBytes); len(asJSON) < prettyBytes {
			in.asJSON = string(asJSON)
		}
	case bodyformat.Avro:
		part.Rows = layers.Avro(b)
	default:
		in.plain(b)
		return in
	}
	in.Part = &part
	return in
}

// plain shows octets as JSON, as text or as a dump.
func (in *Inside) plain(b []byte) {
	if pretty, ok := prettyJSON(b); ok {
		in.JSON, in.Text, in.Shown = true, laidOut(pretty), len(b)
		return
	}
	window := kit.Clip(b, maxInside)
	if in.Shown = len(window); looksLikeText(window) {
		in.Text = kit.Parts(window)
		return
	}
	window = b[:min(len(b), maxInside)]
	in.Dump, in.Shown = kit.Dump(window, 0, kit.DumpRowBytes), len(window)
}

// Event is what a message says of itself as a CloudEvent.
type Event struct{ Type, Source, ID string }

// maxEvent is how large a body is looked at for an event, in octets, and maxAttribute how much is
// shown of an attribute.
const (
	maxEvent     = 64 << 10
	maxAttribute = 200
)

// buildEvent recognises a CloudEvent: in its headers, whose names the bindings prefix, or as a
// document in the body (CloudEvents 1.0.2, JSON format and AMQP binding); nil: it is none.
func buildEvent(m facts.Message, t fieldtable.Table, removed []archive.Span) *Event {
	e := &Event{}
	into := map[string]*string{"type": &e.Type, "source": &e.Source, "id": &e.ID}
	if m.HasHeaders {
		for s := t.Scan(); s.Next(); {
			f := s.Field()
			for _, prefix := range []string{"cloudEvents:", "cloudEvents_", "ce-", "ce_"} {
				rest, ok := bytes.CutPrefix(f.Name, []byte(prefix))
				target := into[string(rest)]
				text, isText := f.Value.Text()
				if ok && target != nil && isText && *target == "" && !facts.Without(removed, f.Value) {
					*target = string(kit.Clip(text, maxAttribute))
				}
			}
		}
	}
	if e.ID == "" && len(m.Body) <= maxEvent &&
		strings.HasPrefix(strings.ToLower(property(m, "content_type")), "application/cloudevents+json") {
		var document struct {
			Type, Source, ID string
		}
		if json.Unmarshal(m.Body, &document) == nil {
			*e = Event{clip(document.Type), clip(document.Source), clip(document.ID)}
		}
	}
	if e.ID == "" || e.Type == "" || e.Source == "" {
		return nil
	}
	return e
}

func clip(s string) string { return string(kit.Clip([]byte(s), maxAttribute)) }

// unwrapped says what is inside a layer.
func unwrapped(one layers.Layer) string {
	says := kit.Size(len(one.Inside)) + " inside"
	switch {
	case one.Damage != "":
		says += "; decoding stopped: " + one.Damage
	case one.More:
		says = "more than " + says + ", of which this is the beginning"
	}
	return says
}

// bodyOpens is the name of what is laid open from the body.
func (in *Opened) bodyOpens() string {
	if in.Inside != nil {
		return in.Inside.Name
	}
	return in.opens()
}
