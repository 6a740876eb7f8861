package address

import (
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/query"
)

// maxOpenFacets limits the scans of one page.
const maxOpenFacets = 8

// OpenFacets returns the operands whose values the sidebar lists, in the order in which they were opened.
func (s State) OpenFacets() []string {
	if s.Facet == "" {
		return nil
	}
	return append(slices.Clone(s.earlierFacets), s.Facet)
}

// openFacet closes the oldest ones if there are too many, or if every link of the page would become too long. A table
// with an open field closes last, since that field would lose its place.
func (s *State) openFacet(operand string) {
	open := append(s.facetsWithout(operand), operand)
	for len(open) > maxOpenFacets || (len(open) > 1 && len(strings.Join(open, "")) > maxFacet) {
		holdsNone := func(table string) bool { return !slices.ContainsFunc(open, isInside(table)) }
		oldest := max(slices.IndexFunc(open[:len(open)-1], holdsNone), 0)
		open = slices.Delete(open, oldest, oldest+1)
	}
	s.setFacets(open)
}

// isInside returns a test for the fields of a table, at any depth.
func isInside(table string) func(operand string) bool {
	outer, err := query.CompileOperand(table)

	return func(operand string) bool {
		for err == nil && operand != "" {
			inner, invalid := query.CompileOperand(operand)
			if invalid != nil {
				break
			}
			if operand, _ = inner.Field(); operand == outer.String() {
				return true
			}
		}
		return false
	}
}

func (s *State) facetsWithout(operand string) []string {
	return slices.DeleteFunc(s.OpenFacets(), func(open string) bool { return open == operand })
}

func (s *State) setFacets(open []string) {
	s.Facet = ""
	s.earlierFacets = nil
	for _, operand := range open {
		s.earlierFacets = s.OpenFacets()
		s.Facet = operand
	}
}

// FacetToggles returns the links that open the values of an operand beside those that are open, or close them.
// A table closes with its fields.
func (l Links) FacetToggles() func(operand string) string {
	at, state := l.stay()
	opening := l.around(at, state, "facet")
	open := state.OpenFacets()

	return func(operand string) string {
		if !slices.Contains(open, operand) {
			return opening(operand) + "#facet"
		}

		closed := state
		closed.setFacets(slices.DeleteFunc(state.facetsWithout(operand), isInside(operand)))
		return l.url(at, closed)
	}
}

// maxTop bounds the lines of one name. A search reaches the others.
const maxTop = 400

// ValueSearch says which values or fields of one open name the sidebar lists, in place of the usual ones.
type ValueSearch struct {
	Facet string // among: the name, as it is spelled among the open ones
	Text  string // contain: what they must contain
	Top   int    // top: how many are listed; 0 = the default
}

// More returns the search that lists more than so many lines. ok is false at the limit.
func (v ValueSearch) More(listed int) (_ ValueSearch, ok bool) {
	const firstStep = 50

	before := v.Top
	v.Top = min(max(firstStep, 2*v.Top, 2*listed), maxTop)
	return v, v.Top > before
}

// valueSearch ends with its name being closed.
func (s *State) valueSearch() ValueSearch {
	isOpen := s.Among.Facet == s.Facet || slices.Contains(s.earlierFacets, s.Among.Facet) ||
		(s.Among.Facet == AmongBodyFields && s.BodyFields != BodyFieldsClosed)
	if !isOpen || s.Among.Facet == "" {
		return ValueSearch{}
	}
	return s.Among
}

// Among is the current page with another search among values.
func (l Links) Among(search ValueSearch) string {
	at, state := l.stay()
	state.Among = search
	return l.url(at, state)
}
