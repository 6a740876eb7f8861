package query

import (
	"bytes"
	"cmp"
	"strconv"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
)

// sortKey is a value as Sort compares it.
type sortKey struct {
	class sortClass
	// number is exact; of a float it has the digits shown.
	number decimal
	text   []byte // for sortText, and for a version
}

type sortClass uint8

const (
	sortAbsent sortClass = iota // the zero sortKey
	sortVoid
	sortFalse
	sortTrue
	sortNaN
	sortLowest // -Inf
	sortNumber
	sortHighest // +Inf
	sortText
	sortOther
)

func (o *Operand) sortKey(m archive.Message, d *fieldtable.Dialect, s *Scratch) (k sortKey) {
	o.first(m, d, s, func(s *Scratch, d *datum) {
		if !d.removed {
			k = newSortKey(d, nil).clone()
		}
	})
	return k
}

// maxSortText bounds the text of a key, so that keys are small whatever the messages are.
const maxSortText = 1 << 10

// clone is the key in memory of its own.
func (k sortKey) clone() sortKey {
	k.text = bytes.Clone(k.text)
	k.number.whole, k.number.frac = bytes.Clone(k.number.whole), bytes.Clone(k.number.frac)
	return k
}

// newSortKey refers to the bytes of text, and appends those of a number to digits. A text that < takes for a number
// is one here too. A version such as 2.4.1 follows the number with which it begins, so that 2.0 stands among its kind.
func newSortKey(d *datum, digits []byte) sortKey {
	if text, ok := d.asText(); ok && len(text) <= maxSortText {
		if n, ok := parseDecimal(text); ok {
			return sortKey{class: sortNumber, number: n}
		}
		if n, ok := parseDecimal(leadingVersion(text)); ok {
			return sortKey{class: sortNumber, number: n, text: text}
		}
	}

	switch d.class {
	case classVoid:
		return sortKey{class: sortVoid}
	case classBool:
		if d.bool {
			return sortKey{class: sortTrue}
		}
		return sortKey{class: sortFalse}
	case classInt:
		return scaledKey(strconv.AppendInt(digits, d.int, 10), 0)
	case classDecimal, classTime:
		return scaledKey(strconv.AppendInt(digits, d.int, 10), d.scale)
	case classUint:
		return scaledKey(strconv.AppendUint(digits, d.uint, 10), 0)
	case classNumber:
		return scaledKey(append(digits, d.bytes...), 0)
	case classFloat:
		switch {
		case d.float != d.float:
			return sortKey{class: sortNaN}
		case d.float-d.float != 0 && d.float < 0:
			return sortKey{class: sortLowest}
		case d.float-d.float != 0:
			return sortKey{class: sortHighest}
		}
		return scaledKey(d.appendDisplayed(digits), 0)
	case classText:
		return sortKey{class: sortText, text: d.bytes[:min(len(d.bytes), maxSortText)]}
	}
	if d.value != nil {
		if octets, ok := d.value.Bytes(); ok {
			return sortKey{class: sortText, text: octets[:min(len(octets), maxSortText)]}
		}
	}
	return sortKey{class: sortOther}
}

// leadingVersion returns the 2.4 of 2.4.1 or 2.4-beta, and nil for a text that does not begin so.
func leadingVersion(text []byte) []byte {
	const digits = "0123456789"

	afterMajor := bytes.TrimLeft(text, digits)
	minor, hasDot := bytes.CutPrefix(afterMajor, []byte("."))
	rest := bytes.TrimLeft(minor, digits)
	if !hasDot || len(afterMajor) == len(text) || len(rest) == len(minor) {
		return nil
	}
	return text[:len(text)-len(rest)]
}

// scaledKey is of digits × 10^-scale.
func scaledKey(digits []byte, scale int) sortKey {
	n, _ := parseDecimal(digits)
	if n.digits() > 0 {
		n.exp -= scale
	}
	return sortKey{class: sortNumber, number: n}
}

// order is compare, turned round if descending, but for no value: it comes last either way.
func (k *sortKey) order(with *sortKey, descending bool) int {
	if k.class == sortAbsent || with.class == sortAbsent {
		return cmp.Compare(min(with.class, 1), min(k.class, 1))
	}
	if descending {
		return with.compare(k)
	}
	return k.compare(with)
}

func (k *sortKey) compare(with *sortKey) int {
	if c := cmp.Compare(k.class, with.class); c != 0 {
		return c
	}
	if k.class == sortNumber {
		if c := k.number.cmp(&with.number); c != 0 {
			return c
		}
	}
	return bytes.Compare(k.text, with.text)
}
