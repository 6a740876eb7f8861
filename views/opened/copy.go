package opened

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/typedjson"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/facts"
	"github.com/headerglass/headerglass/views/kit"
)

// inlineJSONBytes is how much JSON of tables and arrays a page carries, so that they can be copied after an eviction.
const inlineJSONBytes = 8 << 10

// Copy returns the text for a Copy button whose part of the message is not all on the page. The parts are
// "value", which is the header at the offset at, or the whole table for 0; "bytes", the table in hex; "body";
// "formatted", a JSON body with indentation; and "decompressed", for which m.Body must be the decompressed text.
func Copy(m facts.Message, d *fieldtable.Dialect, part string, at int) (text []byte, ok bool) {
	switch {
	case part == "body" && !m.BodyRedacted:
		if looksLikeText(kit.Clip(m.Body, bodyPage)) {
			return bodyText(m), true
		}
		return spacedHex(m.Body), true
	case part == "formatted" && !m.BodyRedacted:
		return prettyJSON(m.Body)
	case part == "decompressed" && !m.BodyRedacted:
		if pretty, ok := prettyJSON(m.Body); ok {
			return pretty, true
		}
		return bodyText(m), true
	case part == "bytes" && m.HasHeaders:
		return hex.AppendEncode(nil, m.Headers), true
	case part != "value" || !m.HasHeaders:
		return nil, false
	}

	table := fieldtable.ViewPrefix(m.Headers, d)
	removed := facts.Within(m.Removed, m.HeadersOffset)
	if at == 0 {
		return containerJSON(facts.Container{Scan: table.Scan()}, removed), true
	}

	way, ok := table.Descend(at)
	if !ok || facts.Without(removed, way[len(way)-1].Value) {
		return nil, false
	}

	v := way[len(way)-1].Value
	if c, ok := facts.ContainerOf(v); ok {
		return containerJSON(c, removed), true
	}
	if text, ok := v.Text(); ok && utf8.Valid(text) {
		return text, true
	}
	return spacedHex(v.Raw()), true
}

// bodyText leaves out a character in which a cut body ends.
func bodyText(m facts.Message) []byte {
	if uint64(len(m.Body)) == m.BodySize {
		return m.Body
	}

	for start := max(len(m.Body)-utf8.UTFMax+1, 0); start < len(m.Body); start++ {
		if !utf8.FullRune(m.Body[start:]) {
			return m.Body[:start]
		}
	}
	return m.Body
}

func spacedHex(b []byte) []byte {
	spaced := make([]byte, 0, 3*len(b))
	for i := range b {
		spaced = append(hex.AppendEncode(spaced, b[i:i+1]), ' ')
	}
	return spaced[:max(len(spaced)-1, 0)]
}

func containerJSON(c facts.Container, removed []archive.Span) []byte {
	compact := appendContainer(nil, c, removed)
	if pretty, ok := prettyJSON(compact); ok {
		return pretty
	}
	return compact
}

// appendContainer writes what the tree shows: every field in wire order, including repeated names, up to any damage.
func appendContainer(dst []byte, c facts.Container, removed []archive.Span) []byte {
	brackets := "{}"
	if c.Array {
		brackets = "[]"
	}

	dst = append(dst, brackets[0])
	for first := true; c.Scan.Next(); first = false {
		if !first {
			dst = append(dst, ',')
		}
		if !c.Array {
			name := string(c.Scan.Name())
			if !utf8.ValidString(name) {
				name = kit.VisibleText(c.Scan.Name())
			}
			dst = append(appendString(dst, name), ':')
		}
		dst = appendJSON(dst, c.Scan.Value(), removed)
	}
	return append(dst, brackets[1])
}

// appendJSON writes values as `query -o json` does.
func appendJSON(dst []byte, v fieldtable.Value, removed []archive.Span) []byte {
	if facts.Without(removed, v) {
		return appendString(dst, "(redacted)")
	}
	if c, ok := facts.ContainerOf(v); ok {
		return appendContainer(dst, c, removed)
	}
	if at, ok := v.Timestamp(); ok {
		if text, ok := at.AppendRFC3339(nil); ok {
			return appendString(dst, string(text))
		}
	}

	switch v.Kind() {
	case fieldtable.KindVoid:
		return append(dst, "null"...)
	case fieldtable.KindLongStr, fieldtable.KindShortStr, fieldtable.KindBytes, fieldtable.KindChar8:
		if utf8.Valid(v.Raw()) {
			return appendString(dst, string(v.Raw()))
		}
		return typedjson.AppendOctets(dst, v.Raw())
	}

	text := v.AppendText(nil)
	if !json.Valid(text) { // NaN or an infinity
		return appendString(dst, string(text))
	}
	return append(dst, text...)
}

// appendString escapes what the page escapes, and leaves <, > and & as they are shown.
func appendString(dst []byte, s string) []byte {
	dst = append(dst, '"')
	for _, r := range s {
		switch shown := kit.VisibleText(utf8.AppendRune(nil, r)); {
		case r == '"' || r == '\\':
			dst = append(append(dst, '\\'), shown...)
		case shown == string(r) || r == '\n' || r == '\r' || r == '\t':
			dst = append(dst, shown...)
		default:
			for _, unit := range utf16.AppendRune(nil, r) {
				dst = fmt.Appendf(dst, `\u%04x`, unit)
			}
		}
	}
	return append(dst, '"')
}

// copySource tells the script where a Copy button gets its text. The zero value means from the page.
type copySource struct {
	what string // for the confirmation
	text string
	url  string
}

func copyURL(links address.Links, k address.Key, part string, at int) string {
	links.State = address.State{Dialect: links.State.Dialect}
	url := links.Opened(k, func(s *address.State) { s.At = at })
	if strings.Contains(url, "?") {
		return url + "&part=" + part
	}
	return url + "?part=" + part
}

func (b *treeBuilder) copySource(n *Node, v fieldtable.Value) *copySource {
	c, isContainer := facts.ContainerOf(v)
	if !isContainer {
		if n.Value.MoreURL == "" && !n.Value.isPage() {
			return &copySource{}
		}
		return &copySource{url: copyURL(b.Links, b.Key, "value", n.Offset)}
	}

	if len(v.Raw()) <= b.inlineJSON {
		text := containerJSON(c, b.Removed)
		if b.inlineJSON -= len(text); b.inlineJSON >= 0 {
			return &copySource{what: "JSON", text: string(text)}
		}
	}
	return &copySource{what: "JSON", url: copyURL(b.Links, b.Key, "value", n.Offset)}
}

// propertyCopy has a text that is not UTF-8 in hex, like that of a header.
func (in *Opened) propertyCopy(r PropertyRow) *copySource {
	if r.Removed {
		return nil
	}

	for _, p := range in.Message.Properties {
		if p.Name == r.Name && p.Form() == wire.FormShortStr && !utf8.Valid(p.Raw) {
			return &copySource{what: "Value as hex", text: string(spacedHex(p.Raw))}
		}
	}
	return &copySource{}
}

// copiedPath writes the invisible characters in a header's path as a filter reads them. Such a name is always quoted.
func copiedPath(path string) string {
	var escaped strings.Builder
	for _, r := range path {
		character := utf8.AppendRune(nil, r)
		if kit.VisibleText(character) == string(character) {
			escaped.Write(character)
			continue
		}

		for _, b := range character {
			fmt.Fprintf(&escaped, `\x%02x`, b)
		}
	}
	return escaped.String()
}

func (in *Opened) headersCopy() copySource {
	source := copySource{what: "JSON", url: copyURL(in.Links, in.Message.Key(), "value", 0)}
	if in.Headers.Damage != nil {
		source.what = "JSON up to the damage"
	}
	return source
}

func (in *Opened) bodyCopy() copySource {
	if in.decompressed != nil {
		return in.decompressed.source
	}

	source := copySource{what: "Body"}
	if uint64(len(in.Message.Body)) < in.Message.BodySize {
		source.what = "First " + kit.Size(in.Body.Kept) + " of the body"
	}
	isOnePage := in.Body.PrevURL == "" && in.Body.NextURL == ""
	if isOnePage && (in.Body.Dump != nil || utf8.Valid(in.Message.Body)) {
		return source
	}

	part := "body"
	if in.Body.JSON != nil {
		part = "formatted"
	}
	source.url = copyURL(in.Links, in.Message.Key(), part, 0)
	return source
}

func (in *Inside) copySource() copySource {
	if in.Shown < in.Size || in.Kept > 0 {
		return copySource{what: "First " + kit.Size(in.Shown) + " of the decoded body"}
	}
	return copySource{what: "Decoded body"}
}
