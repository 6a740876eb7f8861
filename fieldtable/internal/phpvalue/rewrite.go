package phpvalue

import (
	"bytes"
	"slices"
	"strconv"
)

// Without returns whole without some keys of an array in it. ok is false if the result would not be exactly what PHP
// writes for that: whole is cut off, or what stays refers to what goes.
func Without(whole, array Value, drop func(key []byte) bool) (_ []byte, ok bool) {
	var cuts []replacement
	kept, first, _ := array.open()
	for key, value := range array.Entries() {
		rest, _ := value.skip(0, nil)
		if drop(key.Text()) {
			cuts, kept = append(cuts, replacement{from: len(key), to: len(rest)}), kept-1
		}
	}
	changes, ok := renumber(whole, cuts)
	if !ok || array.kind() != 'a' {
		return nil, false
	}
	changes = slices.Concat(changes, cuts, []replacement{{len(array), len(first), "a:" + strconv.Itoa(kept) + ":{"}})
	slices.SortFunc(changes, func(a, b replacement) int { return b.from - a.from })
	var result []byte
	rest := whole
	for _, c := range changes {
		result = append(append(result, rest[:len(rest)-c.from]...), c.text...)
		rest = rest[len(rest)-c.to:]
	}
	return append(result, rest...), true
}

// replacement counts its places from the end of the text, since each Value is a suffix of that.
type replacement struct {
	from, to int
	text     string
}

// renumber returns the new references. PHP numbers the values in the order of writing, and writes an object that
// occurs again as r:NUMBER, so removing values changes the references to later ones.
func renumber(whole Value, cuts []replacement) (changes []replacement, ok bool) {
	numbers := []int{0} // the new one by the old one; 0: it is removed
	last := 0
	exact := true
	opaque := false
	rest, ok := whole.skip(0, func(v Value) {
		stays := !slices.ContainsFunc(cuts, func(c replacement) bool { return c.from >= len(v) && len(v) > c.to })
		switch kind := v.kind(); {
		case kind == 'C': // its own text may have values and references that cannot be counted
			after, _ := v.skip(0, nil)
			opaque, exact = true, exact && !bytes.Contains(bytes.ToLower(v[:len(v)-len(after)]), []byte(";r:"))
		case stays && (kind == 'r' || kind == 'R'):
			old, after, _ := number(v[2:], ';')
			if exact = exact && !opaque && old < len(numbers) && numbers[old] > 0; exact {
				changes = append(changes, replacement{len(v) - 2, len(after), strconv.Itoa(numbers[old]) + ";"})
			}
		}
		switch {
		case v.kind() == 'R': // it is the same variable, and gets no number
		case stays:
			last++
			numbers = append(numbers, last)
		default:
			numbers = append(numbers, 0)
		}
	})
	return changes, ok && len(rest) == 0 && exact
}
