package sources

import (
	"io"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// Bodies has what the bodies of messages have behind the part that their archive keeps.
type Bodies interface {
	// Lacks reports whether it has less than size octets of the body of message seq.
	Lacks(seq, size uint64) bool
	// Rest writes that body from an octet on.
	Rest(seq uint64, from int64, w io.Writer) error
}

// Body is what writes the whole body of a message that has a part of it only; nil where nothing
// can.
func (v View) Body(m archive.Message) func(w io.Writer) error {
	rest := v.restOf(m)
	if rest == nil || v.members[v.of(m)].Bodies.Lacks(m.Seq(), m.BodySize()) {
		return nil
	}
	return func(w io.Writer) error {
		if _, err := w.Write(m.Body()); err != nil {
			return err
		}
		return rest(w)
	}
}

// restOf is what writes the part of a body that its message lacks; nil where nothing can.
func (v View) restOf(m archive.Message) func(w io.Writer) error {
	i := v.of(m)
	if i < 0 || v.onlyPrefixes || v.members[i].Bodies == nil || uint64(len(m.Body())) == m.BodySize() || m.Lost() {
		return nil
	}
	bodies := v.members[i].Bodies
	if v.members[i].hasSpareBodies() && (v.noSpareBodies || bodies.Lacks(m.Seq(), m.BodySize())) {
		return nil
	}
	seq, from := m.Seq(), int64(len(m.Body()))
	return func(w io.Writer) error { return bodies.Rest(seq, from, w) }
}

// Copy is a clone of a message for a file. It has the whole body where Bodies has that and
// Config.WholeBodies allows it. Else it has the part that the archive keeps, and says so as ever.
func (v View) Copy(m archive.Message) archive.Message { return v.CopyUpTo(m, v.set.WholeBodies) }

// CopyUpTo is Copy with another limit for a whole body.
func (v View) CopyUpTo(m archive.Message, bodyBytes uint64) archive.Message {
	if rest := v.restOf(m); rest != nil && m.BodySize() <= bodyBytes {
		m, _ = m.WithRest(rest)
	}
	return m.Clone()
}

// CopyBytes is the memory that Copy takes.
func (v View) CopyBytes(m archive.Message) int64 {
	if v.restOf(m) != nil && m.BodySize() <= v.set.WholeBodies {
		return int64(m.Bytes()-len(m.Body())) + int64(m.BodySize())
	}
	return int64(m.Bytes())
}
