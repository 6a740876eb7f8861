package body

import (
	"bytes"

	"github.com/go-json-experiment/json/jsontext"
)

// Step goes one level down: to the member Name if Index is ByName, to every element if it is Each, and
// otherwise to that element.
type Step struct {
	Name  string
	Index int
}

// Special values of Step.Index.
const (
	ByName = -1
	Each   = -2
)

// Value is a JSON value. Text is a string without quotes and escapes, and anything else as it is written.
type Value struct {
	// Kind is the first character of the value; '0' stands for every number.
	Kind byte
	Text []byte
}

// Outcome is how a search ended.
type Outcome uint8

// The outcomes.
const (
	// Finished: every value at the path was visited, or visit has stopped the search.
	Finished Outcome = iota
	// Unreadable: the text is not JSON, or ends, before that.
	Unreadable
)

// Find calls visit for the values at a path until it returns false. It skips all other values, and reads
// no further than it must. Of several members with one name, the first counts. A path that meets a string which
// holds JSON goes on into it. A Value is valid during the call.
func (d *Decoder) Find(text Text, path []Step, visit func(Value) (more bool)) Outcome {
	return d.run(search{}, text, path, visit)
}

func (d *Decoder) run(search search, text Text, path []Step, visit func(Value) bool) Outcome {
	d.begin(text.Bytes)
	search.d = &d.tokenizer
	search.end = int64(len(text.Bytes))
	if text.Whole {
		search.end = -1
	}
	// Plain text such as "404 not found" begins like JSON.
	if kind := d.tokens.PeekKind(); kind != '{' && kind != '[' && !jsontext.Value(text.Bytes).IsValid() {
		return Unreadable
	}
	search.descend(path, false, visit)
	if search.failed {
		return Unreadable
	}
	return Finished
}

func (d *tokenizer) begin(text []byte) {
	d.source = *bytes.NewBuffer(text) // which the tokenizer reads in place
	d.tokens.Reset(&d.source, jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
}

type search struct {
	d   *tokenizer
	end int64 // where truncated text ends; -1 if it is whole
	// done is set when there is no reason to read on, and failed if that reason is an error.
	done, failed bool
	// walker is set for [Walker.Walk], and goes into the values at the path.
	walker *Walker
}

func (s *search) check(err error) bool {
	if err != nil {
		s.done, s.failed = true, true
	}
	return !s.done
}

// skip passes over the next value. ReadValue does that in place and in one loop, where SkipValue reads
// token by token.
func (s *search) skip() {
	_, err := s.d.tokens.ReadValue()
	s.check(err)
}

// descend searches the next value. With consume set it reads all of that value, because more follows that
// is searched too. visit is no field of s, where it would escape to the heap.
func (s *search) descend(path []Step, consume bool, visit func(Value) bool) {
	tokens := &s.d.tokens
	if len(path) == 0 {
		if s.walker != nil {
			*s = s.walker.enterNext(*s, 1)
		} else if v, ok := s.value(); ok {
			s.done = !visit(v)
		}
		return
	}
	step := path[0]
	open := jsontext.Kind('[')
	closing := jsontext.Kind(']')
	if step.Index == ByName {
		open, closing = '{', '}'
	}
	if kind := tokens.PeekKind(); kind != open {
		if kind == '"' {
			s.descendIntoString(path, visit)
		} else if consume || kind == 0 {
			s.skip()
		}
		return
	}
	_, _ = tokens.ReadToken() // it was peeked at
	for i, found := 0, false; !s.done && tokens.PeekKind() != closing; i++ {
		wanted := step.Index == i || step.Index == Each
		if step.Index == ByName {
			name, ok := s.value()
			wanted = ok && !found && string(name.Text) == step.Name
		}
		switch {
		case s.done:
		case !wanted:
			s.skip()
		case step.Index != Each && !consume:
			s.descend(path[1:], false, visit)
			return
		default:
			found = true
			s.descend(path[1:], true, visit)
		}
	}
	if !s.done {
		_, _ = tokens.ReadToken()
	}
}

// descendIntoString reads the next value, a string, and searches it if it holds JSON.
func (s *search) descendIntoString(path []Step, visit func(Value) bool) {
	v, ok := s.value()
	if !ok || !holdsJSON(v.Text) {
		return
	}
	inner := s.within(v.Text)
	inner.descend(path, false, visit)
	s.done, s.failed = inner.done, inner.failed
}

// within returns a search through the content of a string. s must wait until that has ended.
func (s *search) within(content []byte) search {
	if s.d.embedded == nil {
		s.d.embedded = new(tokenizer)
	}
	s.d.embedded.begin(content)
	return search{d: s.d.embedded, end: -1, walker: s.walker}
}

func (s *search) value() (Value, bool) {
	raw, err := s.d.tokens.ReadValue()
	if !s.check(err) {
		return Value{}, false
	}
	v := Value{byte(raw.Kind()), raw}
	switch {
	case v.Kind == '0' && s.d.tokens.InputOffset() == s.end: // more digits may have followed
		s.done, s.failed = true, true
		return v, false
	case v.Kind == '"' && bytes.IndexByte(raw, '\\') < 0:
		v.Text = raw[1 : len(raw)-1]
	case v.Kind == '"':
		s.d.quoted, _ = jsontext.AppendUnquote(s.d.quoted[:0], raw) // invalid UTF-8 becomes U+FFFD
		v.Text = s.d.quoted
	}
	return v, true
}

// Unquoted returns the content of JSON that was encoded twice, and any other text as it is.
func Unquoted(text Text) Text {
	if quoted := bytes.TrimSpace(text.Bytes); bytes.HasPrefix(quoted, []byte(`"`)) {
		if content, err := jsontext.AppendUnquote(nil, quoted); err == nil && holdsJSON(content) {
			return Text{content, true}
		}
	}
	return text
}

// HoldsJSON reports whether a path goes on into a string with this content.
func HoldsJSON(content []byte) bool { return holdsJSON(content) }
