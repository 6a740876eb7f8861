package listing

import (
	"bytes"
	"context"
	"slices"
	"strings"

	"github.com/a-h/templ"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/kit"
)

// Facet has the values of an open header or property, or says what is wrong with its name.
type Facet struct {
	query.Facet
	// Options are its checkboxes. If it is nil, they are made from Values.
	Options *query.Options
	// Error says what is wrong with Operand. If it is nil, the rest is set.
	Error *query.Error
	// Kept is how many messages are stored. A count that has timed out has read only some.
	Kept uint64

	drawn string // the values as Fit has rendered them, or ""
}

// InPart reports whether the time limit ended the count.
func (f *Facet) InPart() bool { return f != nil && f.Error == nil && !f.Complete }

func (f *Facet) options(links address.Links) query.Options {
	if f.Options != nil {
		return *f.Options
	}
	return query.ReadChoices(links.State.Q).Options(f.Facet)
}

// Fit leaves out values until they render in size bytes: the rarest first, and those that the filter names last.
func (f *Facet) Fit(ctx context.Context, h Histogram, links address.Links, size int) (*Facet, error) {
	if f == nil || f.Error != nil {
		return f, nil
	}

	options := f.options(links)
	options.Values = slices.Clone(options.Values)
	edit := links.Edits()
	ctx = templ.InitializeContext(ctx) // once for all of them

	var items [][]byte
	for _, option := range options.Values {
		var item bytes.Buffer
		if err := valueItem(option, f, h, edit).Render(ctx, &item); err != nil {
			return f, err
		}
		items = append(items, item.Bytes())
		size -= item.Len()
	}

	for size < 0 && len(items) > 0 {
		i := leastNeeded(options.Values)
		size += len(items[i])
		options.Other += options.Values[i].Count
		items = slices.Delete(items, i, i+1)
		options.Values = slices.Delete(options.Values, i, i+1)
	}

	fits := *f
	fits.Options = &options
	fits.drawn = string(bytes.Join(items, nil))
	return &fits, nil
}

func leastNeeded(options []query.Option) (least int) {
	for i, option := range options {
		stays := option.Named || option.Unset
		leastStays := options[least].Named || options[least].Unset
		if (leastStays && !stays) || (stays == leastStays && option.Count <= options[least].Count) {
			least = i
		}
	}
	return least
}

// optionLabel names a value for a screen reader.
func optionLabel(o query.Option) string {
	switch {
	case o.Unset:
		return "not set"
	case o.Text == "":
		return "empty text"
	}
	return kit.VisibleText(kit.Clip([]byte(o.Text), shownNameBytes))
}

// wrappingPieces cuts a long class name or routing key after its dots, where it may wrap. It returns nil for a value
// that fits on a line, or that is not shown as it is.
func wrappingPieces(o query.Option) []string {
	const lineLength = 16

	isSpecial := func(r rune) bool { return r <= ' ' || r > '~' }
	if o.Cut || len(o.Text) <= lineLength || len(o.Text) > shownNameBytes || strings.ContainsFunc(o.Text, isSpecial) {
		return nil
	}
	return strings.SplitAfter(o.Text, ".")
}

// seriesOf returns the place of a value among the parts of the chart's bars, or -1.
func seriesOf(o query.Option, h Histogram) int {
	return slices.IndexFunc(h.Series, func(s query.Series) bool { return s.Text == o.Text && !o.Unset })
}
