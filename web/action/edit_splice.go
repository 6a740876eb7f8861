package action

import (
	"fmt"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/actionplan"
	"github.com/headerglass/headerglass/web/internal/headeredit"
)

// splice changes some fields of an encoded header table, and copies the bytes of all others.
type splice struct {
	// edits are applied in their order. A header that one of them sets is not dropped.
	edits             []edit
	properties        []string // to remove
	drop              func(name string) bool
	count             bool   // raise counterHeader, and record the redrive
	source, overruled string // for sourceHeader and overruledHeader
	deaths            []byte // the value that x-death keeps, or nil
	textOnly          bool   // write our own headers as text
}

func (s *splice) apply(out *outgoing) (reason string) {
	h := wire.ViewContentHeader(out.header)
	table, hasTable := h.HeaderTable()
	if !hasTable {
		table = headeredit.WithLength(nil)
	}
	view := fieldtable.View(table, fieldtable.RabbitMQ())
	if h.Valid() != nil || view.Valid() != nil {
		return "its headers are damaged"
	}
	if hasTable && s.changesNothing(view) {
		return ""
	}
	edits := slices.Clone(s.edits)
	for i, e := range edits {
		edits[i].Edit = e.For(table)
	}
	if s.deaths != nil {
		table = headeredit.With(table, "x-death", s.deaths)
		table = headeredit.With(table, deathsHeader, s.deaths)
	}
	counterType := "int32"
	if s.textOnly {
		table = withOwnHeadersAsText(table)
		counterType = "longstr"
	}

	fields := headeredit.Split(table)
	if s.count {
		s.recordRedrive(&fields, out.queue)
	}
	if s.count && !slices.ContainsFunc(edits, func(e edit) bool { return e.Path[0].Name == counterHeader }) {
		count := headeredit.Edit{Name: counterHeader, Path: headeredit.TopLevel(counterHeader), TypeName: counterType, Value: fmt.Sprint(redrivesIn(view) + 1)}
		edits = append(edits, edit{Edit: count, shown: actionplan.Routine})
	}
	for _, e := range edits {
		applied, reason := fields.Apply(e.Edit)
		if reason != "" {
			return reason
		}
		if applied {
			out.record(e.change())
		}
	}
	fields.Drop(func(name string) bool {
		dropped := s.drop(name) && !slices.ContainsFunc(edits, func(e edit) bool { return e.Kind != headeredit.Unset && e.Path[0].Name == name })
		if dropped {
			out.record(dropOf(name))
		}
		return dropped
	})
	_, deadLettered := view.Get("x-death") // if nothing else is left, the broker has added the table
	out.header = headeredit.Rebuild(h, fields.Join(), len(fields) > 0 || (hasTable && !deadLettered), func(property string) bool {
		dropped := slices.Contains(s.properties, property)
		if dropped {
			out.note("drop property " + property)
		}
		return dropped
	})
	return ""
}

// changesNothing is true of most moves.
func (s *splice) changesNothing(table fieldtable.Table) bool {
	if s.count || s.textOnly || s.deaths != nil || len(s.edits) > 0 || len(s.properties) > 0 {
		return false
	}

	names := string(table.Whole()) // one copy for all of them
	scan := table.Scan()
	for from := scan.Offset(); scan.Next(); from = scan.Offset() {
		if s.drop(names[from+1:][:len(scan.Name())]) {
			return false
		}
	}
	return true
}

// recordRedrive writes the headers that the next redrive needs, unless the consumer is to see no header of ours.
func (s *splice) recordRedrive(fields *headeredit.Fields, target string) {
	fields.Set(sourceHeader, nil)
	fields.Set(overruledHeader, nil)
	if s.unsets(counterHeader) {
		fields.Set(targetHeader, nil)
		return
	}

	fields.Set(targetHeader, textValue(target))
	if s.unsets(targetHeader) {
		return
	}

	fields.Set(sourceHeader, textValue(s.source))
	if s.overruled != "" {
		fields.Set(overruledHeader, textValue(s.overruled))
	}
}

func (s *splice) unsets(header string) bool {
	return slices.ContainsFunc(s.edits, func(e edit) bool { return e.Kind == headeredit.Unset && e.Path[0].Name == header })
}

func withText(table []byte, header, text string) []byte {
	return headeredit.With(table, header, textValue(text))
}

func textValue(text string) []byte {
	return append([]byte{'S'}, headeredit.WithLength([]byte(text))...)
}

func dropOf(header string) actionplan.Change {
	if header == "CC" || header == "BCC" || header == keyHeader {
		return actionplan.Change{Text: "drop header " + header}
	}
	return actionplan.Change{Kind: actionplan.DropFailureHeader, Text: header}
}

func (out *outgoing) note(text string) { out.record(actionplan.Change{Text: text}) }

func (out *outgoing) record(change actionplan.Change) {
	if !slices.Contains(out.changes, change) {
		out.changes = append(out.changes, change)
	}
}
