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

	fields map[string]Field // by operand
	walker fieldWalker
}

func (*fieldFinder) section(field Field) int {
	if strings.HasPrefix(field.Operand, "$") {
		return 1
	}
	return 0
}

// add returns how many bytes of m it has read.
func (f *fieldFinder) add(m archive.Message, d *fieldtable.Dialect) (size int) {
	w := &f.walker
	w.open(m, d)
	w.walkHeaders(f.addField)
	encoded, _ := w.message.HeaderTable()
	if m.BodyRedacted() {
		return len(encoded)
	}

	text := body.Unquoted(w.bodyContent())
	w.walkBody(text, nil, f.addField)
	return len(encoded) + len(text.Bytes)
}

// addField adds the walker's current field, if its name has the text.
func (f *fieldFinder) addField() body.Next {
	w := &f.walker
	isFull := len(f.fields) == maxFoundFields
	if isFull && w.inBody {
		return body.Stop
	}

	isHeader := !w.inBody && w.depth() == 1
	if isHeader || w.isElement() || !f.in(w.level().name) || !w.read() {
		return body.Enter
	}

	operand := w.path().operand
	if _, isKnown := f.fields[operand]; !isKnown {
		if isFull || operand == "" || len(operand) > maxFacetText {
			return body.Enter
		}
		f.fields[operand] = Field{Name: operand, Operand: operand, Tags: map[byte]uint64{}}
	}
	f.fields[operand].Tags[w.tag()]++
	return body.Enter
}
