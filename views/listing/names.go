package listing

import (
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/kit"
)

// shownNameBytes is how much of a name the sidebar shows.
const shownNameBytes = 120

func shownName(name string) string { return kit.VisibleText(kit.Clip([]byte(name), shownNameBytes)) }

// nameLinks are the links of the sidebar's names.
type nameLinks struct {
	address.Links

	and, values, column func(string) string
	// open has the spelling in the URL of each open name, and clear the link that ends each choice. Both are by lineOf.
	open, clear map[string]string
}

func linksOfNames(links address.Links) nameLinks {
	to := nameLinks{
		Links: links, and: links.Ands(), values: links.FacetToggles(), column: links.AddColumns(),
		open: map[string]string{}, clear: map[string]string{},
	}
	for _, name := range links.State.OpenFacets() {
		to.open[lineOf(name)] = name
	}

	choices := query.ReadChoices(links.State.Q)
	if operands := choices.Chosen(); operands != nil {
		edit := links.Edits()
		for _, operand := range operands {
			to.clear[lineOf(operand)] = edit(choices.Cleared(operand))
		}
	}
	return to
}

// lineOf returns the spelling of an operand that the sidebar's own links have: __TypeId__ is "__TypeId__" there.
func lineOf(operand string) string {
	exists, err := query.Compile(operand)
	if err != nil {
		return operand
	}
	if header, isHeader := exists.Word(); isHeader && len(exists.Keys()) == 1 && exists.Properties() == nil {
		return query.Name([]byte(header))
	}

	if o, err := query.CompileOperand(operand); err == nil {
		if table, _ := o.Field(); table != "" || o.IsBodyField() {
			return o.String()
		}
	}
	return operand
}

func (to nameLinks) isOpen(line string) bool { return to.open[line] != "" }

// keepingBodyOpen returns the links for the section Body. Once the user has opened a field there, the first message with a
// header must not close it.
func (to nameLinks) keepingBodyOpen() nameLinks {
	links := to.Links
	links.State.BodyFields = address.BodyFieldsOpen
	to.values = links.FacetToggles()
	return to
}

// unlisted returns the open names that have no line of their own, such as a field whose table is closed.
func (k KeyList) unlisted(to nameLinks) (lines []string) {
	for line := range to.open {
		if !k.lists(line) && !k.listsField(line) {
			lines = append(lines, line)
		}
	}
	slices.Sort(lines)
	return lines
}

// listsField reports whether an open table or the section Body has a line for an operand.
func (k KeyList) listsField(line string) bool {
	isLine := func(field query.Field) bool { return field.Operand == line }
	for _, f := range k.Facets {
		if f.Options != nil && slices.ContainsFunc(f.Options.Fields, isLine) {
			return true
		}
	}
	return k.Body != nil && k.Body.Options != nil && slices.ContainsFunc(k.Body.Options.Fields, isLine)
}

// facetOf returns the values of an open name, or nil if they were not counted. Only the last one splits the chart.
func (k KeyList) facetOf(name string, links address.Links) (*Facet, Histogram) {
	if name == links.State.Facet {
		return k.facet, k.chart
	}
	return k.Facets[name], Histogram{}
}

// amongMatches returns how often the matches have a listed name, and how many they are.
func (k KeyList) amongMatches(listed archive.KeyCount) (_ archive.KeyCount, messages uint64) {
	if k.Matches == nil {
		return listed, k.Messages
	}

	for _, key := range k.Matches.Keys {
		if key.Key == listed.Key {
			return key, k.Matches.Matched
		}
	}
	return archive.KeyCount{Key: listed.Key}, k.Matches.Matched
}

// typesOf returns the types that an open name lists, and else those of the matches.
func (k KeyList) typesOf(line string, ofMatches map[byte]uint64, to nameLinks) map[byte]uint64 {
	if f := k.Facets[to.open[line]]; f != nil && !address.IsBodyField(line) {
		return f.Tags
	}
	return ofMatches
}

// presenceOf is the filter "has this field". Where its types are only those of a sample, it may be false elsewhere.
func presenceOf(field query.Field, isSampled bool) string {
	if isSampled {
		return query.PresenceCondition(field.Operand, fieldtable.KindBool)
	}
	return query.Presence(field.Operand, field.Tags)
}

// neededKeys leaves out the names that no match has, unless they stand above an open one and keep it in its place.
func (k KeyList) neededKeys(to nameLinks) []archive.KeyCount {
	isOpen := func(p offeredProperty) bool { return to.isOpen(p.operand) }
	if k.Matches == nil || k.ListsBody || slices.ContainsFunc(k.properties(), isOpen) {
		return k.Keys
	}

	below := map[string]bool{}
	for _, name := range slices.Backward(k.displayOrder()) {
		if to.isOpen(query.Name([]byte(name))) {
			break
		}
		below[name] = true
	}

	return slices.DeleteFunc(slices.Clone(k.Keys), func(listed archive.KeyCount) bool {
		key, _ := k.amongMatches(listed)
		return below[listed.Key] && key.Count == 0
	})
}

// nothingFound begins the sentence for a search that no header's name has matched.
func (k KeyList) nothingFound() string {
	isFound := func(p offeredProperty) bool { return strings.Contains(p.label, strings.ToLower(k.Find)) }
	if len(k.Found.Fields) > 0 || k.Found.More || k.Found.TimedOut || slices.ContainsFunc(append(k.properties(), k.traceFields()...), isFound) {
		return "No header's name contains"
	}
	return "No name contains"
}
