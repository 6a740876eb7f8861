// Package shell is what stands around every page: the top bar, the state of the source, the
// settings and the help.
package shell

import (
	"cmp"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/static"
	"github.com/headerglass/headerglass/views/address"
)

// Frame is what stands around every page.
type Frame struct {
	Title   string         // before " · headerglass"; "" = the queue's name
	Section Section        // of the navigation; "": none
	Links   address.Links  // what every URL on the page is built from
	Assets  *static.Assets // hashed URLs of the scripts and styles; nil draws the page without them
	Broker  source.Status
	// Overview says that the dead-letter queues can be listed, and NoSources that nothing is opened yet.
	Overview, NoSources bool
	Queues              bool      // the broker's queues can be listed
	Token               string    // goes with forms that change something; "": there is none on the page
	Reload              bool      // the page is about to change, and loads itself again
	Acting              bool      // an action has borrowed the source's queue, so its state would mislead
	Watch               bool      // something is watched
	Now                 time.Time // what relative times count from; zero leaves them out
	// PlanCountsDelivery says that planning an action costs messages a delivery, so that the user is asked first.
	PlanCountsDelivery bool
	// OpensExchanges says that the exchanges around the page's only source can be opened.
	OpensExchanges bool
	// NoFailures says that no stored message records a failure.
	NoFailures bool
	// ListIsEmpty says that the page's list has no message to show, and has the source's situation instead.
	ListIsEmpty bool
	// HidesLeft says that the page's list omits the messages that have left their queue, although its filter does not.
	HidesLeft bool
	// SourceNames has all sources, if there can be several.
	SourceNames []string
	// Qualifier follows the name of the page's only queue where that alone is ambiguous, as in " in staging".
	Qualifier string
	// OnlyQueues says that all sources are queues, also those that the page does not show.
	OnlyQueues bool
	// Heartbeat says that sources are stopped or closed unless their open pages report to the server.
	Heartbeat bool
	Search    Search
	Current   Current
	// Reminders lead back to an action that its trial has stopped.
	Reminders []WayBack
	Holds     []Hold
	// Tracing is nil if nobody can switch tracing on these pages.
	Tracing *Tracing
	// AfterReading is where the buttons that read more of the queue lead, if not to the list.
	AfterReading string
}

// Section is an entry of the navigation.
type Section string

// The sections that have a page.
const (
	SectionMessages  Section = "messages"
	SectionFailures  Section = "failures"
	SectionBreakdown Section = "breakdown"
	SectionQueues    Section = "queues"
	SectionViews     Section = "views"
)

// ShownName is what the page calls its source, or their number.
func (p Frame) ShownName() string { return p.Broker.Name + p.Qualifier }

// SourceNoun is what the page calls each of the sources: "queue" or "source".
func (p Frame) SourceNoun() string { return source.Status{OfQueue: p.OnlyQueues}.Noun() }

// SourceHeading is SourceNoun for a heading or a label.
func (p Frame) SourceHeading() string { return capitalized(p.SourceNoun()) }

func capitalized(text string) string { return strings.ToUpper(text[:1]) + text[1:] }

// beats reports whether the page tells the server that it shows its sources. The list of queues and the manual do not.
func (p Frame) beats(view string) bool {
	return p.Heartbeat && (p.showsSources() || view == "full" || p.Links.Source != "")
}

// columnsKey is the name under which a browser remembers the columns of the page's list, or "" if it has none to choose.
func (p Frame) columnsKey() string {
	switch {
	case p.Section != SectionMessages || p.Links.State.Steps:
		return ""
	case p.Links.Source == "" && p.Broker.Sources > 1:
		return address.AllSources
	}
	return cmp.Or(p.Links.Source, p.Broker.Name, address.AllSources)
}

// showsSources reports whether the page is one of the sections that show a queue, or all queues.
func (p Frame) showsSources() bool {
	return p.Section == SectionMessages || p.Section == SectionFailures || p.Section == SectionBreakdown
}

// leadsBack reports whether the page has no queue and no filter of its own, so that its sections lead back to the last ones.
func (p Frame) leadsBack() bool {
	return !p.showsSources() && !p.NoSources && p.Links.Source == "" && p.Links.State.Q == "" && !p.Links.State.Full
}

// reloads reports whether the page's counts are about to change, and no live feed updates them.
func (p Frame) reloads() bool {
	return p.Reload || (p.Section == SectionFailures && p.Links.Open.Seq == 0 || p.Section == SectionBreakdown) && p.Broker.InFirstRead()
}
