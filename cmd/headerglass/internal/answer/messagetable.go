package answer

import (
	"math"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/export"
	"github.com/headerglass/headerglass/web/sources"
)

const (
	// maxCellBytes is more than any terminal shows of one value.
	maxCellBytes = 1000
	// The first messages are held back to choose the columns, up to these limits.
	maxHeldMessages = 50
	maxHeldBytes    = 16 << 20

	// fixedWidth is what seq and time take, and columnWidth what another column needs to be readable.
	fixedWidth  = 28
	columnWidth = 17
	// violationWidth is kept free for the rules that a message breaks.
	violationWidth = 50
)

// messageTable turns messages into the rows of a table.
type messageTable struct {
	printer *Printer
	answer  *Answer
	scratch query.Scratch

	held      []archive.Message
	heldBytes int
	// cells is nil until the columns are chosen.
	cells func(archive.Message) []query.Cell
}

func (t *messageTable) add(m archive.Message) error {
	if t.cells != nil {
		return t.printer.table.add(t.row(m))
	}

	t.held = append(t.held, m.Clone())
	t.heldBytes += m.Bytes()
	if len(t.held) < maxHeldMessages && t.heldBytes < maxHeldBytes {
		return nil
	}
	return t.flush()
}

// flush chooses the columns, and adds the messages that were held back.
func (t *messageTable) flush() error {
	if len(t.held) == 0 {
		return nil
	}

	var names []string
	if t.printer.Sourced {
		names = append(names, "source")
	}
	names = append(names, "seq", "time")
	if t.printer.Violations != nil {
		names = append(names, "violation")
	}
	t.printer.table = t.printer.newTable(append(names, t.chooseColumns()...))

	held := t.held
	t.held = nil
	for _, m := range held {
		if err := t.add(m); err != nil {
			return err
		}
	}
	return nil
}

func (t *messageTable) chooseColumns() (names []string) {
	if len(t.answer.Columns) > 0 {
		t.cells = t.namedCells
		return t.answer.Paths
	}

	limit := math.MaxInt
	if t.printer.Width > 0 {
		width := t.printer.Width - fixedWidth
		if t.printer.Violations != nil {
			width -= violationWidth
		}
		limit = max(width/columnWidth, 1)
	}

	names, t.cells = export.Preview(t.held, t.answer.Filter, t.answer.DialectOf, limit)
	if t.printer.WithBody && !slices.Contains(names, "$body") {
		names = t.endWithBody(max(limit-1, 1))
	}
	for i, name := range names {
		names[i] = strings.TrimPrefix(name, "$")
	}
	return names
}

// endWithBody chooses up to so many columns, and adds the body after them.
func (t *messageTable) endWithBody(limit int) (names []string) {
	names, chosen := export.Preview(t.held, t.answer.Filter, t.answer.DialectOf, limit)
	body, _ := query.CompileOperand("$body")
	t.answer.Columns = []*query.Operand{body}
	t.cells = func(m archive.Message) []query.Cell { return append(chosen(m), t.namedCells(m)...) }
	return append(names, "$body")
}

// namedCells reads the columns of --cols.
func (t *messageTable) namedCells(m archive.Message) (cells []query.Cell) {
	for _, o := range t.answer.Columns {
		c := o.Cell(m, t.answer.DialectOf(m), &t.scratch)
		c.Text = t.scratch.Elements(&c)
		text := string(c.Text[:min(len(c.Text), maxCellBytes)])
		if len(c.Text) > maxCellBytes {
			text += "…"
		}

		c.Text = []byte(text)
		cells = append(cells, c)
	}
	return cells
}

func (t *messageTable) row(m archive.Message) (row []cell) {
	if t.printer.Sourced {
		row = append(row, cell{text: printable(sources.Label(m.Origin().Source, m.Origin().Queue))})
	}
	row = append(row, number(m.Seq()), moment(t.scratch.EventTime(m, t.answer.DialectOf(m))))
	if t.printer.Violations != nil {
		row = append(row, cell{text: t.printer.Violations.text(m, t.answer.DialectOf(m))})
	}

	for _, c := range t.cells(m) {
		switch {
		case c.NoFields:
			row = append(row, cell{text: "(not JSON)"})
		case c.Damaged:
			row = append(row, cell{text: "(unreadable)"})
		case c.Removed:
			row = append(row, cell{text: "(redacted)"})
		default:
			row = append(row, cell{text: string(c.Text), number: c.Number})
		}
	}
	return row
}
