package query

import (
	"bytes"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/internal/body"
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

// valueDepth is how deep the fields of tables and objects are shown.
const valueDepth = 3

// valueLister is the working memory of Inspection.Values and Inspection.BodyValues.
type valueLister struct {
	fieldWalker

	visit      func(*InspectedValue)
	current    InspectedValue
	properties []walkedProperty
	elements   keySet
}

type walkedProperty struct {
	*property
	path string
}

// Values calls visit once for each value that a filter can name: of the properties, the headers, the fields of their
// tables and the texts in their arrays. So it leaves out redacted values and long ones.
func (i *Inspection) Values(visit func(*InspectedValue)) {
	w := &i.values
	w.Scratch = i.scratch
	w.visit = visit

	w.showProperties()
	w.walkHeaders(w.showHeader)
}

// RecordsFailure reports whether a value is a copy of the current message's exception.
func (i *Inspection) RecordsFailure(v *InspectedValue) bool {
	return i.scratch.repeatsFailure(v.Key[valueKeyHead:])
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

func (w *valueLister) showProperties() {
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

func (w *valueLister) showHeader() body.Next {
	path := w.path().operand
	if w.isRepeat() || len(path) > longestWalkedPath {
		return body.Skip
	}

	w.read()
	switch kind := w.header.Kind(); {
	case kind == fieldtable.KindArray:
		w.showElements(path)
	case kind != fieldtable.KindTable && !w.datum.removed:
		w.show(path, kind, &w.datum)
	case kind == fieldtable.KindTable && w.depth() < valueDepth:
		return body.Enter
	}
	return body.Skip
}

// showElements shows each text of the loaded array once.
func (w *valueLister) showElements(path string) {
	w.elements.reset()
	w.eachElement(&w.datum, false, func(element *datum) bool {
		if text, isText := element.asText(); isText && w.elements.add(text) {
			w.show(path, fieldtable.KindArray, element)
		}
		return true
	})
}

func (w *valueLister) show(path string, kind fieldtable.Kind, d *datum) {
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
