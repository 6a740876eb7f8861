package export

import (
	"bufio"
	"bytes"
	"encoding/csv"
	"io"
	"strings"
)

// emptyText stands for a value that is present and empty. No cell can have these bytes, as cells are UTF-8.
const emptyText = "\xff"

// excelDigits is how many digits of a number Excel keeps.
const excelDigits = 15

// csvLines writes the lines of a CSV file. Unlike encoding/csv alone, it writes an empty text as "" and an
// absent value as nothing, which is how PostgreSQL and DuckDB tell them apart.
type csvLines struct {
	out     *bufio.Writer
	excel   bool
	line    bytes.Buffer
	encoder *csv.Writer // writes to line
}

func newCSVLines(w io.Writer, excel bool) *csvLines {
	l := &csvLines{out: bufio.NewWriter(w), excel: excel}
	l.encoder = csv.NewWriter(&l.line)
	if excel {
		// Without a byte order mark Excel assumes the system's code page. An error shows at the next write.
		_, _ = l.out.WriteString("\ufeff")
	}
	return l
}

func (l *csvLines) write(cells []string) error {
	l.line.Reset()
	if err := l.encoder.Write(cells); err != nil {
		return err
	}
	l.encoder.Flush()
	_, err := l.out.Write(bytes.ReplaceAll(l.line.Bytes(), []byte(emptyText), []byte(`""`)))
	return err
}

// value returns the cell for a value that is present.
func (l *csvLines) value(cell string) string {
	if cell == "" && !l.excel {
		return emptyText
	} else if cell == "" {
		return `=""`
	}
	return l.text(cell)
}

// text keeps Excel from taking a text for a number or a date. The formula that does so is only used for
// characters that cannot end its string.
func (l *csvLines) text(cell string) string {
	const longestInFormula = 255
	if l.excel && len(cell) <= longestInFormula && strings.ContainsAny(cell, "0123456789") &&
		strings.Trim(cell, "0123456789 .,:/%+-eE") == "" {
		return `="` + cell + `"`
	}
	return cell
}

// number returns a number bare, with its sign, unless Excel would round it.
func (l *csvLines) number(cell string) string {
	if len(strings.TrimPrefix(strings.Replace(cell, ".", "", 1), "-")) > excelDigits {
		return l.text(cell)
	}
	return cell
}
