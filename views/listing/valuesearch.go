package listing

import (
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/kit"
)

// numberPattern lets the browser refuse what the server would.
const numberPattern = `\s*[+\-]?(\d+\.?\d*|\.\d+)([eE][+\-]?\d+)?\s*`

// datePattern is looser than the server, which knows many forms. A filter also takes a timestamp's seconds.
const datePattern = `\s*\d{4}-\d\d-\d\d.*|` + numberPattern

// boundField describes a field of a range.
type boundField struct{ pattern, title string }

// boundFields returns the fields for the lower and the upper bound.
func boundFields(r *query.Range) (from, to boundField) {
	if r.OfDates {
		const what = "A date, in UTC unless it has a zone; "
		return boundField{datePattern, what + "the first is " + r.Min}, boundField{datePattern, what + "the last is " + r.Max}
	}
	return boundField{numberPattern, "A number; the smallest is " + r.Min}, boundField{numberPattern, "A number; the largest is " + r.Max}
}

// halfLine is how many digits fit into a field of a range, if both are on one line.
const halfLine = 10

// searchOf returns the search among the values of an open name, which may be the empty one.
func searchOf(name string, links address.Links) address.ValueSearch {
	if links.State.Among.Facet == name {
		return links.State.Among
	}
	return address.ValueSearch{Facet: name}
}

// getForm is a form that leads where a link does, with some further parameters.
type getForm struct {
	action string
	hidden [][2]string
}

func formOf(link string) getForm {
	action, encoded, _ := strings.Cut(link, "?")
	values, _ := url.ParseQuery(encoded) // the link is our own

	form := getForm{action: action}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		for _, value := range values[name] {
			form.hidden = append(form.hidden, [2]string{name, value})
		}
	}
	return form
}

// mayLack reports whether the operand may have values that were not counted separately.
func (f *Facet) mayLack() bool { return f.Bounded || !f.Complete }

func (f *Facet) searchPlaceholder(options query.Options, search address.ValueSearch) string {
	noun := "value"
	if f.Tags['F'] > 0 || len(options.Fields) > 0 || (options.Sample != nil && len(options.Values) == 0) {
		noun = "field"
	}

	if search.Text != "" { // only the hits were counted
		return "Find among all " + noun + "s"
	}
	if f.mayLack() {
		return "Find among at least " + kit.Num(options.Distinct)
	}
	return "Find among " + kit.Plural(options.Distinct, noun)
}

func (f *Facet) moreLabel(options query.Options) string {
	if f.mayLack() {
		return "at least " + kit.Num(options.More) + " more"
	}
	return kit.Num(options.More) + " more"
}
