// Package queues is the page of the queues that the broker has, from which one can be looked into.
package queues

import (
	"fmt"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/kit"
)

// Page is what the page shows.
type Page struct {
	// All has every queue that the explorer covers, and SourceOf names the source that reads one. If they are
	// nil, Queues and Sources take their place.
	All      *source.DeadLetters
	SourceOf func(vhost, queue string) string
	// Exchanges are listed only where they can be opened. WhyNoExchanges is a sentence on why they could not be.
	Exchanges      source.Exchanges
	WhyNoExchanges string
	// Broker is its host and port, and Taken is when it was asked.
	Broker string
	Taken  time.Time
	// Empty gives the rows of the first table to the empty dead-letter queues.
	Empty bool
	// Order sorts the tables.
	Order Order
	// Remedy says how to allow opening queues, if Pick is nil.
	Remedy string
	// WhyUnlisted is a sentence on why the management API was not found. ListRemedy says how to name it.
	WhyUnlisted, ListRemedy string

	source.Queues
	Find string // what the names hold
	// MessageSearch is the URL that searches messages for Find.
	MessageSearch string
	// In is the virtual host that was asked for; "" lists all, and opens in that of the broker's URL.
	In string
	// Sources are the names of the sources that read a queue, by the queue.
	Sources map[string]string
	// Pick says what can be done from here; nil: nothing.
	Pick *Pick
	// Look is the queue that is about to be looked into; nil: none.
	Look *source.Queue
	// Preflight is the result of the check for Look; the zero value if it has not run.
	Preflight source.Preflight
	// Error is why the last thing could not be done; "": it could, or there was none.
	Error string
}

// Pick is how queues are looked into from the page.
type Pick struct {
	Token  string // goes with every form
	Scans  bool   // more than Window is held if the queue has no other consumer
	Window int    // messages that a look holds at most
	Hold   time.Duration
	// WhileShown is set if reading ends Hold after the queue's last page has closed, and not Hold after it began.
	WhileShown bool
	// Follows is set if messages are requeued at once instead of held.
	Follows bool
	Most    int      // that may be open
	Opened  []string // sources that are
	// Replaces is the source that is closed when another is opened; "": none.
	Replaces string
	// UnknownLimit is as in source.Rights.
	UnknownLimit bool
	// Then is the page to show of the queue that is opened, below its source's URL; "": its first page.
	Then string
}

// asks reports whether the user may accept all that the check has refused.
func (p *Pick) asks(checked source.Preflight) bool {
	return checked.Confirmable() && (p.UnknownLimit || checked.Consent() != source.AcceptUnknownLimit)
}

// full reports whether no more can be opened.
func (p *Pick) full() bool { return len(p.Opened) >= p.Most && p.Replaces == "" }

// Title names the broker, so that the tabs of production and staging differ.
func (p Page) Title() string {
	if p.Broker == "" {
		return "Queues"
	}
	return "Queues on " + p.Broker
}

// told returns text, or "unknown" for a value that the broker did not report.
func told(text string, unknown bool) string {
	if unknown {
		return "unknown"
	}
	return text
}

// limit is the delivery limit in words.
func limit(q source.Queue) string {
	switch {
	case q.PolicyUnknown && q.Type == "quorum":
		return "unknown"
	case q.Limited:
		return kit.Num(q.DeliveryLimit)
	case q.Type == "quorum":
		return "default"
	}
	return "–"
}

// target is where dead letters go.
func target(q source.Queue) string {
	if !q.Dead {
		return told("–", q.PolicyUnknown)
	}
	exchange := q.DeadLetterExchange
	if exchange == "" {
		exchange = "(default)"
	}
	if q.DeadLetterKey != "" {
		exchange += " → " + q.DeadLetterKey
	}
	return exchange
}

// does says, before it happens, what looking into a queue does to it.
func (p *Pick) does(q source.Queue, checked source.Preflight) []string {
	if q.Type == "stream" {
		return []string{
			"Reading a stream removes nothing and does not affect other consumers.",
			p.ends(),
		}
	}
	if checked.Consumers > 0 {
		return p.besideConsumers(checked)
	}
	list := []string{
		fmt.Sprintf("Up to %s are held unacked. Other consumers cannot receive them meanwhile.",
			kit.Plural(p.Window, "message")),
		"All of them are requeued after " + hold(p.Hold) +
			", or when you close the queue here. They are then marked as redelivered.",
	}
	if p.Scans {
		list[0] += " Without other consumers, up to the whole queue is held."
	}
	if p.Follows {
		list = []string{"Waiting messages are read and requeued at once, which marks them as redelivered.", p.ends()}
		if checked.Confirmable() || (q.Counts() && !checked.Harmless()) {
			list[0] += " Where that counts as a delivery and arrivals cannot be copied, they are held unacked instead."
		}
	}
	switch {
	case checked.Harmless():
		return append(list, "None is lost.")
	case checked.Verdict != "" || !q.Counts(): // the findings say what else happens
		return list
	}
	after := "its delivery limit, which defaults to 20 on RabbitMQ 4"
	if q.Limited {
		after = fmt.Sprintf("its delivery limit of %s", kit.Num(q.DeliveryLimit))
	}
	return append(list,
		"This queue counts deliveries. Each requeue counts toward "+after+
			"; beyond that, the queue drops or dead-letters the message. Reading stops at half the limit.",
	)
}

// besideConsumers says what opening does to a queue that is in use.
func (p *Pick) besideConsumers(checked source.Preflight) []string {
	arrivals := ", and its arrivals cannot be copied. The next page says what would show them."
	if checked.Copies {
		arrivals = ", so arrivals are copied to a temporary queue with the same bindings. " +
			"Those sent through the default exchange appear only while tracing is on."
	}

	backlog := "Messages that are already waiting are read only if you ask for them."
	if !p.Follows {
		backlog += " While the queue has no consumer, its messages are held unacked."
	}
	return []string{"This queue has " + kit.Plural(checked.Consumers, "consumer") + arrivals, backlog, p.ends()}
}

func (p *Pick) ends() string { return "Reading stops " + p.when() + "." }

// when says when reading stops.
func (p *Pick) when() string {
	if p.Hold == 0 {
		return "when you close it here"
	}
	if p.WhileShown {
		return hold(p.Hold) + " after its last page has closed, or when you close it here"
	}
	return "after " + hold(p.Hold) + ", or when you close it here"
}

// refused says why a queue cannot be looked into; "": it can.
func (p *Pick) refused(q source.Queue, checked source.Preflight) string {
	switch {
	case p.full():
		return fmt.Sprintf("%s are open from this page, which is the limit. Close one first.", kit.Plural(p.Most, "queue"))
	case p.asks(checked):
	case checked.Verdict != "":
		return checked.Refusal
	case q.Counts() && q.Type != "stream":
		return "Reading a queue with a delivery limit is not allowed."
	}
	return ""
}

// hold is a duration in words: 15 minutes, 90 seconds.
func hold(d time.Duration) string {
	switch {
	case d >= time.Hour && d%time.Hour == 0:
		return kit.Plural(int(d/time.Hour), "hour")
	case d >= time.Minute && d%time.Minute == 0:
		return kit.Plural(int(d/time.Minute), "minute")
	case d%time.Second == 0:
		return kit.Plural(int(d/time.Second), "second")
	}
	return strings.TrimSuffix(d.String(), "0s")
}
