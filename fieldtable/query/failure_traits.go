package query

import (
	"context"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
)

// Trait is a header value that may be typical of a cause.
//
// Deprecated: Use View.Explain of package web/sources.
type Trait struct {
	Cause       Cause
	Name, Value string
	// Count is how many messages of the cause have the value, All how many of all matches.
	Count, All uint64
}

// Only short values of the first headers are traits.
const (
	maxTraitHeaders = 32
	maxTraitValue   = 80
)

// TraitsOf returns the values of m as traits of a cause, not yet counted. d is nil for Lenient.
//
// Deprecated: Use [Inspection.Fields].
func TraitsOf(m archive.Message, d *fieldtable.Dialect, cause Cause) (traits []Trait) {
	s := Scratch{message: m}
	s.start(orLenient(d), nil, nil)
	s.eachShortValue(func(name, value []byte) {
		if t := (Trait{Cause: cause, Name: string(name), Value: string(value)}); !slices.Contains(traits, t) {
			traits = append(traits, t)
		}
	})
	return traits
}

func (s *Scratch) eachShortValue(visit func(name, value []byte)) {
	if s.tableState() != present {
		return
	}
	scan := s.table().Scan()
	for i := 0; i < maxTraitHeaders && scan.Next(); i++ {
		f := scan.Field()
		if kind := f.Value.Kind(); kind == fieldtable.KindTable || kind == fieldtable.KindArray ||
			len(f.Value.Raw()) > maxTraitValue || (s.message.Redacted() && s.message.ValueRemoved(&f.Value)) {
			continue
		}
		s.text = f.Value.AppendText(s.text[:0])
		visit(f.Name, s.text)
	}
}

// CountTraits adds the messages that match to the counts of all traits, in one scan. The error is that of
// ctx.
//
// Deprecated: Use [Parts.Inspect].
func (q *Filter) CountTraits(ctx context.Context, s archive.Snapshot, r PageRequest, traits []Trait) error {
	type value struct{ name, text string }
	type counts struct{ count, all, lastSeq uint64 }
	index := map[value][]int{}
	for i, t := range traits {
		index[value{t.Name, t.Value}] = append(index[value{t.Name, t.Value}], i)
	}
	var parts [][]counts
	_, err := q.scan(ctx, s, r, func(archive.Columns) collector {
		part := make([]counts, len(traits))
		parts = append(parts, part)
		return r.visitEach(func(s *Scratch) {
			var cause Cause
			if _, p := s.failure(); p == present {
				cause = causeOf(string(s.appendCause(nil)), nil)
			}
			s.eachShortValue(func(name, text []byte) {
				for _, i := range index[value{string(name), string(text)}] {
					if c := &part[i]; c.lastSeq != s.message.Seq() { // a header may be repeated
						c.lastSeq, c.all = s.message.Seq(), c.all+1
						if of := &traits[i].Cause; of.ID == cause.ID && of.Queue == cause.Queue {
							c.count++
						}
					}
				}
			})
		}, nil)
	})
	for _, part := range parts {
		for i, c := range part {
			traits[i].Count, traits[i].All = traits[i].Count+c.count, traits[i].All+c.all
		}
	}
	return err
}
