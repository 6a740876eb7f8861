package address

import (
	"slices"
	"strings"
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

// openFacet closes the oldest ones if there are too many, or if every link of the page would become too long.
func (s *State) openFacet(operand string) {
	open := append(s.facetsWithout(operand), operand)
	for len(open) > maxOpenFacets || (len(open) > 1 && len(strings.Join(open, "")) > maxFacet) {
		open = open[1:]
	}
	s.setFacets(open)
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
func (l Links) FacetToggles() func(operand string) string {
	at, state := l.stay()
	opening := l.around(at, state, "facet")
	open := state.OpenFacets()

	return func(operand string) string {
		if !slices.Contains(open, operand) {
			return opening(operand) + "#facet"
		}

		closed := state
		closed.setFacets(state.facetsWithout(operand))
		return l.url(at, closed)
	}
}
