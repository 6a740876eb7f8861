package sending

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/views/sendcopy"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/internal/headeredit"
)

const (
	maxEditedBody = 64 << 10
	// maxRows keeps a form below the size of an upload. Further headers are sent unchanged.
	maxRows = 500
)

// editor applies a form to a message. A field that the form lacks, or has as it was shown, changes no byte.
type editor struct {
	form url.Values

	sendcopy.Editor
	payload action.Payload
	// changed has the fields that differ from the message, and summary says how.
	changed url.Values
	summary []string
	// mistake is the first value that cannot be used, or "".
	mistake string
}

func edit(original action.Payload, form url.Values) *editor {
	e := &editor{form: form, payload: original, changed: url.Values{}}
	e.Types = headeredit.TypeNames()

	if e.Damaged = original.Damaged(); !e.Damaged {
		e.editHeaders()
	}
	if wire.ViewContentHeader(original.Header).Valid() == nil {
		e.editProperties()
	}
	e.editBody()
	return e
}

// carriedOver returns the form for the message with or without its failure, if it was filled in for the other. lost
// says that an edit has no place there.
func carriedOver(from, to action.Payload, form url.Values) (_ url.Values, lost bool) {
	changed := edit(from, form).changed
	if changed.Has(sendcopy.FieldBody) && !slices.Equal(from.Body, to.Body) {
		changed.Del(sendcopy.FieldBody)
		lost = true
	}

	there := edit(to, changed)
	rows := slices.Concat(there.Headers, there.Properties)
	for field := range changed {
		id, isValue := strings.CutPrefix(field, sendcopy.ValuePrefix)
		lost = lost || (isValue && !slices.ContainsFunc(rows, func(r sendcopy.Row) bool { return r.ID == id }))
	}
	return changed, lost
}

// text returns what a field that has shown the original means now.
func (e *editor) text(field, original string) (text string, changed bool) {
	if !e.form.Has(field) || withLF(e.form.Get(field)) == withLF(original) {
		return original, false
	}

	e.changed.Set(field, e.form.Get(field))
	return withEndsOf(original, e.form.Get(field)), true
}

// row fills in what headers and properties share. It reports whether the text has changed.
func (e *editor) row(row *sendcopy.Row, original string) (changed bool) {
	row.Removed = e.form.Has(sendcopy.RemovePrefix + row.ID)
	if row.Removed {
		e.changed.Set(sendcopy.RemovePrefix+row.ID, "1")
		e.summary = append(e.summary, "without "+row.Label)
	}

	if row.Editable {
		row.Original = withLF(original)
		row.Value, changed = e.text(sendcopy.ValuePrefix+row.ID, original)
	}
	return changed
}

func (e *editor) noteSet(name, value string) {
	const longest = 40

	e.summary = append(e.summary, fmt.Sprintf("with %s = %s", name, kit.Clip([]byte(cmp.Or(value, `""`)), longest)))
}

func (e *editor) editHeaders() {
	h := wire.ViewContentHeader(e.payload.Header)
	table, hasTable := h.HeaderTable()
	if !hasTable {
		table = headeredit.WithLength(nil)
	}

	fields := headeredit.ReplaceLeaves(table, e.editLeaf)
	e.addHeaders(&fields)
	if len(e.changed) > 0 {
		e.payload.Header = headeredit.Rebuild(h, fields.Join(), hasTable || len(fields) > 0, func(string) bool { return false })
	}
}

func (e *editor) editLeaf(leaf headeredit.Leaf) []byte {
	const longestLabel = 300

	if len(e.Headers) == maxRows {
		e.FurtherHeaders++
		return leaf.Value.Encoded()
	}

	text, isText := leaf.Text()
	row := sendcopy.Row{
		ID: digest(leaf.ID), Label: string(kit.Clip([]byte(leaf.Label), longestLabel)), Editable: isText && isPlainText(text),
		OriginalType: leaf.Value.Kind().String(), Type: leaf.Value.Kind().String(), Value: describe(leaf.Value),
	}
	retyped := e.row(&row, text)
	converted := false
	if row.Editable {
		row.Type, converted = e.text(sendcopy.TypePrefix+row.ID, row.Type)
	}
	e.Headers = append(e.Headers, row)
	e.HasNested = e.HasNested || leaf.Nested

	change := headeredit.Edit{TypeName: row.Type, Value: row.Value}
	switch {
	case row.Removed:
		return nil
	case retyped, converted && leaf.Value.Kind() == fieldtable.KindVoid:
		e.noteSet(row.Label, row.Value)
	case converted:
		change.Kind = headeredit.Convert
		e.summary = append(e.summary, fmt.Sprintf("with %s as %s", row.Label, row.Type))
	default:
		return leaf.Value.Encoded()
	}

	value, reason := leaf.Edited(change)
	e.mistake = cmp.Or(e.mistake, reason)
	return value
}

// describe stands for a value that cannot be edited.
func describe(v fieldtable.Value) string {
	const emptyContainer = 5 // its tag and its length

	isContainer := v.Kind() == fieldtable.KindTable || v.Kind() == fieldtable.KindArray
	if isContainer && len(v.Encoded()) == emptyContainer {
		return "empty"
	}
	return kit.Plural(len(v.Raw()), "byte")
}

func (e *editor) addHeaders(fields *headeredit.Fields) {
	names := e.form[sendcopy.FieldNewName]
	types := e.form[sendcopy.FieldNewType]
	values := e.form[sendcopy.FieldNewValue]

	for i := range min(len(names), len(types), len(values), maxRows) {
		if names[i] == "" && values[i] == "" {
			continue
		}
		e.Added = append(e.Added, sendcopy.Row{Label: names[i], Type: types[i], Value: values[i]})
		e.changed.Add(sendcopy.FieldNewName, names[i])
		e.changed.Add(sendcopy.FieldNewType, types[i])
		e.changed.Add(sendcopy.FieldNewValue, values[i])
		e.noteSet(names[i], values[i])

		if names[i] == "" {
			e.mistake = cmp.Or(e.mistake, "a new header has no name")
		} else if err := fields.Add(names[i], types[i], values[i]); err != nil {
			e.mistake = cmp.Or(e.mistake, err.Error())
		}
	}
}

func (e *editor) editProperties() {
	for _, name := range wire.PropertyNames() {
		if wire.FormOf(name) == wire.FormTable {
			continue
		}

		p, isSet := wire.ViewContentHeader(e.payload.Header).Property(name)
		text := headeredit.PropertyText(p)
		row := sendcopy.Row{ID: name, Label: name, Editable: isPlainText(text), Absent: !isSet, Value: kit.Plural(len(text), "byte")}
		changed := e.row(&row, text)
		e.Properties = append(e.Properties, row)

		switch {
		case row.Removed:
			row.Value = ""
		case !changed:
			continue
		case row.Value == "":
			e.summary = append(e.summary, "without "+name)
		default:
			e.noteSet(name, row.Value)
		}

		if header, err := headeredit.WithProperty(e.payload.Header, name, row.Value); err != nil {
			e.mistake = cmp.Or(e.mistake, err.Error())
		} else {
			e.payload.Header = header
		}
	}
}

func (e *editor) editBody() {
	switch size := kit.Size(len(e.payload.Body)); {
	case len(e.payload.Body) > maxEditedBody:
		e.FixedBody = "Its " + size + " are sent unchanged: only a body of up to 64 KiB can be edited."
		return
	case !isPlainText(string(e.payload.Body)):
		e.FixedBody = "Its " + size + " are sent unchanged: they are not plain text."
		return
	}

	var changed bool
	if e.Body, changed = e.text(sendcopy.FieldBody, string(e.payload.Body)); changed {
		e.payload = action.Payload{Header: headeredit.WithBodySize(e.payload.Header, len(e.Body)), Body: []byte(e.Body)}
		e.summary = append(e.summary, "with a changed body")
	}
}

// destination is the default one, as far as the form has not changed it. A name that no input can hold is shown with
// escapes, and keeps its bytes unless it is changed.
func destination(byDefault action.Destination, form url.Values) action.Destination {
	name := func(field, original string) string {
		if !form.Has(field) || form.Get(field) == kit.VisibleText([]byte(original)) {
			return original
		}
		return form.Get(field)
	}

	to := action.Destination{
		ToQueue:  byDefault.ToQueue,
		Queue:    name(sendcopy.FieldQueue, byDefault.Queue),
		Exchange: name(sendcopy.FieldExchange, byDefault.Exchange),
		Key:      name(sendcopy.FieldKey, byDefault.Key),
	}
	if form.Has(sendcopy.FieldKind) {
		to.ToQueue = form.Get(sendcopy.FieldKind) == sendcopy.KindQueue
	}
	return to
}

// withChoices returns the changed fields, and those of the form that are not about the message's content.
func withChoices(changed, form url.Values) url.Values {
	all := maps.Clone(changed)
	for _, field := range []string{sendcopy.FieldKind, sendcopy.FieldQueue, sendcopy.FieldExchange, sendcopy.FieldKey, sendcopy.FieldFailure} {
		if form.Has(field) {
			all[field] = form[field]
		}
	}
	return all
}

func digest(parts ...any) string {
	return fmt.Sprintf("%.12x", sha256.Sum256(fmt.Appendf(nil, "%#v", parts)))
}
