package capture

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/typedjson"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/headeredit"
)

// EditedTag is the consumer tag of a message whose line in an export was edited. As a consumer tag, the mark survives
// another export.
const EditedTag = "headerglass: edited"

// exportLine is a line of a JSON Lines export. It has each message twice, as bytes and readable, and people edit the
// readable members. A member that is not there is nil.
type exportLine struct {
	typedjson.Message
	Dialect    json.RawMessage `json:"dialect"`
	Properties json.RawMessage `json:"properties"`
	Headers    json.RawMessage `json:"headers"`
	NewBody    json.RawMessage `json:"body"`
	BodyKept   *uint64         `json:"body_kept"`
}

// applyEdits makes the bytes agree with the readable members, and reports whether that has changed the message.
func (e *exportLine) applyEdits() (edited bool, err error) {
	header, err := e.editHeader()
	if err != nil {
		return false, err
	}
	body, err := e.editBody()
	return header || body, err
}

func (e *exportLine) editHeader() (edited bool, err error) {
	if e.Headers == nil && e.Properties == nil { // a journal, or a line that was reduced to its bytes
		return false, nil
	}
	h := wire.ViewContentHeader(e.ContentHeader)
	table, hasTable := h.HeaderTable()
	switch {
	case e.Headers == nil && hasTable:
		return false, errors.New(`"headers" is missing: set it to null to remove all headers, or remove "properties" too to keep the message as it was`)
	case e.Headers == nil:
		e.Headers = json.RawMessage("null")
	case e.Properties == nil && len(propertyTrees(h, fieldtable.Lenient())) > 0:
		return false, errors.New(`"properties" is missing: set it to {} to remove them, or remove "headers" too to keep the message as it was`)
	case e.Properties == nil:
		e.Properties = json.RawMessage("{}")
	}
	var name string
	_ = json.Unmarshal(e.Dialect, &name) // otherwise it is unknown
	d, err := fieldtable.DialectByName(name)
	if err != nil || name == "" {
		if slices.ContainsFunc(fieldtable.Dialects(), e.agreesIn) {
			return false, nil
		}
		return false, errors.New(`"headers" or "properties" disagree with content_header_base64, and without a known "dialect" an edit cannot be applied`)
	}
	if e.agreesIn(d) {
		return false, nil
	}
	switch removed, _ := e.Removed(); {
	case len(removed) > 0:
		return false, errors.New("its headers or properties were edited, but it is redacted: edit an export that was made without --redact")
	case h.Valid() != nil:
		return false, errors.New("its headers or properties were edited, but its content header is damaged")
	}
	properties, err := editProperties(h, e.Properties, d)
	if err == nil && !sameTable(table, hasTable, e.Headers, d) {
		table, err = editTable(table, e.Headers, d)
	}
	if err != nil {
		return false, err
	}
	if table != nil {
		properties = append(properties, wire.Property{Name: "headers", Raw: table})
	}
	if e.ContentHeader = wire.AppendContentHeaderPayload(nil, h.BodySize(), properties...); len(e.ContentHeader) > maxFrame {
		return false, errHeader
	}
	return true, nil
}

func (e *exportLine) agreesIn(d *fieldtable.Dialect) bool {
	h := wire.ViewContentHeader(e.ContentHeader)
	table, hasTable := h.HeaderTable()
	written, ok := decodeTree(e.Properties).(map[string]any)
	return ok && maps.EqualFunc(propertyTrees(h, propertyDialect(written, d)), written, sameValue) && sameTable(table, hasTable, e.Headers, d)
}

// propertyDialect is the dialect that the properties were written in. The first release wrote the timestamp property
// in seconds, also where the table's dialect has milliseconds.
func propertyDialect(written map[string]any, d *fieldtable.Dialect) *fieldtable.Dialect {
	if timestamp, _ := written["timestamp"].(map[string]any); timestamp["unit"] == fieldtable.Seconds.String() {
		return fieldtable.Lenient()
	}
	return d
}

// propertyTrees returns the properties other than the headers, as an export has them.
func propertyTrees(h wire.ContentHeader, d *fieldtable.Dialect) map[string]any {
	trees := map[string]any{}
	for p, err := range h.All() {
		if err != nil {
			break
		}
		if text, ok := p.Text(); ok {
			trees[p.Name] = textTree(text)
		} else if n, ok := p.Uint8(); ok {
			trees[p.Name] = json.Number(fmt.Sprint(n))
		} else if at, ok := p.Timestamp(); ok {
			trees[p.Name] = decodeTree(typedjson.AppendTimestamp(nil, fieldtable.Timestamp{Value: at, Unit: d.TimestampUnit()}))
		}
	}
	return trees
}

func editProperties(h wire.ContentHeader, member json.RawMessage, d *fieldtable.Dialect) (properties []wire.Property, err error) {
	written, ok := decodeTree(member).(map[string]any)
	if !ok {
		return nil, errors.New(`"properties" must be an object`)
	}
	d = propertyDialect(written, d)
	before := propertyTrees(h, d)
	for _, name := range slices.Sorted(maps.Keys(written)) {
		p, _ := h.Property(name)
		switch v := written[name]; {
		case wire.FlagOf(name) == 0 || name == "headers":
			return nil, fmt.Errorf("%.60q is not a property; use one of %s", name, strings.Join(slices.DeleteFunc(wire.PropertyNames(),
				func(name string) bool { return name == "headers" }), ", "))
		case v == nil:
			continue
		case sameValue(before[name], v):
		case wire.FormOf(name) == wire.FormOctet:
			p.Raw, err = headeredit.Number(fieldtable.KindUint8, numberText(v))
		case wire.FormOf(name) == wire.FormTimestamp:
			p.Raw, err = timestampBytes(v, before[name], d)
		default:
			if p.Raw, err = textBytes(v); len(p.Raw) > 255 {
				err = errors.New("it is limited to 255 bytes")
			}
		}
		if err != nil {
			return nil, fmt.Errorf("the property %s: %w", name, err)
		}
		properties = append(properties, wire.Property{Name: name, Raw: p.Raw})
	}
	return properties, nil
}

// editBody takes an added "body", or a body_base64 of another length than the line says.
func (e *exportLine) editBody() (edited bool, err error) {
	kept, size := uint64(len(e.Body)), wire.ViewContentHeader(e.ContentHeader).BodySize()
	said := e.BodyBytes // how long body_base64 was
	if e.BodyKept != nil {
		said = *e.BodyKept
	}
	truncated := said < e.BodyBytes && kept != e.BodyBytes
	changed := e.Body != nil && e.BodyKept != nil && !truncated && (kept != said || (kept != size && len(e.ContentHeader) >= wire.ContentHeaderFixed))
	if e.NewBody != nil && string(e.NewBody) != "null" {
		body, err := e.addedBody()
		switch {
		case err != nil:
			return false, err
		case changed && !bytes.Equal(body, e.Body):
			return false, errors.New(`both "body" and "body_base64" were edited: keep one`)
		}
		changed, e.Body = changed || truncated || !bytes.Equal(body, e.Body), body
	}
	if !changed {
		return false, nil
	}
	if bytes.Contains(e.Redacted, []byte(`"body"`)) || len(e.ContentHeader) < wire.ContentHeaderFixed {
		return false, errors.New("its body was edited, but it is redacted or has no whole content header")
	}
	const sizeAt = 4 // after the class and the weight
	e.BodyBytes = uint64(len(e.Body))
	binary.BigEndian.PutUint64(e.ContentHeader[sizeAt:], e.BodyBytes)
	return true, nil
}

// addedBody returns a string as it is, and any other value as JSON.
func (e *exportLine) addedBody() ([]byte, error) {
	encoding, _ := wire.ViewContentHeader(e.ContentHeader).Property("content_encoding")
	if !slices.Contains([]string{"", "identity", "utf-8", "utf8"}, strings.ToLower(string(encoding.Raw))) {
		return nil, fmt.Errorf(`"body" was added, but content_encoding is %.40q: remove that property, or put the encoded bytes into body_base64`, encoding.Raw)
	}
	if text, ok := decodeTree(e.NewBody).(string); ok {
		return []byte(text), nil
	}
	var compact bytes.Buffer
	err := json.Compact(&compact, e.NewBody)
	return compact.Bytes(), err
}
