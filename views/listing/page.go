// Package listing draws the list of messages, with its filter, chart and panels of names and
// values.
package listing

import "github.com/headerglass/headerglass/views/shell"

// Page is the list of messages with the panels around it.
type Page struct {
	shell.Frame
	Bar   QueryBar
	Keys  KeyList
	Chart Histogram
	// Facet is the values of the header that was opened last; nil when none is open.
	Facet *Facet
	List  List
	// Conversation is nil unless the list is shown as one.
	Conversation *Conversation
	// Sources are the lines of the overview; none: there is one source only.
	Sources []Source
	// LeftOut is nil unless the list is a search of all queues.
	LeftOut *LeftOut
}

// InPart reports whether something on the page has not been counted to the end.
func (p Page) InPart() bool {
	for _, f := range p.Keys.Facets {
		if f.InPart() {
			return true
		}
	}
	return p.Keys.InPart || p.Keys.Found.TimedOut || p.Keys.Body.InPart() || p.Chart.InPart() || p.Facet.InPart() || p.List.Count != nil && !p.List.Count.Complete
}
