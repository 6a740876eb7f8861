package body

import "bytes"

// Next is what the visitor of a walk wants done with the current value.
type Next uint8

const (
	// Skip passes over the value.
	Skip Next = iota
	// Enter visits what the value holds, if it is an object, an array or a string of JSON.
	Enter
	// Stop ends the walk.
	Stop
)

// Walker visits the members and elements in JSON, depth first. It decodes only the values that the visitor asks for, so a
// truncated text still has the names before its end. The zero value is ready.
type Walker struct {
	// Name is that of the current member, and stays valid while its content is visited. Index is ByName for a member, and
	// else the position of the element.
	Name  []byte
	Index int
	// Depth is 1 directly inside the values at the path of Walk.
	Depth int
	// Kind is that of the current [Value].
	Kind byte

	search search
	visit  func() Next
	// value is the current one once isRead is set.
	value   Value
	isRead  bool
	bracket [1]byte
}

// Walk visits what the values at a path hold, which it finds as [Decoder.Find] does. It reports false if the text
// stops being JSON, or visit stops the walk.
func (w *Walker) Walk(d *Decoder, text Text, path []Step, visit func() Next) (whole bool) {
	w.visit = visit
	w.search = search{}
	return d.run(search{walker: w}, text, path, nil) == Finished && !w.search.done
}

// Value reads the current value. The Text of an object or an array is only its opening bracket.
func (w *Walker) Value() (v Value, ok bool) {
	if w.Kind == '{' || w.Kind == '[' {
		w.bracket[0] = w.Kind
		return Value{w.Kind, w.bracket[:]}, true
	}

	if !w.isRead {
		w.value, _ = w.search.value() // the search records a failure
		w.isRead = true
	}
	return w.value, !w.search.failed
}

// Finish reads what is left of the current value, which then cannot be entered. It reports whether that is whole.
func (w *Walker) Finish() (ok bool) {
	if !w.isRead {
		w.search.skip()
		w.isRead = true
	}
	return !w.search.failed
}

// enterNext walks through the next value of s, and returns s as that leaves it. It takes a copy, because a pointer
// would move the search of every Find to the heap.
func (w *Walker) enterNext(s search, depth int) search {
	w.search = s
	w.peek()
	w.enter(depth)
	return w.search
}

func (w *Walker) peek() {
	w.Kind = byte(w.search.d.tokens.PeekKind())
	w.isRead = false
}

// enter reads all of the current value. depth is that of its content.
func (w *Walker) enter(depth int) {
	switch w.Kind {
	case '{', '[':
		w.enterContainer(depth)
	case '"':
		if v, ok := w.Value(); ok && holdsJSON(v.Text) {
			outer := w.search
			inner := w.enterNext(outer.within(v.Text), depth)
			outer.done, outer.failed = inner.done, inner.failed
			w.search = outer
		}
	default:
		w.Finish()
	}
}

func (w *Walker) enterContainer(depth int) {
	const toClosing = '}' - '{' // as from [ to ]

	s := &w.search
	opening := s.d.tokens.PeekKind()
	_, _ = s.d.tokens.ReadToken() // it was peeked at

	for i := 0; !s.done && s.d.tokens.PeekKind() != opening+toClosing; i++ {
		w.Name, w.Index = nil, i
		if opening == '{' {
			w.Name, w.Index = w.readName(), ByName
		}
		w.Depth = depth
		w.visitNext()
	}
	_, _ = s.d.tokens.ReadToken()
}

// readName copies a name with escapes out of the buffer that the next string is decoded into.
func (w *Walker) readName() []byte {
	name, _ := w.search.value() // the search records a failure
	if decoded := w.search.d.quoted; len(name.Text) > 0 && len(decoded) > 0 && &name.Text[0] == &decoded[0] {
		return bytes.Clone(name.Text)
	}
	return name.Text
}

func (w *Walker) visitNext() {
	w.peek()
	next := Skip
	if w.Kind != 0 && !w.search.done {
		next = w.visit()
	}

	switch next {
	case Stop:
		w.search.done = true
	case Enter:
		w.enter(w.Depth + 1)
	case Skip:
		w.Finish()
	}
}
