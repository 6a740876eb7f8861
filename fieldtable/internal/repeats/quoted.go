package repeats

import (
	"strconv"
	"strings"
	"unicode/utf8"
)

// quoted searches a string that holds JSON, as a wrapper's copy of a body or of its headers often does.
func (f *finder) quoted(in scope) {
	from := f.at + 1
	closed := f.skipString()
	raw := f.text[from:f.at]
	if closed {
		raw = raw[:len(raw)-1]
	}
	if !f.beginsContainer(raw) {
		return
	}
	if in.quoting == maxQuoting {
		if f.Member != nil {
			f.edits = f.appendEdit(f.edits, from-1, closed)
		}
		return
	}

	in.quoting++
	text, _ := unescape(raw, false)
	edits := f.find(text, in)
	if len(edits) == 0 {
		return
	}

	_, offsets := unescape(raw, true)
	for _, e := range edits {
		if e.form != asterisks {
			e.form = asZero // a quote would have to be escaped
		}
		e.From, e.To = from+offsets[e.From], from+offsets[e.To]
		if e.From < e.To {
			f.edits = append(f.edits, e)
		}
	}
}

// beginsContainer reports whether the text of a string begins with an object or an array, perhaps after white space.
func (f *finder) beginsContainer(raw []byte) bool {
	for len(raw) > 0 {
		r, size := utf8.DecodeRune(raw)
		if r == '\\' && !f.Former {
			r, size = readEscape(raw)
		}
		if f.Former || !strings.ContainsRune(space+byteOrderMark, r) {
			return r == '{' || r == '['
		}
		raw = raw[size:]
	}
	return false
}

// unescape returns the text of a string. offsets has, for each of its bytes and for its end, the position in raw.
func unescape(raw []byte, withOffsets bool) (text []byte, offsets []int) {
	text = make([]byte, 0, len(raw))
	for at := 0; at < len(raw); {
		size := 1
		if raw[at] == '\\' {
			var r rune
			r, size = readEscape(raw[at:])
			text = utf8.AppendRune(text, r)
		} else {
			text = append(text, raw[at])
		}

		for withOffsets && len(offsets) < len(text) {
			offsets = append(offsets, at)
		}
		at += size
	}

	if withOffsets {
		offsets = append(offsets, len(raw))
	}
	return text, offsets
}

func readEscape(escape []byte) (r rune, size int) {
	const unicodeSize = len(`\u0022`)

	if len(escape) == 1 {
		return '\\', 1
	}
	if escape[1] == 'u' && len(escape) >= unicodeSize {
		if n, err := strconv.ParseUint(string(escape[2:unicodeSize]), 16, 16); err == nil {
			return rune(n), unicodeSize
		}
	}
	if i := strings.IndexByte("bfnrt", escape[1]); i >= 0 {
		return rune("\b\f\n\r\t"[i]), 2
	}
	return rune(escape[1]), 2
}
