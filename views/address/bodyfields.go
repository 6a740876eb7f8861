package address

import (
	"slices"

	"github.com/headerglass/headerglass/fieldtable/query"
)

// The values of [State.BodyFields], besides none for the server's choice.
const (
	BodyFieldsOpen   = "1"
	BodyFieldsClosed = "0"
)

// AmongBodyFields is the [ValueSearch.Facet] of the outermost fields of bodies. It cannot be $body, because facet=$body
// already lists whole bodies.
const AmongBodyFields = "$body.*"

// IsBodyField reports whether an operand is a path into a JSON body.
func IsBodyField(operand string) bool {
	o, err := query.CompileOperand(operand)
	return err == nil && o.IsBodyField()
}

// OpenBodyFields is the current page with the sidebar's section Body open.
func (l Links) OpenBodyFields() string {
	at, state := l.stay()
	state.BodyFields = BodyFieldsOpen
	return l.url(at, state) + "#body-names"
}

// CloseBodyFields is the current page with that section closed, and its fields too.
func (l Links) CloseBodyFields() string {
	at, state := l.stay()
	state.BodyFields = BodyFieldsClosed
	state.setFacets(slices.DeleteFunc(state.OpenFacets(), IsBodyField))
	return l.url(at, state)
}
