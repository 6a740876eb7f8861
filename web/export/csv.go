package export

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/typedjson"
	"github.com/headerglass/headerglass/web/internal/preview"
)

// spreadsheet is a line a message: the facts, then the values at the paths selected. It reads a
// table only as far as these.
func spreadsheet() Format {
	return csvFormat("csv", "CSV", "number, times, route and sizes, then the columns shown", false)
}

// excelSheet is a CSV that Excel opens without changing a value.
func excelSheet() Format {
	return csvFormat("excel.csv", "CSV for Excel", "the same with dates in UTC; keeps accents, leading zeros and long ids", true)
}

func csvFormat(extension, label, use string, excel bool) Format {
	return Format{
		Extension: extension,
		Type:      "text/csv; charset=utf-8",
		Label:     label,
		Use:       use,
		Columns:   true,
		Begin: func(w io.Writer, s Selection) (Writer, error) {
			c := &csvWriter{w: newCSVLines(w, excel), columns: s.Columns, dialect: s.dialect}
			if c.sourced = s.Sourced; c.sourced {
				c.cells = append(c.cells, "source")
			}
			c.cells = append(c.cells,
				"seq",
				"received",
				"exchange",
				"routing_key",
				"redelivered",
				"header_count",
				"header_bytes",
				"body_bytes",
			)
			paths := s.Paths
			if len(s.Shown) > 0 {
				c.shown, paths = shownColumns(s)
			}
			for _, path := range paths {
				c.cells = append(c.cells, TextCell([]byte(path)))
			}
			return c, c.w.write(c.cells)
		},
	}
}

// maxCell is how many octets a value may have that is written: more than a spreadsheet takes.
const maxCell = 128 << 10

type csvWriter struct {
	w       *csvLines
	columns []*query.Operand
	shown   *preview.Layout // replaces columns
	dialect func(archive.Message) *fieldtable.Dialect
	sourced bool // each line begins with the message's source
	scratch query.Scratch
	cells   []string
}

func (c *csvWriter) Write(m archive.Message) error {
	facts := m.Unwrapped()
	encoded, _ := facts.HeaderTable()
	c.cells = c.cells[:0]
	if c.sourced {
		c.cells = append(c.cells, m.Origin().Source)
	}
	c.cells = append(c.cells,
		strconv.FormatUint(m.Seq(), 10),
		m.Received().UTC().Format(time.RFC3339Nano),
		c.w.text(TextCell(facts.Exchange())),
		c.w.text(TextCell(facts.RoutingKey())),
		strconv.FormatBool(m.Redelivered()),
		strconv.Itoa(facts.Marks().HeaderCount),
		strconv.Itoa(len(encoded)),
		strconv.FormatUint(facts.BodySize(), 10))
	if c.shown != nil {
		for i := range c.shown.Columns {
			c.cells = append(c.cells, c.shownCell(&c.shown.Columns[i], m))
		}
		return c.w.write(c.cells)
	}
	for _, o := range c.columns {
		v := o.Cell(m, c.dialect(m), &c.scratch)
		c.cells = append(c.cells, cmp.Or(c.dateCell(o, &v, m), c.cell(v, valueCell)))
	}
	return c.w.write(c.cells)
}

// dateCell writes a time in the form that Excel reads as a date. It is "" for other values, and in a plain CSV file.
func (c *csvWriter) dateCell(o *query.Operand, v *query.Cell, m archive.Message) string {
	const firstYear, lastYear = 1900, 9999 // of Excel

	if !c.w.excel || o == nil {
		return ""
	}

	at := preview.MomentOf(o, v, m.Unwrapped(), cmp.Or(c.dialect(m), fieldtable.Lenient())).UTC()
	if at.Year() < firstYear || at.Year() > lastYear {
		return ""
	}
	return at.Format(time.DateTime + ".999")
}

// cell writes v, and leaves a header's value that is no number to ofHeader.
func (c *csvWriter) cell(v query.Cell, ofHeader func(fieldtable.Value) string) string {
	switch {
	case v.NoFields:
		return "(not JSON)"
	case v.Damaged:
		return "(damaged)"
	case !v.Set:
		return ""
	case v.Removed:
		return "(redacted)"
	case v.Number:
		return c.w.number(string(v.Text))
	case v.IsHeader() && len(v.Value.Raw()) > maxCell:
		return fmt.Sprintf("(%d octets, too long for a cell)", len(v.Value.Raw()))
	case v.IsHeader():
		return c.w.value(ofHeader(v.Value))
	}
	return c.w.value(TextCell(v.Text))
}

func (c *csvWriter) Close() error { return c.w.out.Flush() }

// valueCell is a value that is no number as a cell. Tables and arrays are typed JSON.
func valueCell(v fieldtable.Value) string {
	switch v.Kind() {
	case fieldtable.KindLongStr, fieldtable.KindShortStr:
		text, _ := v.Text()
		return TextCell(text)
	case fieldtable.KindBytes, fieldtable.KindChar8:
		return hexCell(v.Raw())
	case fieldtable.KindTable, fieldtable.KindArray:
		return inertCell(string(typedjson.AppendValue(nil, v)))
	case fieldtable.KindFloat32, fieldtable.KindFloat64: // NaN and infinities: no other is left
		return inertCell(string(v.AppendText(nil)))
	case fieldtable.KindVoid:
		return "null"
	}
	return string(v.AppendText(nil))
}

// TextCell returns a publisher's text as a CSV cell that no spreadsheet runs as a formula.
func TextCell(b []byte) string {
	if !utf8.Valid(b) {
		return hexCell(b) + " (not UTF-8)"
	}
	return inertCell(string(b))
}

// hexCell begins with a word, because a spreadsheet would take hexadecimal digits such as 12e5 for
// a number.
func hexCell(b []byte) string { return "hex:" + hex.EncodeToString(b) }

// inertCell puts an apostrophe before a text that a spreadsheet would take for a formula, also when
// it stands behind what is not seen. The characters are those of the OWASP page on CSV injection,
// with their full-width and small forms.
func inertCell(s string) string {
	if strings.HasPrefix(s, "\t") || strings.HasPrefix(s, "\r") || strings.HasPrefix(s, "\n") {
		return "'" + s
	}
	visible := strings.TrimLeftFunc(s, func(r rune) bool {
		return unicode.IsSpace(r) || unicode.IsControl(r) || unicode.Is(unicode.Cf, r)
	})
	if r, _ := utf8.DecodeRuneInString(visible); visible != "" && strings.ContainsRune("=+-@＝＋－＠﹦﹢﹣﹫−", r) {
		return "'" + s
	}
	return s
}
