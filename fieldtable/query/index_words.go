package query

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"strconv"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/internal/body"
	"github.com/headerglass/headerglass/fieldtable/query/internal/layout"
	"github.com/headerglass/headerglass/fieldtable/query/internal/wordset"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// What a condition cannot tell of an odd message, although the index does not have the words asked for.
const (
	oddAnywhere = 1 << iota // anywhere() meets damage
	oddTable                // the header table cannot be found
	oddDamaged              // it is damaged somewhere, if only in what was redacted
	oddNotJSON              // the body is whole, and has no fields
	oddBody                 // the body is truncated, or may be damaged JSON
	oddUnpacked             // a failure's packed text was opened only in part
	oddProperty             // times the flags of the properties that are set and cannot be read
)

// oddList has for each odd message: how many messages lie between it and the last one, its flags, and the
// shelf's number of its shape. It begins with a zero, as an empty section counts as missing.
type oddList struct {
	data []byte
	next int
}

func (l *oddList) add(i, flags int, shape uint16) {
	l.data = binary.AppendUvarint(appendCount(appendCount(l.data, i-l.next), flags), uint64(shape))
	l.next = i + 1
}

// wordIndexer collects the words of everything that anywhere() and search() look at, and optionally those of bodies.
type wordIndexer struct {
	bodies            bool
	headers, body     wordset.Builder
	damage, oddBodies oddList

	zone     int
	text     []byte
	stripped []byte
	value    fieldtable.Value // a datum points to it, so a local one would be allocated for every field
}

// irregular marks the zones in which a header, or any property for "$", has a number that may equal an integer
// without being written like it.
func irregular(name []byte) wordset.Key { return wordset.Mark(name) }

// add adds message i, which s has begun.
func (x *wordIndexer) add(s *Scratch, i, zone int, shape uint16) {
	x.zone = zone
	flags, m := 0, &s.message
	x.addText([]byte("$"), m.Exchange())
	x.addText([]byte("$"), m.RoutingKey())
	for p, err := range m.Header().All() {
		if text, ok := p.Text(); err != nil {
			flags |= oddAnywhere | oddProperty*unreadableProperties(m)
		} else if ok {
			x.addText([]byte("$"), text)
		} else {
			x.text = appendNumericProperty(x.text[:0], p)
			x.headers.Add(x.text, x.zone)
		}
	}
	switch s.tableState() {
	case unreadable:
		flags |= oddAnywhere | oddTable
	case present:
		if !x.addAll(s, s.table().Scan(), nil) {
			flags |= oddAnywhere
		}
	case absent:
	}
	for _, opened := range s.openedHeaders() {
		x.addWords(&x.headers, opened.Text)
		if !opened.Whole {
			flags |= oddUnpacked
		}
	}
	if m.Marks().Damaged {
		flags |= oddDamaged
	}
	if flags != 0 {
		x.damage.add(i, flags, shape)
	}
	if x.bodies && !m.BodyRedacted() {
		if flags := x.addBody(s); flags != 0 {
			x.oddBodies.add(i, flags, 0)
		}
	}
}

func unreadableProperties(m *archive.Message) (flags int) {
	for _, name := range wire.PropertyNames() {
		if raw, set, _ := m.Property(wire.FlagOf(name)); set && raw == nil {
			flags |= int(wire.FlagOf(name))
		}
	}
	return flags
}

// addWords adds a text, and its words as search() reads them if escapes or case folding make those differ.
func (x *wordIndexer) addWords(to *wordset.Builder, text []byte) {
	to.Add(text, x.zone)
	if bytes.IndexByte(text, '\\') >= 0 {
		x.stripped = layout.Strip(x.stripped[:0], text)
		to.Add(x.stripped, x.zone)
		x.addFolded(to, x.stripped)
	}
	x.addFolded(to, text)
}

func (x *wordIndexer) addFolded(to *wordset.Builder, text []byte) {
	if folded := wordset.FoldToASCII(text); len(folded) != len(text) {
		to.Add(folded, x.zone)
	}
}

func (x *wordIndexer) addText(header, text []byte) {
	x.addWords(&x.headers, text)
	if _, isNumber := parseDecimal(text); isNumber && !isPlainInteger(text) {
		x.headers.AddKey(irregular(header), x.zone)
	}
}

func isPlainInteger(text []byte) bool {
	return len(text) > 0 && leadingDigits(text) == len(text) && (text[0] != '0' || len(text) == 1)
}

// addAll adds a table or an array, and reports whether it is sound. header is nil at the top level.
func (x *wordIndexer) addAll(s *Scratch, scan fieldtable.Scanner, header []byte) bool {
	sound := true
	for scan.Next() {
		x.value = scan.Value()
		v, top := &x.value, header
		x.addWords(&x.headers, scan.Name())
		if top == nil {
			top = scan.Name()
		}
		removed := s.message.Redacted() && s.message.ValueRemoved(v)
		if removed && !isContainer(v) {
			continue
		}
		var d datum
		d.setValue(v)
		switch {
		case d.class == classText:
			x.addText(top, d.bytes)
			continue
		case d.class == classFloat, d.class == classDecimal, d.class == classTime && d.scale != 0:
			x.headers.AddKey(irregular(top), x.zone)
		case v.Kind() == fieldtable.KindVoid:
			x.headers.Add([]byte(voidText), x.zone)
		case v.Kind() == fieldtable.KindBytes, v.Kind() == fieldtable.KindChar8:
			x.addText(top, v.Raw())
		}
		x.text = v.AppendText(x.text[:0])
		x.headers.Add(x.text, x.zone)
		if t, ok := v.Table(); ok {
			sound = (x.addAll(s, t.Scan(), top) || removed) && sound
		} else if a, ok := v.Array(); ok {
			sound = (x.addAll(s, a.Scan(), top) || removed) && sound
		}
	}
	return sound && scan.Err() == nil
}

// addBody returns the flags of an odd body.
func (x *wordIndexer) addBody(s *Scratch) int {
	x.text = appendChecksum(x.text[:0], s.message.Body())
	x.body.Add(x.text, x.zone)

	content := s.bodyContent()
	text, whole := content.Bytes, content.Whole
	if whole {
		s.body.decoder.EachForm(s.bodyTexts(), func(form body.Text) bool {
			x.addWords(&x.body, form.Bytes)
			whole = form.Whole
			return whole
		})
	}
	if !whole {
		return oddBody
	}
	if !sameBytes(s.bodyTexts()[0].Bytes, s.message.Body()) {
		x.body.Add(s.message.Body(), x.zone) // LIKE also tries the bytes as they were sent
	}
	trimmed := bytes.TrimLeft(text, " \t\r\n")
	nested := len(trimmed) > 0 && (trimmed[0] == '{' || trimmed[0] == '[')
	switch valid := json.Valid(text); {
	case len(text) == 0:
	case nested != valid:
		return oddBody
	case !valid:
		return oddNotJSON
	}
	return 0
}

func (x *wordIndexer) finish(section func(name string, data []byte)) {
	write := func(b *wordset.Builder, name, oddName string, odd oddList) {
		lists := b.Lists()
		for part, list := range lists {
			section(name+strconv.Itoa(part), list)
		}
		if lists != nil {
			section(oddName, append([]byte{0}, odd.data...))
		}
	}
	write(&x.headers, sectionWords, sectionDamage, x.damage)
	if x.bodies {
		write(&x.body, sectionBodyWords, sectionOddBodies, x.oddBodies)
	}
}
