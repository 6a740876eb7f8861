package failures

import (
	"strings"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/views/shell"
)

// handover is what Copy summary copies. Like the page, it is about the whole cause, and is made from stored messages,
// which have no redacted value. It leaves out the list's filter, in which a user may have typed one.
func (p *CausePage) handover(f *shell.Frame) []string {
	const longestTitle = 300

	h := p.heading(f)
	if f.Broker.Sources <= 1 && f.Broker.Name != "" {
		h.Note += " · in " + f.ShownName()
	} else if len(p.Sources) > 0 {
		h.Note += " · in " + p.sourceLabels(f.Links)
	}
	lines := []string{string(kit.Clip([]byte(h.Title), longestTitle)), h.Note, lead(p, newClock(f)).String()}
	if f.Broker.Unseen().Any() {
		lines = append(lines, "Not every message was read, so there may be more.")
	}

	if shared := p.commonPhrases(); len(shared) > 0 {
		lines = append(lines, "In common: "+strings.Join(shared, "; "))
	}
	return append(lines, "Filter: "+query.KindValue{Text: p.ID, Set: true}.Filter("$failure.cause"))
}

func (p *CausePage) sourceLabels(links address.Links) string {
	const mostNamed = 5

	var labels []string
	for _, name := range p.Sources[:min(len(p.Sources), mostNamed)] {
		labels = append(labels, links.Label(name))
	}
	if more := len(p.Sources) - mostNamed; more > 0 {
		labels = append(labels, "and "+kit.Num(more)+" more")
	}
	return strings.Join(labels, ", ")
}

// commonPhrases returns the oddities and the first shared values, but for what the lead says.
func (p *CausePage) commonPhrases() (phrases []string) {
	var said []string
	for i := range p.Explanations {
		e := &p.Explanations[i]
		if p.Common && i >= p.firstListed() {
			phrases = append(phrases, clauses(e).String()+" ("+percent(e.Count, p.Count)+")")
		}
		if p.Common || i == 0 {
			said = append(said, e.Filter)
		}
	}
	if v, ok := p.leadingValue(); ok {
		said = append(said, v.Filter)
	}

	// A summary is pasted into tickets and chats. What bodies merely have in common may be a key or an address.
	for _, v := range p.Shared.Values {
		if query.IsBodyField(v.Path) && !v.SetsApart {
			said = append(said, v.Filter)
		}
	}

	for _, v := range p.Shared.Leading(said...) {
		phrases = append(phrases, p.sharedPhrase(&v))
	}
	return phrases
}

func (p *CausePage) sharedPhrase(v *query.SharedValue) string {
	const longestValue = 120

	share := percent(v.Count, p.Count)
	if p.Shared.Others > 0 {
		share += ", other failures " + percent(v.OtherCount, p.Shared.Others)
	}
	return v.Path + " " + string(kit.Clip([]byte(v.Says()), longestValue)) + " (" + share + ")"
}

// handoverLink is the page of the cause, without what its list was narrowed to.
func (p *CausePage) handoverLink(f *shell.Frame) string {
	links := f.Links
	links.State = address.State{Zone: links.State.Zone, Dialect: links.State.Dialect, Left: links.State.Left || p.Gone}
	return links.CauseIn(p.ID, p.Sources)
}

// String returns the text without its marks.
func (s sentence) String() string {
	var text strings.Builder
	for _, p := range s {
		text.Write(kit.Clip([]byte(p.text), 200))
	}
	return text.String()
}
