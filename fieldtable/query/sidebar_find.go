package query

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/internal/body"
)

// maxFoundFields bounds a search for names, which an object with ids as its keys could answer with thousands.
const maxFoundFields = 50

// FoundFields are the fields inside headers and bodies whose names contain a text.
type FoundFields struct {
	// Fields are sorted by their paths, which are also their names. Those of headers come first.
	Fields []Field
	// More is set if there may be others, because the sample or the list is full.
	More bool
	// TimedOut is set if the context has ended the search.
	TimedOut bool
}

// Has reports whether an operand is among the fields.
func (f FoundFields) Has(operand string) bool {
	return slices.ContainsFunc(f.Fields, func(field Field) bool { return field.Operand == operand })
}

// Mentioning writes the filter for the messages that may have a field with a text in its name.
func Mentioning(text string) string { return string(appendSearch(nil, text, "")) }

// FindFields looks for a text, in either case, among the names below the headers and in the JSON bodies of the newest
// matches. To find a rare name, narrow the filter with [Mentioning]. If ctx ends first, its error comes with what was found.
func (p Parts) FindFields(ctx context.Context, text string) (found FoundFields, err error) {
	f := fieldFinder{finder: newFinder(text), fields: map[string]Field{}}
	for i := 0; i < len(p) && err == nil; i++ {
		most := max(maxSampledBodies/len(p), 1)
		var sampled sample
		sampled, err = p[i].sampleNewest(ctx, most, maxSampleBytes/len(p), f.add)
		found.More = found.More || sampled.isFull
	}

	found.Fields = slices.SortedFunc(maps.Values(f.fields), func(a, b Field) int {
		return cmp.Or(cmp.Compare(f.section(a), f.section(b)), strings.Compare(a.Operand, b.Operand))
	})
	found.More = found.More || len(f.fields) == maxFoundFields
	found.TimedOut = err != nil
	return found, err
}

type fieldFinder struct {
	finder

	fields  map[string]Field // by operand
	scratch Scratch
}

func (*fieldFinder) section(field Field) int {
	if strings.HasPrefix(field.Operand, "$") {
		return 1
	}
	return 0
}

// add returns how many bytes of m it has read.
func (f *fieldFinder) add(m archive.Message, d *fieldtable.Dialect) (size int) {
	shown := m.Unwrapped()
	encoded, _ := shown.HeaderTable()
	for headers := fieldtable.View(encoded, d).Scan(); headers.Next(); {
		f.addInside(&shown, &headers, path{name: string(headers.Name())})
	}
	if m.BodyRedacted() {
		return len(encoded)
	}

	s := &f.scratch
	s.message = m
	s.start(d, nil, nil)
	text := body.Unquoted(s.bodyContent())
	s.body.decoder.Walk(text, maxSteps, func(at []body.Step, v body.Value) bool {
		if last := at[len(at)-1]; last.Index == byName && f.in([]byte(last.Name)) && !hasLongNames(at) {
			f.addField("$"+anyElement((&condition{body: &bodyPath{at}}).allSteps()).inBody(), jsonTag(v.Kind))
		}
		return len(f.fields) < maxFoundFields
	})
	return len(encoded) + len(text.Bytes)
}

// addInside searches the table or array that parent has read last.
func (f *fieldFinder) addInside(m *archive.Message, parent *fieldtable.Scanner, at path) {
	inner, ok := parent.Into()
	for ok && len(at.steps) < maxSteps && inner.Next() {
		next := step{index: each}
		if inner.Name() != nil {
			if hasRedactedName(m, inner.Field()) {
				continue
			}
			next = step{string(inner.Name()), byName}
		}

		here := path{at.name, append(at.steps, next)}
		if next.index == byName && f.in(inner.Name()) {
			f.addField(here.String(), inner.Value().Tag())
		}
		f.addInside(m, &inner, here)
	}
}

// hasRedactedName is true inside a redacted table, whose names are asterisks.
func hasRedactedName(m *archive.Message, field fieldtable.Field) bool {
	name := m.Header().HeaderTableOffset() + field.Offset + 1
	return m.Redacted() && m.RemovedWithin(name, name+len(field.Name))
}

func (f *fieldFinder) addField(operand string, tag byte) {
	if _, isKnown := f.fields[operand]; !isKnown {
		if len(f.fields) == maxFoundFields || len(operand) > maxFacetText {
			return
		}
		f.fields[operand] = Field{Name: operand, Operand: operand, Tags: map[byte]uint64{}}
	}
	f.fields[operand].Tags[tag]++
}

// anyElement replaces each index in a path with [*].
func anyElement(at steps) steps {
	for i := range at {
		if at[i].index != byName {
			at[i] = step{index: each}
		}
	}
	return at
}
