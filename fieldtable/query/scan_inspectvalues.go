package query

import (
	"bytes"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/internal/failure"
)

// InspectedValue is a value of a header, a property or a field of a body. It is valid during the call.
type InspectedValue struct {
	Path string
	// Key is equal for equal values of one type. [NewSharedValue] decodes it.
	Key []byte
	// Kind is KindArray for an element of an array.
	Kind fieldtable.Kind
}

// A key begins with the kind, whether the value is shown as text, and the unit of a timestamp.
const (
	valueKeyHead = 3
	keyIsText    = 1
)

// These limit the memory of a worker if a publisher makes up names.
const (
	mostWalkedFields  = 1024
	walkedDepth       = 3
	longestWalkedPath = 300
)

// valueWalker is the working memory of Inspection.Values.
type valueWalker struct {
	*Scratch
	visit      func(*InspectedValue)
	current    InspectedValue
	properties []walkedProperty
	headers    walkedField
	fields     int
	// messages numbers the current message.
	messages uint64
	elements map[string]bool
	values   [walkedDepth]fieldtable.Value
}

type walkedProperty struct {
	*property
	path string
}

// walkedField caches the path of a header, or of a field of a table.
type walkedField struct {
	// prefix is the path as the start of a longer one.
	name, path, prefix string
	// first is the first field inside it, and next the one after it, as last seen. That spares most lookups.
	first, next *walkedField
	// lastMessage finds a repeated name, of which a filter sees only the first.
	lastMessage uint64
	inside      map[string]*walkedField
}

// Values calls visit once for each value that a filter can name: of the properties, the headers, the fields of their
// tables and the texts in their arrays. So it leaves out redacted values and long ones.
func (i *Inspection) Values(visit func(*InspectedValue)) {
	w := &i.values
	w.Scratch = i.scratch
	w.visit = visit
	w.messages++
	if w.fields > mostWalkedFields {
		w.headers = walkedField{}
		w.fields = 0
	}

	w.showProperties()
	if w.tableState() == present {
		w.showTable(w.table().Scan(), &w.headers, 0)
	}
}

// RecordsFailure reports whether a value is a copy of the current message's exception.
func (i *Inspection) RecordsFailure(v *InspectedValue) bool {
	f, _ := i.scratch.failure()
	text := v.Key[valueKeyHead:]
	return f != nil && len(text) > 0 && (bytes.Equal(text, f.Type) || bytes.Equal(text, f.Message))
}

// EchoesFailure reports whether the name of a header, or the path of a field in it, says that it records a failure.
func EchoesFailure(path string) bool {
	if quoted, isQuoted := strings.CutPrefix(path, `"`); isQuoted {
		path, _, _ = strings.Cut(quoted, `"`)
	}
	return !strings.HasPrefix(path, "$") && failure.Echoes(path)
}

// CountsOwnRetries reports whether a path is that of a header in which a worker counts its attempts. Publishers set a
// bare name such as retries too.
func CountsOwnRetries(path string) bool {
	return strings.HasPrefix(path, "x-") && failure.CountsRetries(path)
}

func (w *valueWalker) showProperties() {
	if w.properties == nil {
		for _, name := range []string{
			"failure.exchange", "failure.routing_key", "publisher", "type", "content_type", "content_encoding", "priority", "delivery_mode",
			"expiration", "user_id", "cluster_id", "message_id", "correlation_id", "reply_to", "timestamp",
		} {
			p, _ := propertyByName(name)
			w.properties = append(w.properties, walkedProperty{p, "$" + name})
		}
	}

	for _, p := range w.properties {
		w.datum.removed = false
		if p.load(w.Scratch, &w.datum) != present || w.datum.removed {
			continue
		}

		switch {
		case p.kind == propertyNumber:
			w.show(p.path, fieldtable.KindInt64, &w.datum)
		case p.kind == propertyTime:
			w.show(p.path, fieldtable.KindTimestamp, &w.datum)
		case string(w.datum.bytes) != failure.Redacted:
			w.show(p.path, fieldtable.KindLongStr, &w.datum)
		}
	}
}

func (w *valueWalker) showTable(scan fieldtable.Scanner, parent *walkedField, depth int) {
	expected := &parent.first
	for scan.Next() {
		if *expected == nil || (*expected).name != string(scan.Name()) {
			*expected = w.fieldOf(parent, scan.Name())
		}
		field := *expected
		expected = &field.next

		if field.lastMessage == w.messages || len(field.path) > longestWalkedPath {
			continue
		}
		field.lastMessage = w.messages

		v := &w.values[depth]
		*v = scan.Value()
		w.load(v)
		switch kind := v.Kind(); {
		case kind == fieldtable.KindArray:
			w.showElements(field.path)
		case kind != fieldtable.KindTable && !w.datum.removed:
			w.show(field.path, kind, &w.datum)
		case kind == fieldtable.KindTable && depth+1 < walkedDepth:
			table, _ := v.Table()
			w.showTable(table.Scan(), field, depth+1)
		}
	}
}

func (w *valueWalker) fieldOf(parent *walkedField, name []byte) *walkedField {
	if field := parent.inside[string(name)]; field != nil {
		return field
	}

	field := &walkedField{name: string(name)}
	if parent == &w.headers {
		field.path = string(appendName(nil, field.name))
		field.prefix = string(appendQuoted(nil, field.name)) // a dot in a bare name is a part of the name
	} else {
		field.path = string(steps{{field.name, byName}}.append([]byte(parent.prefix)))
		field.prefix = field.path
	}

	if parent.inside == nil {
		parent.inside = map[string]*walkedField{}
	}
	parent.inside[field.name] = field
	w.fields++
	return field
}

// showElements shows each text of the loaded array once.
func (w *valueWalker) showElements(path string) {
	if w.elements == nil || len(w.elements) > mostWalkedFields { // a large map is slow to clear
		w.elements = map[string]bool{}
	}
	clear(w.elements)

	w.eachElement(&w.datum, false, func(element *datum) bool {
		if text, isText := element.asText(); isText && !w.elements[string(text)] {
			w.elements[string(text)] = true
			w.show(path, fieldtable.KindArray, element)
		}
		return true
	})
}

func (w *valueWalker) show(path string, kind fieldtable.Kind, d *datum) {
	key := append(w.current.Key[:0], byte(kind), 0, 0)
	text, isText := d.asText()
	switch {
	case isText:
		key[1] = keyIsText
	case d.class == classTime:
		key[2] = byte(w.dialect.TimestampUnit())
		text = w.displayed(d)
	case d.class == classFloat && d.float == 0: // a filter takes -0 for 0
		text = []byte("0")
	case d.class == classDecimal && d.scale > 0: // and 1.50 for 1.5
		text = bytes.TrimSuffix(bytes.TrimRight(w.displayed(d), "0"), []byte("."))
	default:
		text = w.displayed(d)
	}
	if len(text) > maxFacetText {
		return
	}

	key = append(key, text...)
	w.current.Path = path
	w.current.Key = key
	w.current.Kind = kind
	w.visit(&w.current)
}
