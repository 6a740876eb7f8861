// Package jsonpath finds values in JSON text by skipping the others. It allocates nothing and does
// not validate: in text that is truncated or invalid it finds what comes before the damage.
package jsonpath

import (
	"bytes"
	"iter"
	"strconv"
	"unicode/utf16"
	"unicode/utf8"
)

// Value is JSON text that begins with a value. What follows the value is ignored. Nil is absent.
type Value []byte

// Member returns the first member of an object with this name. Names are compared as written, so one
// with escapes does not match.
func (v Value) Member(name string) Value {
	for key, value := range v.Members() {
		if string(key) == name {
			return value
		}
	}
	return nil
}

// Members returns the members of an object, with their names as written.
func (v Value) Members() iter.Seq2[[]byte, Value] {
	return func(yield func([]byte, Value) bool) { v.eachMember(yield) }
}

func (v Value) eachMember(yield func([]byte, Value) bool) {
	rest, ok := bytes.CutPrefix(skipSpace(v), []byte("{"))
	for ok {
		key := skipSpace(rest)
		after := skipValue(key)
		if rest, ok = bytes.CutPrefix(skipSpace(after), []byte(":")); !ok {
			break
		}
		if n := len(key) - len(after); n >= 2 && key[0] == '"' && !yield(key[1:n-1], skipSpace(rest)) {
			return
		}
		rest, ok = bytes.CutPrefix(skipSpace(skipValue(skipSpace(rest))), []byte(","))
	}
}

// Raw returns the value without what follows it, or nil if the text ends inside it.
func (v Value) Raw() []byte {
	rest := skipValue(v)
	if rest == nil {
		return nil
	}
	return v[:len(v)-len(rest)]
}

// First returns the first element of an array.
func (v Value) First() Value {
	for element := range v.Elements() {
		return element
	}
	return nil
}

// Elements returns the elements of an array.
func (v Value) Elements() iter.Seq[Value] {
	return func(yield func(Value) bool) {
		rest, ok := bytes.CutPrefix(skipSpace(v), []byte("["))
		for ok {
			if rest = skipSpace(rest); len(rest) == 0 || rest[0] == ']' || !yield(rest) {
				return
			}
			rest, ok = bytes.CutPrefix(skipSpace(skipValue(rest)), []byte(","))
		}
	}
}

// Last returns the last element of an array.
func (v Value) Last() (last Value) {
	for element := range v.Elements() {
		last = element
	}
	return last
}

// Uint returns a number that is written as digits alone.
func (v Value) Uint() (n uint64, ok bool) {
	rest := skipValue(v)
	if rest == nil { // the digits may be cut off
		return 0, false
	}
	n, err := strconv.ParseUint(string(v[:len(v)-len(rest)]), 10, 64)
	return n, err == nil
}

// AppendText appends a string without its quotes and escapes, or as much as there is of it. ok is
// false if v is not a string.
func (v Value) AppendText(dst []byte) (_ []byte, ok bool) {
	rest, ok := bytes.CutPrefix(v, []byte(`"`))
	for ok {
		i := bytes.IndexAny(rest, `"\`)
		if i < 0 {
			return append(dst, rest...), true
		}
		dst = append(dst, rest[:i]...)
		if rest[i] == '"' || i+1 == len(rest) {
			break
		}
		var r rune
		r, rest = unescape(rest[i:])
		dst = utf8.AppendRune(dst, r)
	}
	return dst, ok
}

// unescape reads the escape at the start of b, which has at least two bytes.
func unescape(b []byte) (r rune, rest []byte) {
	if r, ok := codeUnit(b); ok {
		if low, ok := codeUnit(b[6:]); ok && utf16.DecodeRune(r, low) != utf8.RuneError {
			return utf16.DecodeRune(r, low), b[12:]
		}
		return r, b[6:]
	}
	if i := bytes.IndexByte([]byte("bfnrt"), b[1]); i >= 0 {
		return rune("\b\f\n\r\t"[i]), b[2:]
	}
	return rune(b[1]), b[2:]
}

// codeUnit reads \uXXXX.
func codeUnit(b []byte) (rune, bool) {
	if len(b) < 6 || b[0] != '\\' || b[1] != 'u' {
		return 0, false
	}
	n, err := strconv.ParseUint(string(b[2:6]), 16, 16)
	return rune(n), err == nil
}

func skipSpace(b []byte) []byte { return bytes.TrimLeft(b, " \t\r\n") }

// skipValue returns what follows the value at the start of b, or nil if the text ends inside it.
func skipValue(b []byte) []byte {
	depth := 0
	for i := 0; i < len(b); i++ {
		switch b[i] {
		case '"':
			for i++; i < len(b) && b[i] != '"'; i++ {
				if b[i] == '\\' {
					i++
				}
			}
			if i < len(b) && depth == 0 {
				return b[i+1:]
			}
		case '{', '[':
			depth++
		case '}', ']':
			depth--
			if depth == 0 {
				return b[i+1:]
			} else if depth < 0 {
				return b[i:]
			}
		case ',', ' ', '\t', '\r', '\n':
			if depth == 0 {
				return b[i:]
			}
		}
	}
	return nil
}
