package body

import (
	"errors"

	"github.com/tinylib/msgp/msgp"
)

// Packed is a value of MessagePack, which takes the bytes from From up to To.
type Packed struct {
	From, To int
	// Name is that of the member whose value it is, or nil.
	Name []byte
	// Text is the content of a string or a binary value, which ends at To. It is nil for any other.
	Text []byte

	IsKey, IsString, IsContainer bool
	// IsCut is set if the data ends or breaks inside it. To is then the end of the data.
	IsCut bool
}

const (
	maxWalkDepth = 1000
	// recordExtension defines a record of msgpackr, whose names stand apart from its values.
	recordExtension = 'r'
)

var (
	errTooDeep  = errors.New("it is nested too deeply")
	errRecords  = errors.New("it has records")
	errTrailing = errors.New("bytes follow its first value")
)

// WalkMessagePack visits every key and value in order, and a map or an array after its content. The error is
// [msgp.ErrShortBytes] if b ends early.
func WalkMessagePack(b []byte, visit func(Packed)) error {
	w := messagePackWalker{data: b, visit: visit}
	if _, err := w.value(Packed{}, 0); err != nil {
		return err
	}
	if w.at < len(b) {
		return errTrailing
	}
	return nil
}

type messagePackWalker struct {
	data  []byte
	at    int
	visit func(Packed)
}

// value completes v, visits it, and returns its text.
func (w *messagePackWalker) value(v Packed, depth int) (text []byte, err error) {
	encoded := w.data[w.at:]
	if len(encoded) == 0 {
		return nil, msgp.ErrShortBytes
	}

	v.From = w.at
	v.IsContainer = beginsWithContainer(encoded)
	if v.IsContainer {
		err = w.container(depth)
	} else {
		err = w.leaf()
	}

	v.IsCut = err != nil
	if v.IsCut {
		w.at = len(w.data)
	}
	v.To = w.at
	if header, isString := textHeader(encoded[0]); header > 0 {
		v.Text = w.data[min(v.From+header, v.To):v.To]
		v.IsString = isString
	}

	w.visit(v)
	return v.Text, err
}

func (w *messagePackWalker) leaf() error {
	if kind, ok := extensionType(w.data[w.at:]); ok && kind == recordExtension {
		return errRecords
	}

	rest, err := msgp.Skip(w.data[w.at:])
	w.at = len(w.data) - len(rest)
	return err
}

func (w *messagePackWalker) container(depth int) error {
	if depth == maxWalkDepth {
		return errTooDeep
	}

	isMap := msgp.NextType(w.data[w.at:]) == msgp.MapType
	readHeader := msgp.ReadArrayHeaderBytes
	if isMap {
		readHeader = msgp.ReadMapHeaderBytes
	}
	items, rest, err := readHeader(w.data[w.at:])
	w.at = len(w.data) - len(rest)

	for ; items > 0 && err == nil; items-- {
		var name []byte
		if isMap {
			name, err = w.value(Packed{IsKey: true}, depth+1)
		}
		if err == nil {
			_, err = w.value(Packed{Name: name}, depth+1)
		}
	}
	return err
}

// textHeader returns how many bytes precede the content of a string or a binary value, or 0 for any other. msgp tells
// that only of a value that is whole.
func textHeader(first byte) (size int, isString bool) {
	const (
		fixstr     = 0xa0
		lastFixstr = 0xbf
		bin8       = 0xc4
		bin32      = 0xc6
		str8       = 0xd9
		str32      = 0xdb
	)

	switch {
	case fixstr <= first && first <= lastFixstr:
		return 1, true
	case str8 <= first && first <= str32:
		return 1 + 1<<(first-str8), true
	case bin8 <= first && first <= bin32:
		return 1 + 1<<(first-bin8), false
	}
	return 0, false
}
