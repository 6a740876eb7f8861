package capture

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/typedjson"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/headeredit"
)

// EditedTag is the consumer tag of a message whose line in an export was edited. As a consumer tag, the mark survives
// another export.
const EditedTag = "headerglass: edited"

// exportLine is a line of a JSON Lines export. It has each message twice, as bytes and readable, and people edit
// either side. A member that is not there is nil.
type exportLine struct {
	typedjson.Message
	Source     recordedSource  `json:"source"`
	Empty      sourceNames     `json:"empty_sources"`
	Dialect    json.RawMessage `json:"dialect"`
	Properties json.RawMessage `json:"properties"`
	Headers    json.RawMessage `json:"headers"`
	NewBody    json.RawMessage `json:"body"`
	BodyKept   *uint64         `json:"body_kept"`
	Incomplete json.RawMessage `json:"incomplete"`

	HeaderChecksum typedjson.Checksum `json:"content_header_checksum"`
	BodyChecksum   typedjson.Checksum `json:"body_checksum"`

	long     longBodies // the members that are empty here, because they were too long
	inFolder bool       // it is a MessageJSON, whose bytes are in other files

	// What applyEdits has found.
	changes  []headeredit.Change
	warnings []string
}

// applyEdits leaves the edited message in the bytes, and reports whether there was an edit.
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
		return e.keepBytes(), nil
	}
	h := wire.ViewContentHeader(e.ContentHeader)
	_, hasTable := h.HeaderTable()
	switch {
	case e.Headers == nil && hasTable:
		return false, errors.New(`"headers" is missing: set it to null to remove all headers, or remove "properties" too to keep the message as it was`)
	case e.Headers == nil:
		e.Headers = json.RawMessage("null")
	case e.Properties == nil && headeredit.HasProperties(h):
		return false, errors.New(`"properties" is missing: set it to {} to remove them, or remove "headers" too to keep the message as it was`)
	case e.Properties == nil:
		e.Properties = json.RawMessage("{}")
	}
	var name string
	_ = json.Unmarshal(e.Dialect, &name) // otherwise it is unknown
	d, err := fieldtable.DialectByName(name)
	if err != nil || name == "" {
		if slices.ContainsFunc(fieldtable.Dialects(), e.agreesIn) {
			return e.keepBytes(), nil
		}
		return false, fmt.Errorf(`"headers" or "properties" disagree with %s, and without a known "dialect" an edit cannot be applied`, e.bytesName())
	}
	if e.agreesIn(d) {
		return e.keepBytes(), nil
	}
	switch removed, _ := e.Removed(); {
	case len(removed) > 0:
		return false, errors.New("its headers or properties were edited, but it is redacted: edit an export that was made without --redact")
	case e.bytesEdited():
		return true, e.takeEditedBytes(h, d)
	case h.Valid() != nil:
		return false, errors.New("its headers or properties were edited, but its content header is damaged")
	}

	return true, e.takeReadable(h, d)
}

const useBytes = `run jq -c 'del(.headers, .properties)' on this file`

// bytesName says where the bytes of the content header are.
func (e *exportLine) bytesName() string {
	if e.inFolder {
		return ContentHeaderBin
	}
	return "content_header_base64"
}

func (e *exportLine) bytesEdited() bool {
	return !e.HeaderChecksum.IsZero() && e.HeaderChecksum != typedjson.HeaderChecksum(e.ContentHeader)
}

// keepBytes is for bytes that nothing in the line contradicts. It reports whether they were edited.
func (e *exportLine) keepBytes() bool {
	if !e.bytesEdited() {
		return false
	}

	e.changes = []headeredit.Change{{Field: "the content header", Before: "(overwritten)", After: plural.Of(len(e.ContentHeader), "byte")}}
	return true
}

// takeEditedBytes makes sure that no edit of the readable members is lost: untouched, they still encode to the checksum.
func (e *exportLine) takeEditedBytes(h wire.ContentHeader, d *fieldtable.Dialect) error {
	const remedy = "to use the bytes, " + useBytes + "; to use the readable members, remove content_header_checksum"
	if len(e.ContentHeader) > maxFrame {
		return errHeader
	}

	original, err := e.written().Restore(h, d)
	if err != nil {
		return errors.New(e.bytesName() + ` was edited, and "headers" or "properties" are damaged or were edited too: ` + remedy)
	}

	e.changes = headeredit.Diff(wire.ViewContentHeader(original), h, d)
	if typedjson.HeaderChecksum(original) != e.HeaderChecksum {
		return fmt.Errorf("both %s and the readable members were edited, and they disagree on %s: %s", e.bytesName(), e.changedFields(), remedy)
	}
	return nil
}

func (e *exportLine) takeReadable(h wire.ContentHeader, d *fieldtable.Dialect) (err error) {
	if e.ContentHeader, err = e.written().Apply(h, d); err != nil {
		return err
	}
	if len(e.ContentHeader) > maxFrame {
		return errHeader
	}

	e.changes = headeredit.Diff(h, wire.ViewContentHeader(e.ContentHeader), d)
	if e.HeaderChecksum.IsZero() {
		e.warnings = append(e.warnings, e.bytesName()+" and the readable members disagree on "+e.changedFields()+
			", and no checksum tells which was edited, so the readable members win; to use the bytes instead, "+useBytes)
	}
	return nil
}

func (e *exportLine) changedFields() string {
	var fields []string
	for _, change := range e.changes[:min(len(e.changes), maxEditKinds)] {
		fields = append(fields, change.Field)
	}
	if more := len(e.changes) - len(fields); more > 0 {
		fields = append(fields, fmt.Sprintf("and %d more", more))
	}
	return cmp.Or(strings.Join(slices.Compact(fields), ", "), "the layout of the headers")
}

func (e *exportLine) written() headeredit.JSONHeader {
	return headeredit.JSONHeader{Properties: e.Properties, Headers: e.Headers}
}

func (e *exportLine) agreesIn(d *fieldtable.Dialect) bool {
	return e.written().Describes(wire.ViewContentHeader(e.ContentHeader), d)
}

// editBody takes an added "body", or a body_base64 of another length or checksum than the line says.
func (e *exportLine) editBody() (edited bool, err error) {
	stored, _ := e.long.asBase64(memberBase64, e.Body) // the filter refuses one that is not valid
	e.Body = stored.kept
	kept, size := stored.size(), wire.ViewContentHeader(e.ContentHeader).BodySize()
	said := e.BodyBytes // how long body_base64 was
	if e.BodyKept != nil {
		said = *e.BodyKept
	}
	// Unlike base64 in JSON, a file that was cut is still well-formed.
	fileWasCut := e.inFolder && e.Body != nil && kept < said && kept != size
	truncated := fileWasCut || (said < e.BodyBytes && kept != e.BodyBytes)
	changed := e.Body != nil && e.BodyKept != nil && !truncated && (kept != said || (kept != size && len(e.ContentHeader) >= wire.ContentHeaderFixed))
	if e.Body != nil && kept == e.BodyBytes && said == kept && !e.BodyChecksum.IsZero() {
		changed = changed || e.BodyChecksum != stored.checksum()
	}
	if changed {
		e.changes = append(e.changes, overwrittenBody(said, e.Body))
	}

	if e.NewBody != nil && string(e.NewBody) != "null" {
		body, err := e.addedBody()
		switch {
		case err != nil:
			return false, err
		case changed && !body.equal(stored):
			return false, errors.New(`both "body" and "body_base64" were edited: keep one`)
		case truncated || !body.equal(stored):
			changed = true
			e.changes = append(e.changes, bodyChange(e.Body, body.kept))
			e.warnOfLostMembers(stored, truncated)
		}
		e.Body, kept = body.kept, body.size()
	}
	if !changed {
		e.BodyBytes = max(e.BodyBytes, kept) // a journal does not state it
		return false, nil
	}
	if bytes.Contains(e.Redacted, []byte(`"body"`)) || len(e.ContentHeader) < wire.ContentHeaderFixed {
		return false, errors.New("its body was edited, but it is redacted or has no whole content header")
	}
	const sizeAt = 4 // after the class and the weight
	e.BodyBytes = kept
	binary.BigEndian.PutUint64(e.ContentHeader[sizeAt:], e.BodyBytes)
	return true, nil
}

// addedBody returns a string as it is, and any other value as JSON.
func (e *exportLine) addedBody() (fileBody, error) {
	encoding, _ := wire.ViewContentHeader(e.ContentHeader).Property("content_encoding")
	if !slices.Contains([]string{"", "identity", "utf-8", "utf8"}, strings.ToLower(string(encoding.Raw))) {
		return fileBody{}, fmt.Errorf(`"body" was added, but content_encoding is %.40q: remove that property, or put the encoded bytes into body_base64`, encoding.Raw)
	}
	var text string
	if json.Unmarshal(e.NewBody, &text) == nil {
		return e.long.asText(memberBody, []byte(text)), nil
	}
	var compact bytes.Buffer
	err := json.Compact(&compact, e.NewBody)
	return fileBody{kept: compact.Bytes()}, err
}
