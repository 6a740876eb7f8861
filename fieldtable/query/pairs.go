package query

import (
	"bytes"

	"github.com/headerglass/headerglass/fieldtable"
)

// Pair is a field or an array element in two versions of a message. It has the zero Value in a version that lacks it.
type Pair struct {
	Name          string // empty for an element
	Before, After fieldtable.Value
	// Was is the position in the earlier table or array, or -1.
	Was int
}

// Differs reports whether the versions have other bytes, or only one has the value.
func (p Pair) Differs() bool { return !bytes.Equal(p.Before.Encoded(), p.After.Encoded()) }

// MeansTheSame reports whether both values read alike, whatever their tags. Of tables and arrays it compares only the kind.
func (p Pair) MeansTheSame() bool { return meaningOf(p.Before) == meaningOf(p.After) }

// Inside pairs the contents of two tables or of two arrays. It returns nothing for other values.
func (p Pair) Inside() []Pair {
	if p.Before.Kind() != p.After.Kind() {
		return nil
	}
	if before, ok := p.Before.Table(); ok {
		after, _ := p.After.Table()
		return PairFields(before, after)
	}

	before, _ := p.Before.Array()
	after, _ := p.After.Array()
	var pairs []Pair
	for scan := before.Scan(); scan.Next(); {
		pairs = append(pairs, Pair{Before: scan.Value(), Was: len(pairs)})
	}
	for i, scan := 0, after.Scan(); scan.Next(); i++ {
		if i == len(pairs) {
			pairs = append(pairs, Pair{Was: -1})
		}
		pairs[i].After = scan.Value()
	}
	return pairs
}

// PairFields returns the fields that only before has, and then those of after in their order. Of a repeated name, it
// pairs the fields with the same bytes first, then those with the same meaning, and the rest in their order.
func PairFields(before, after fieldtable.Table) []Pair {
	var unpaired, pairs []Pair
	for scan := before.Scan(); scan.Next(); {
		unpaired = append(unpaired, Pair{Name: string(scan.Name()), Before: scan.Value(), Was: len(unpaired)})
	}
	for scan := after.Scan(); scan.Next(); {
		pairs = append(pairs, Pair{Name: string(scan.Name()), After: scan.Value(), Was: -1})
	}

	unpaired = pairBy(unpaired, pairs, func(v fieldtable.Value) string { return string(v.Encoded()) })
	unpaired = pairBy(unpaired, pairs, meaningOf)
	unpaired = pairBy(unpaired, pairs, func(fieldtable.Value) string { return "" })
	return append(unpaired, pairs...)
}

// pairBy completes pairs from the earlier fields that have their name and likeness, and returns the fields that remain.
func pairBy(earlier, pairs []Pair, likeness func(fieldtable.Value) string) (remaining []Pair) {
	open := map[[2]string][]int{}
	for i, p := range pairs {
		if p.Was < 0 {
			key := [2]string{p.Name, likeness(p.After)}
			open[key] = append(open[key], i)
		}
	}

	for _, field := range earlier {
		key := [2]string{field.Name, likeness(field.Before)}
		if len(open[key]) == 0 {
			remaining = append(remaining, field)
			continue
		}

		p := &pairs[open[key][0]]
		p.Before, p.Was = field.Before, field.Was
		open[key] = open[key][1:]
	}
	return remaining
}

func meaningOf(v fieldtable.Value) string {
	if kind := v.Kind(); kind == fieldtable.KindTable || kind == fieldtable.KindArray {
		return "a " + kind.String()
	}
	return "the text " + string(v.AppendText(nil))
}
