// Package preview chooses the fields that the rows of a list show.
package preview

import (
	"cmp"
	"encoding/hex"
	"maps"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/views/listing"
)

// A row shows the values that tell its message from the others of the page: who published it, why
// it died, and the headers whose values differ.
const (
	maxTelling      = 12  // operands that a page looks at
	maxTold         = 6   // values in a row
	maxToldBytes    = 60  // of a value
	maxTellingBytes = 400 // of the operands' texts, which the address of the live feed has
	maxLookedAt     = 64  // headers of a message that are looked at
)

// alwaysTelling are the operands that come first wherever they differ, with the word for them.
var alwaysTelling = [...]struct{ operand, word string }{
	{"$failure.reason", "failed"},
	{"$app_id", "from"},
	{"$type", "type"},
}

// Fields are the operands whose values tell messages apart, the most useful first.
func Fields(ms []archive.Message, dialectOf func(archive.Message) *fieldtable.Dialect) []*query.Operand {
	var first []string
	spread := newSpread()
	var scratch query.Scratch
	for _, always := range alwaysTelling {
		o, err := query.CompileOperand(always.operand)
		if err != nil {
			continue
		}
		for _, m := range ms {
			if c := o.Cell(m, dialectOf(m), &scratch); c.Set && !c.Removed {
				spread.add(always.operand, string(c.Text))
			}
		}
		if v := spread.of[always.operand]; v != nil && len(v.values) > 1 {
			first = append(first, always.operand)
		}
		delete(spread.of, always.operand)
	}
	for _, m := range ms {
		encoded, _ := m.Unwrapped().HeaderTable()
		scan := fieldtable.View(encoded, dialectOf(m)).Scan()
		for i := 0; i < maxLookedAt && scan.Next(); i++ {
			if f := scan.Field(); scalar(f.Value) && !ofBroker(f.Name) {
				spread.add(query.Name(f.Name), string(CellText(f.Value)))
			}
		}
	}
	var os []*query.Operand
	size := 0
	for _, text := range append(first, spread.useful(len(ms))...) {
		o, err := query.CompileOperand(text)
		if size += len(text); err != nil || size > maxTellingBytes || len(os) == maxTelling {
			break
		}
		os = append(os, o)
	}
	return os
}

// scalar reports whether a value is short enough to stand in a row whole.
func scalar(v fieldtable.Value) bool {
	switch v.Kind() {
	case fieldtable.KindInvalid, fieldtable.KindBytes, fieldtable.KindVoid, fieldtable.KindTable, fieldtable.KindArray:
		return false
	}
	return true
}

// ofBroker reports whether a broker sets the header, to say again what x-death or the number of the
// message say.
func ofBroker(name []byte) bool {
	n := string(name)
	return strings.HasPrefix(n, "x-first-death-") || strings.HasPrefix(n, "x-last-death-") || n == "x-stream-offset"
}

// spread is how the values of operands are spread over messages.
type spread struct{ of map[string]*valuesOf }

type valuesOf struct {
	place  int // among the operands, in the order that they were met
	rows   int
	bytes  int
	values map[string]struct{}
}

func newSpread() spread { return spread{make(map[string]*valuesOf)} }

func (s spread) add(operand, value string) {
	v := s.of[operand]
	if v == nil {
		v = &valuesOf{place: len(s.of), values: make(map[string]struct{})}
		s.of[operand] = v
	}
	v.rows++
	v.bytes += len(value)
	v.values[value] = struct{}{}
}

// useful are the operands that tell n messages apart: first those whose values make groups, then
// short ones that nearly each message has for itself. Long ones, such as trace ids, tell nothing
// to a reader.
func (s spread) useful(n int) []string {
	rank := func(operand string) int {
		v := s.of[operand]
		switch distinct := len(v.values); {
		case distinct == 1 && v.rows == n && n > 1:
			return 0 // all have it
		case distinct > 1 && 2*distinct <= v.rows:
			return 3
		case v.bytes <= 24*v.rows:
			return min(distinct, 2)
		}
		return 0
	}
	names := slices.DeleteFunc(slices.Collect(maps.Keys(s.of)), func(o string) bool { return rank(o) == 0 })
	slices.SortFunc(names, func(a, b string) int {
		return cmp.Or(cmp.Compare(rank(b), rank(a)), cmp.Compare(s.of[b].rows, s.of[a].rows),
			cmp.Compare(s.of[a].place, s.of[b].place))
	})
	return names
}

// Values are the values of a message under these operands, as far as it has them.
func Values(m archive.Message, by []*query.Operand, d *fieldtable.Dialect, scratch *query.Scratch) []listing.Told {
	var all []listing.Told
	for _, o := range by {
		c := o.Cell(m, d, scratch)
		if !c.Set || c.Removed || len(c.Text) == 0 {
			continue
		}
		all = append(all, listing.Told{Name: Label(o), Value: string(kit.Clip(c.Text, maxToldBytes))})
		if len(all) == maxTold {
			break
		}
	}
	return all
}

// Label is what a row calls an operand.
func Label(o *query.Operand) string {
	for _, always := range alwaysTelling {
		if o.String() == always.operand {
			return always.word
		}
	}
	return o.String()
}

// Compile compiles the operands that an address names; what does not read is left out.
func Compile(texts []string) (os []*query.Operand) {
	for _, text := range texts[:min(len(texts), maxTelling)] {
		if o, err := query.CompileOperand(text); err == nil {
			os = append(os, o)
		}
	}
	return os
}

// MaxCellBytes is how much of a long value a cell gets to show.
const MaxCellBytes = 1 << 10

// CellText is the displayed text of v, its beginning where it is long.
func CellText(v fieldtable.Value) []byte {
	if text, ok := v.Text(); ok {
		return text[:min(len(text), MaxCellBytes)]
	}
	if octets, ok := v.Bytes(); ok {
		return hex.AppendEncode(nil, octets[:min(len(octets), MaxCellBytes/2)])
	}
	return v.AppendText(nil)
}
