package answer

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/typedjson"
	"github.com/headerglass/headerglass/web/export"
)

// The formats of a Printer.
const (
	Table = "table"
	Flat  = "flat"
	JSONL = "jsonl"
	CSV   = "csv"
)

// Printer writes an answer in one format.
type Printer struct {
	W      io.Writer
	Format string
	// Width is that of the terminal, or 0. Bold allows escape sequences.
	Width int
	Bold  bool
	// Sourced says that the messages are of several sources.
	Sourced bool
	// WithBody makes a table show the body, even if that leaves no room for a column that differs more.
	WithBody bool
	// Cut counts the bodies that were written in part. A table has only previews, and counts none.
	Cut CutBodies
	// Violations is nil unless the filter asks about a contract.
	Violations *Violations

	messages   *messageTable
	table      *table
	file       export.Writer
	fileFormat export.Format
}

// Attach makes p write the messages that a lists.
func (p *Printer) Attach(a *Answer) {
	switch p.Format {
	case Flat:
		flat, line := export.Flat{Columns: a.Columns, Paths: a.Paths}, []byte(nil)
		a.Write = func(m archive.Message) error {
			line = flat.Append(line[:0], m, a.DialectOf(m))
			if p.Violations != nil {
				line = p.Violations.addTo(line, m, a.DialectOf(m))
			}
			line = append(line, '\n')
			p.Cut.addFlat(line, m)
			_, err := p.W.Write(line)
			return err
		}
	case Table:
		p.messages = &messageTable{printer: p, answer: a}
		a.Write = p.messages.add
	default:
		a.Write = func(m archive.Message) error {
			if err := p.beginFile(a); err != nil {
				return err
			}
			if p.Violations != nil {
				p.Violations.note(m, a.DialectOf(m))
			}
			p.Cut.Add(p.fileFormat, m)
			return p.file.Write(m)
		}
	}
}

// NeedsWholeBodies reports whether what p writes of a message may lie anywhere in its body.
func (p *Printer) NeedsWholeBodies(a *Answer) bool {
	if p.Format != Table && p.Format != CSV {
		return true
	}

	return slices.ContainsFunc(a.Columns, func(column *query.Operand) bool {
		path := column.String()
		if path == "$body" {
			return p.Format == CSV // a table shows its beginning
		}
		// Some frameworks record a failure, and its time, in the body.
		return strings.Contains(path, "$body") || strings.Contains(path, "$failure") || path == "$time"
	})
}

func (p *Printer) beginFile(a *Answer) (err error) {
	for _, f := range export.Formats() {
		if p.file == nil && f.Extension == p.Format {
			p.fileFormat = f
			p.file, err = f.Begin(p.W, export.Selection{
				Filter: a.Filter, Dialect: a.Dialect, DialectOf: a.DialectOf, Columns: a.Columns, Paths: a.Paths, Sourced: p.Sourced,
			})
		}
	}
	return err
}

func (p *Printer) newTable(names []string) *table {
	return &table{w: p.W, names: names, width: p.Width, bold: p.Bold}
}

// Flush writes the rows that are held back.
func (p *Printer) Flush() error {
	if p.messages != nil {
		if err := p.messages.flush(); err != nil {
			return err
		}
	}

	if p.table != nil {
		return p.table.flush()
	}
	if p.file != nil {
		return p.file.Close() // JSON Lines and CSV have no trailer, so more rows may follow
	}
	return nil
}

// Finish writes what is known only when everything is read.
func (p *Printer) Finish(a *Answer) error {
	if a.Count {
		_, err := fmt.Fprintln(p.W, a.Matched)
		return err
	}
	var err error
	if !a.Lists() {
		err = p.writeTally(a)
	} else if err = p.beginFile(a); err == nil { // a CSV without rows still has its header line
		err = a.Finish()
	}
	if err != nil {
		return err
	}
	return p.Flush()
}

func (p *Printer) writeTally(a *Answer) error {
	if a.Failures && p.Format == Table {
		return p.writeCauses(a)
	}

	names, rows, err := a.tally()
	if err != nil {
		return err
	}
	switch p.Format {
	case Table:
		p.table = p.newTable(names)
		for i := 0; i < len(rows) && err == nil; i++ {
			err = p.table.add(rows[i])
		}
	case CSV:
		records := [][]string{names}
		for _, row := range rows {
			record := make([]string, len(row))
			for i, c := range row {
				record[i] = export.TextCell([]byte(c.text))
			}
			records = append(records, record)
		}
		err = csv.NewWriter(p.W).WriteAll(records)
	default:
		for i := 0; i < len(rows) && err == nil; i++ {
			_, err = p.W.Write(append(appendObject(nil, names, rows[i]), '\n'))
		}
	}
	return err
}

func appendObject(line []byte, names []string, row []cell) []byte {
	line = append(line, '{')
	for i, c := range row {
		switch line = typedjson.AppendMember(line, names[i]); {
		case c.null:
			line = append(line, "null"...)
		case c.number || c.json != "":
			line = append(line, cmp.Or(c.json, c.text)...)
		default:
			line = typedjson.AppendOctets(line, []byte(c.text))
		}
	}
	return append(line, '}')
}
