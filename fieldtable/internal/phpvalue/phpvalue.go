// Package phpvalue finds values in the output of PHP's serialize by skipping those before them. It builds no
// objects, and reads what there is of a text that was cut off.
package phpvalue

import (
	"bytes"
	"iter"
)

// Value is a text that begins with a value. It is nil for one that is missing.
type Value []byte

// maxDepth limits the recursion. PHP's own default is 4096.
const maxDepth = 512

// number reads the digits before a delimiter.
func number(b []byte, delimiter byte) (n int, rest []byte, ok bool) {
	const maxDigits = 9
	end := bytes.IndexByte(b[:min(len(b), maxDigits+1)], delimiter)
	if end < 0 {
		return 0, nil, false
	}
	for _, digit := range b[:end] {
		if digit < '0' || digit > '9' {
			return 0, nil, false
		}
		n = 10*n + int(digit-'0')
	}
	return n, b[end+1:], end > 0
}

// sized reads LENGTH:"TEXT" and so many bytes after it. The quotes may be braces.
func sized(b []byte, trailing int) (text, rest []byte, ok bool) {
	n, b, ok := number(b, ':')
	if !ok || len(b) < n+2+trailing {
		return nil, nil, false
	}
	return b[1 : 1+n], b[n+2+trailing:], true
}

func (v Value) kind() byte {
	if len(v) < 2 {
		return 0
	}
	return v[0]
}

// Text returns a string, or nil.
func (v Value) Text() []byte {
	if v.kind() != 's' {
		return nil
	}
	text, _, _ := sized(v[2:], 1)
	return text
}

// open returns the number of entries of an array or an object, and the text from its first key on.
func (v Value) open() (n int, rest Value, ok bool) {
	switch v.kind() {
	case 'a':
		rest, ok = v[2:], true
	case 'O':
		_, rest, ok = sized(v[2:], 1)
	}
	if ok {
		n, rest, ok = number(rest, ':')
	}
	if !ok || len(rest) == 0 {
		return 0, nil, false
	}
	return n, rest[1:], true
}

// skip returns the text after v. visit, if set, sees v and every value in it, but no key.
func (v Value) skip(depth int, visit func(Value)) (rest Value, ok bool) {
	if visit != nil {
		visit(v)
	}
	switch v.kind() {
	case 'N', 'b', 'i', 'd', 'r', 'R':
		_, rest, ok = bytes.Cut(v, []byte(";"))
	case 's', 'E':
		_, rest, ok = sized(v[2:], 1)
	case 'C':
		if _, rest, ok = sized(v[2:], 1); ok {
			_, rest, ok = sized(rest, 0)
		}
	case 'a', 'O':
		var n int
		n, rest, ok = v.open()
		for ok = ok && depth < maxDepth; ok && n > 0; n-- {
			if rest, ok = rest.skip(depth+1, nil); ok {
				rest, ok = rest.skip(depth+1, visit)
			}
		}
		if ok {
			rest, ok = bytes.CutPrefix(rest, []byte("}"))
		}
	}
	return rest, ok
}

// Uint returns an integer that is not negative, or 0.
func (v Value) Uint() uint64 {
	digits, ok := bytes.CutPrefix(v, []byte("i:"))
	if n, _, whole := number(digits, ';'); ok && whole && n > 0 {
		return uint64(n)
	}
	return 0
}

// Entries returns the keys and values of an array or an object.
func (v Value) Entries() iter.Seq2[Value, Value] {
	return func(yield func(key, value Value) bool) {
		for n, key, ok := v.open(); ok && n > 0; n-- {
			value, whole := key.skip(0, nil)
			if !whole || !yield(key, value) {
				return
			}
			key, ok = value.skip(0, nil)
		}
	}
}

// Member returns the value of a key, or of a property whatever its visibility.
func (v Value) Member(name string) Value {
	for key, value := range v.Entries() {
		if text := key.Text(); string(text[bytes.LastIndexByte(text, 0)+1:]) == name {
			return value
		}
	}
	return nil
}

// Last returns the last value of an array.
func (v Value) Last() (last Value) {
	for _, value := range v.Entries() {
		last = value
	}
	return last
}
