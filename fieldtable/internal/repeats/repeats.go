// Package repeats finds the places where JSON text repeats the headers and properties of a message, as the wrappers of
// EasyNetQ, MassTransit and Sneakers do, and overwrites them. The text keeps its length, and valid JSON stays valid. It
// also finds the named members of JSON and MessagePack, and the verbatim repeats of all such values in any text.
//
// The text is a publisher's, and may be truncated or damaged. So nothing is validated, and the search goes on after
// whatever it does not understand.
package repeats

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/internal/jsonpath"
)

// Rules say which values are wanted.
type Rules struct {
	// Header reports whether the value of a header of this name is.
	Header func(name []byte) bool
	// Properties are names such as user_id, which also stands for UserId and user-id.
	Properties []string
	// Member reports the same of a member at any depth. It may be nil.
	Member func(name []byte) bool
	// Former finds only what release c38b438 did.
	Former bool
}

// NamesHeaders reports whether a member or a header of this name holds the headers of a message.
func (r *Rules) NamesHeaders(name []byte) bool {
	return spells(name, "headers") || (!r.Former && spells(name, "original_headers"))
}

// Place says what is known of a text from outside it.
type Place struct {
	// Wrapper: it wraps a message, even if it has no member "headers".
	Wrapper bool
	// Headers: it is the value of a header or member "headers".
	Headers bool
}

const (
	// maxDepth bounds the recursion. A value that lies deeper, and may hold a wanted one, is overwritten.
	maxDepth = 1000
	// maxQuoting is how often JSON may be quoted as a string inside JSON. Each level is a copy.
	maxQuoting = 4

	byteOrderMark = "\ufeff"
	space         = " \t\r\n"
)

// MayBeJSON reports whether a text that begins with these bytes can repeat anything.
func MayBeJSON(beginning []byte) bool {
	if len(beginning) > 0 && '#' <= beginning[0] && beginning[0] <= 'z' { // most headers
		return beginning[0] == '['
	}

	rest := content(beginning)
	return len(rest) == 0 || rest[0] == '{' || rest[0] == '[' || rest[0] == '"'
}

func content(text []byte) []byte {
	return bytes.TrimLeft(bytes.TrimPrefix(text, []byte(byteOrderMark)), space)
}

// Readable reports whether Find is sure to find all that a wrapper repeats. whole is false if text is only its beginning.
func Readable(text []byte, whole bool) bool {
	rest := content(text)
	if len(rest) == 0 {
		return true
	}
	return (rest[0] == '{' || rest[0] == '[') && (!whole || json.Valid(rest))
}

// Find returns the values to overwrite. One may lie inside another that follows it.
func (r *Rules) Find(text []byte, at Place) []Edit {
	if !MayBeJSON(text) {
		return nil
	}
	return r.find(text, scope{wrapper: at.Wrapper, headers: at.Headers, list: at.Headers})
}

func (r *Rules) find(text []byte, in scope) []Edit {
	f := finder{Rules: r, text: text}
	for f.at = len(text) - len(content(text)); f.skipSeparators(); {
		f.value(in)
	}
	return f.edits
}

// scope is what the names around a value say about it.
type scope struct {
	depth, quoting int

	wrapper    bool // an object here has a message's properties, or a member that does
	properties bool // it has them if the object around it is a wrapper
	headers    bool // anywhere below a member "headers"
	list       bool // the value of that member itself
	pair       bool // an element of that, which may be ["name", value]
	deaths     bool // anywhere below x-death
	keys       bool // the routing keys of x-death, of which all but the first come from CC
}

type finder struct {
	*Rules
	text  []byte
	at    int
	edits []Edit
	// pending are values with the name of a property, in objects that may yet turn out to be wrappers.
	pending []Edit
}

// skipSeparators reports whether anything follows.
func (f *finder) skipSeparators() bool {
	for f.at < len(f.text) && isSeparator(f.text[f.at]) {
		f.at++
	}
	return f.at < len(f.text)
}

func isSeparator(c byte) bool { return c <= ' ' || c == ',' || c == ':' }

func isCloser(c byte) bool { return c == '}' || c == ']' }

// next moves to the next part of an object or array, or past its end.
func (f *finder) next() bool {
	if !f.skipSeparators() {
		return false
	}
	if isCloser(f.text[f.at]) {
		f.at++
		return false
	}
	return true
}

// value searches the value that begins here, and moves on by at least one byte.
func (f *finder) value(in scope) {
	in.depth++
	first := f.text[f.at]

	switch {
	case in.depth > maxDepth && (in.headers || f.Member != nil):
		f.remove()
	case in.depth > maxDepth:
		f.skip()
	case first == '{':
		f.object(in)
	case first == '[':
		f.array(in)
	case first == '"':
		f.quoted(in)
	default:
		f.skip()
	}
}

// remove has the value that begins here overwritten.
func (f *finder) remove() {
	from := f.at
	closed := f.skip()
	f.edits = f.appendEdit(f.edits, from, closed)
}

func (f *finder) array(in scope) {
	inner := scope{depth: in.depth, quoting: in.quoting, wrapper: in.wrapper, headers: in.headers, pair: in.list, deaths: in.deaths}
	removeRest := in.keys

	f.at++
	for i := 0; f.next(); i++ {
		if i > 0 && removeRest {
			f.remove()
			continue
		}

		from := f.at
		f.value(inner)
		if i == 0 && in.pair {
			removeRest = f.namesHeader(from)
		}
	}
}

// namesHeader reports whether the value that has just ended is a string with the name of a wanted header.
func (f *finder) namesHeader(from int) bool {
	return f.text[from] == '"' && f.Header(unquote(f.text[from:f.at]))
}

func (f *finder) object(in scope) {
	earlier := len(f.pending)
	wraps := in.wrapper
	var entry listEntry

	f.at++
	for f.next() {
		name, ok := f.name(in)
		if !ok {
			continue
		}

		from := f.at
		inner := f.scopeOf(name, in)
		wraps = wraps || (inner.list && f.text[from] != '[')
		if (in.headers && f.Header(name)) || (in.deaths && f.isExpiration(name)) || (f.Member != nil && f.Member(name)) {
			f.remove()
			continue
		}

		f.value(inner)
		if !in.headers && f.isProperty(name) {
			f.pending = f.appendEditOfLast(f.pending, from)
		}
		if in.pair {
			entry.add(f, name, from)
		}
	}

	if entry.wanted {
		f.edits = append(f.edits, entry.value...)
	}
	if wraps {
		f.edits = append(f.edits, f.pending[earlier:]...)
	}
	if wraps || !in.properties {
		f.pending = f.pending[:earlier]
	}
}

// name reads a member up to its value. If there is no such member, it has searched what is there instead.
func (f *finder) name(in scope) (name []byte, ok bool) {
	from := f.at
	if f.text[from] != '"' {
		f.value(scope{depth: in.depth, quoting: in.quoting, headers: in.headers})
		return nil, false
	}

	f.skip()
	name = unquote(f.text[from:f.at])
	if rest := bytes.TrimLeft(f.text[f.at:], space); len(rest) == 0 || rest[0] != ':' {
		return nil, false
	}
	return name, f.skipSeparators() && !isCloser(f.text[f.at])
}

func (f *finder) scopeOf(name []byte, in scope) scope {
	inner := scope{depth: in.depth, quoting: in.quoting, headers: in.headers, deaths: in.deaths}

	switch {
	case f.NamesHeaders(name):
		inner.headers, inner.list = true, true
	case spells(name, "basic_properties"):
		inner.wrapper = true
	case spells(name, "properties"), spells(name, "message_properties"), spells(name, "props"):
		inner.properties = true
	case in.headers && spells(name, "x-death"):
		inner.deaths = true
	case in.deaths && spells(name, "routing-keys"):
		inner.keys = f.Header([]byte("CC"))
	case spells(name, "value"), spells(name, "$values"): // EasyNetQ's serializers put an array beside its type
		inner.keys = in.keys
	}
	return inner
}

func (f *finder) isProperty(name []byte) bool {
	return slices.ContainsFunc(f.Properties, func(property string) bool { return spells(name, property) })
}

func (f *finder) isExpiration(name []byte) bool {
	return spells(name, "original-expiration") && slices.Contains(f.Properties, "expiration")
}

// spells reports whether name is a word in lower case, in any case and with or without its separators.
func spells(name []byte, word string) bool {
	for _, c := range name {
		if 'A' <= c && c <= 'Z' {
			c += 'a' - 'A'
		}
		if word != "" && (word[0] == '_' || word[0] == '-') {
			word = word[1:]
			if c == '_' || c == '-' {
				continue
			}
		}
		if word == "" || word[0] != c {
			return false
		}
		word = word[1:]
	}
	return word == ""
}

// listEntry is an element of "headers" such as {"key": "authorization", "value": "secret"}.
type listEntry struct {
	wanted bool
	value  []Edit
}

// add takes the member whose value has just ended.
func (e *listEntry) add(f *finder, name []byte, from int) {
	switch {
	case spells(name, "key"), spells(name, "name"):
		e.wanted = e.wanted || f.namesHeader(from)
	case spells(name, "value"):
		e.value = f.appendEditOfLast(e.value, from)
	}
}

// skip moves past the value that begins here. closed is false if the text ends inside it.
func (f *finder) skip() (closed bool) {
	switch f.text[f.at] {
	case '"':
		return f.skipString()
	case '{', '[':
		return f.skipContainer()
	}

	for f.at++; f.at < len(f.text); f.at++ {
		if c := f.text[f.at]; isSeparator(c) || strings.IndexByte(`{}[]"`, c) >= 0 {
			return true
		}
	}
	return false
}

func (f *finder) skipString() (closed bool) {
	for f.at++; ; {
		n := bytes.IndexByte(f.text[f.at:], '"')
		if n < 0 {
			f.at = len(f.text)
			return false
		}

		before := f.text[f.at : f.at+n]
		f.at += n + 1
		if backslashes := len(before) - len(bytes.TrimRight(before, `\`)); backslashes%2 == 0 {
			return true
		}
	}
}

func (f *finder) skipContainer() (closed bool) {
	for depth := 0; f.at < len(f.text); {
		switch f.text[f.at] {
		case '"':
			f.skipString()
			continue
		case '{', '[':
			depth++
		case '}', ']':
			depth--
		}

		f.at++
		if depth == 0 {
			return true
		}
	}
	return false
}

// unquote returns the text of a string that is given with its quotes.
func unquote(quoted []byte) []byte {
	if bytes.IndexByte(quoted, '\\') < 0 {
		return bytes.TrimSuffix(quoted[1:], []byte(`"`))
	}
	text, _ := jsonpath.Value(quoted).AppendText(nil)
	return text
}
