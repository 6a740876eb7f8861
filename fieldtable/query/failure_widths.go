package query

import (
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/internal/body"
	"github.com/headerglass/headerglass/fieldtable/internal/failure"
)

// Widths says whether the widths of the numbers in a failed message's headers, such as int8 or int32, mean anything.
type Widths struct {
	// Republished is set if a worker's library has written the headers anew, and so may have changed the widths.
	Republished bool
	// Named is set if the error names a numeric type.
	Named bool
}

// Incidental reports whether the widths cannot explain the failure.
func (w Widths) Incidental() bool { return w.Republished && !w.Named }

// Widths is zero for a message that has not failed.
func (i *Inspection) Widths() Widths {
	f, _ := i.scratch.failure()
	if f == nil {
		return Widths{}
	}
	return widthsOf(i.scratch.failureReader(), f, i.scratch.cause())
}

// WidthsOf is [Inspection.Widths] for one message. d is nil for Lenient.
func WidthsOf(m archive.Message, d *fieldtable.Dialect) Widths {
	r := failure.Reader{Unpacker: new(body.HeaderUnpacker)}
	m = m.Unwrapped()
	r.Begin(&m, orLenient(d))

	f, _ := r.Failure()
	if f == nil {
		return Widths{}
	}
	return widthsOf(&r, f, r.Cause())
}

func widthsOf(r *failure.Reader, f *failure.Failure, c *failure.Cause) Widths {
	return Widths{Republished: r.Republished(), Named: slices.ContainsFunc([][]byte{c.Message, c.Type, f.Message}, failure.NamesNumericType)}
}

// IsNumberKind reports whether a type differs from the other numeric ones only in its width.
func IsNumberKind(k fieldtable.Kind) bool {
	return fieldtable.KindInt8 <= k && k <= fieldtable.KindDecimal
}
