package listing

import (
	"bytes"
	"context"
	"slices"
	"strings"
	"time"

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
	// NotJSON counts the bodies among Unreadable that are not JSON, and NotJSONFilter selects them.
	NotJSON       uint64
	NotJSONFilter string
	// AsOf is when the values were counted, if the counts are old. Otherwise it is zero.
	AsOf time.Time
	// Shorten returns the values as lines of a width show them, in characters. If it is nil, a line only cuts their ends.
	Shorten func(values []string, width int) []string

	drawn string // the values as Fit has rendered them, or ""
}

// InPart reports whether the time limit ended the count.
func (f *Facet) InPart() bool { return f != nil && f.Error == nil && !f.Complete }

// AsOf returns the notice for counts that were made at t, or "" if t is zero. It needs no escaping.
func AsOf(t time.Time, links address.Links) string {
	if t.IsZero() {
		return ""
	}
	return "counted at " + t.In(links.State.Location()).Format(time.TimeOnly)
}

func (f *Facet) options(links address.Links) query.Options {
	if f.Options != nil {
		return *f.Options
	}
	return query.ReadChoices(links.State.Q).Options(f.Facet)
}

// Fit leaves out values and fields until they render in size bytes: the rarest first, and those that the filter names last.
func (f *Facet) Fit(ctx context.Context, h Histogram, links address.Links, size int) (*Facet, error) {
	if f == nil || f.Error != nil {
		return f, nil
	}

	options := f.options(links)
	options.Values = slices.Clone(options.Values)
	edit := links.Edits()
	ctx = templ.InitializeContext(ctx) // once for all of them

	var items [][]byte
	for _, line := range f.lines(options, h, links) {
		var item bytes.Buffer
		if err := valueItem(line, edit).Render(ctx, &item); err != nil {
			return f, err
		}
		items = append(items, item.Bytes())
		size -= item.Len()
	}

	listed := len(options.Values) + len(options.Fields)
	for size < 0 && len(items) > 0 {
		i := leastNeeded(options.Values)
		size += len(items[i])
		items = slices.Delete(items, i, i+1)
		options.Values = slices.Delete(options.Values, i, i+1)
	}
	options.Fields = fieldsThatFit(options.Fields, links, size)

	if dropped := listed - len(options.Values) - len(options.Fields); dropped > 0 {
		options.More += dropped
		options.Many = true
	}

	fits := *f
	fits.Options = &options
	fits.drawn = string(bytes.Join(items, nil))
	return &fits, nil
}

// fieldsThatFit estimates, because a field is rendered later, around its own values. An open one stays in any case.
func fieldsThatFit(fields []query.Field, links address.Links, size int) []query.Field {
	if len(fields) == 0 {
		return nil
	}

	const linksOfField, mentionsOfName = 3, 12
	to := linksOfNames(links)
	link := len(links.Latest())
	return slices.DeleteFunc(slices.Clone(fields), func(field query.Field) bool {
		size -= nameBytes + linksOfField*link + mentionsOfName*len(field.Operand)
		return size < 0 && !to.isOpen(lineOf(field.Operand))
	})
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

// valueLine is a value as its line shows it.
type valueLine struct {
	query.Option

	short string
	// isCut is set if the line may not show all of the value.
	isCut bool
	// showsType is set if the operand has several, and series is the place among the parts of the chart's bars, or -1.
	showsType bool
	series    int
}

// text draws the short form, with as much of the rest as the sidebar has room for.
func (line valueLine) text() templ.Component {
	e := Excerpt{After: line.short}
	if after, ok := strings.CutPrefix(line.short, "…"); ok {
		e = Excerpt{Before: "…", After: after}
	}

	start, end := e.takeEnds([]byte(wholeText(line.Option)))
	return templ.Join(templ.Raw(start), kit.Visible([]byte(e.Before+e.After)), templ.Raw(end))
}

func (f *Facet) lines(options query.Options, h Histogram, links address.Links) []valueLine {
	shown := slices.Clone(options.Values)
	var texts []string
	var most uint64
	for i, option := range options.Values {
		if f.Operand == "$source" {
			shown[i].Text = links.Label(option.Text)
		}
		texts = append(texts, wholeText(shown[i]))
		most = max(most, option.Count)
	}

	width := f.lineWidth(most)
	short := texts
	if f.Shorten != nil {
		short = f.Shorten(texts, width)
	}

	lines := make([]valueLine, len(texts))
	for i, option := range options.Values {
		lines[i] = valueLine{
			Option: shown[i], short: short[i], isCut: short[i] != texts[i] || kit.Width(texts[i]) > width,
			showsType: option.Tag != 0 && len(f.Tags) > 1, series: seriesOf(shown[i], h),
		}
	}
	return lines
}

// lineWidth returns how many characters of a value fit beside the largest count, at least. See sidebar.css.
func (f *Facet) lineWidth(count uint64) int {
	const (
		whole, least = 22, 8
		shortCount   = 3
		indent       = 2
		typeLetter   = 3
	)

	width := whole - max(len(kit.Num(count)), shortCount) - indent*depthOf(f.Operand)
	if len(f.Tags) > 1 {
		width -= typeLetter
	}
	return max(width, least)
}

// depthOf returns in how many tables a field lies.
func depthOf(operand string) (depth int) {
	for {
		o, err := query.CompileOperand(operand)
		if err != nil {
			return depth
		}
		if operand, _ = o.Field(); operand == "" {
			return depth
		}
		depth++
	}
}

// wholeText is as much of a value as was counted.
func wholeText(o query.Option) string {
	if o.Date != "" {
		return o.Date
	}
	if o.Cut {
		return string(kit.Clip([]byte(o.Text), len(o.Text)-1)) + "…" // the cut may have split a character
	}
	return o.Text
}

// optionLabel names a value for a screen reader.
func optionLabel(o query.Option) string {
	switch {
	case o.CountsNull:
		return "not set or null"
	case o.Unset:
		return "not set"
	case o.Text == "":
		return "empty text"
	}
	return kit.VisibleText([]byte(wholeText(o)))
}

// seriesOf returns the place of a value among the parts of the chart's bars, or -1.
func seriesOf(o query.Option, h Histogram) int {
	return slices.IndexFunc(h.Series, func(s query.Series) bool { return s.Text == o.Text && !o.Unset })
}
