package routing

import (
	"math"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// rules is how a broker's headers exchange compares values.
type rules uint8

const (
	unknownRules rules = iota
	// Up to RabbitMQ 3.12, 1 equals 1.0, and the first of a repeated header counts.
	looseRules
	// From 3.13 they differ, the last of a repeated header counts, and a header's timestamp is in milliseconds.
	strictRules
)

func (m *Model) rules() rules {
	switch b := m.facts.Broker; {
	case b.Product != source.RabbitMQ, !b.AtLeast(3, 0):
		return unknownRules
	case b.AtLeast(3, 13):
		return strictRules
	}
	return looseRules
}

// term is a value as the broker compares it, which is without its wire type: integers of all widths are alike, and
// so are strings and byte arrays.
type term struct {
	kind    fieldtable.Kind
	integer int64
	float   float64
	bytes   string
}

func (r rules) bindingTerm(v fieldtable.Value) term {
	if n, ok := v.Int64(); ok {
		return term{kind: fieldtable.KindInt64, integer: n}
	}
	if f, ok := v.Float64(); ok {
		if r == looseRules && f == math.Trunc(f) && f >= math.MinInt64 && f < math.MaxInt64 {
			return term{kind: fieldtable.KindInt64, integer: int64(f)}
		}
		return term{kind: fieldtable.KindFloat64, float: f}
	}

	t := term{kind: v.Kind(), bytes: string(v.Raw())}
	switch t.kind {
	case fieldtable.KindTimestamp:
		return timestampTerm(v, 1)
	case fieldtable.KindBytes:
		t.kind = fieldtable.KindLongStr
	case fieldtable.KindBool:
		t.bytes = string(v.AppendText(nil)) // any byte but 0 is true
	case fieldtable.KindTable:
		if t.bytes == "" { // both are an empty list in Erlang
			t.kind = fieldtable.KindArray
		}
	}
	return t
}

func (r rules) headerTerm(v fieldtable.Value) term {
	const millisecondsPerSecond = 1000
	if r == strictRules && v.Kind() == fieldtable.KindTimestamp {
		return timestampTerm(v, millisecondsPerSecond)
	}
	return r.bindingTerm(v)
}

func timestampTerm(v fieldtable.Value, factor int64) term {
	var n int64
	for _, b := range v.Raw() {
		n = n<<8 | int64(b)
	}

	if n < 0 || n > math.MaxInt64/factor { // it is unsigned, and beyond every integer of a field table
		return term{kind: fieldtable.KindTimestamp, integer: factor, bytes: string(v.Raw())}
	}
	return term{kind: fieldtable.KindInt64, integer: n * factor}
}

func (t term) equals(other term) Answer {
	if t == other && math.Signbit(t.float) != math.Signbit(other.float) {
		return Unknown // 0.0 and -0.0 differ from Erlang 27 on
	}
	return AnswerOf(t == other)
}
