// Package sendcopy is the page Send a copy.
package sendcopy

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/routereport"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/views/shell"
)

// The fields of the form, and their fixed values.
const (
	FieldDo = "do"
	DoSend  = "send"

	FieldKind     = "kind"
	KindQueue     = "queue"
	FieldQueue    = "queue"
	FieldExchange = "exchange"
	FieldKey      = "key"

	// FieldFailure is Keep if the record of a failure is to stay, and FieldShown if the rows were shown with it.
	FieldFailure = "failure"
	FieldShown   = "shown"
	Keep         = "keep"

	// These come before the ID of a Row.
	ValuePrefix  = "value."
	TypePrefix   = "type."
	RemovePrefix = "remove."

	FieldNewName  = "new-name"
	FieldNewType  = "new-type"
	FieldNewValue = "new-value"
	FieldBody     = "body"

	FieldSeen   = "seen"
	FieldAccept = "accept"
)

// Page is the form, with the result of the latest click.
type Page struct {
	shell.Frame
	Back shell.WayBack
	URL  string
	// Unsendable is why this message has no form, as a sentence.
	Unsendable string

	Host, VHost string
	// Once tells this form from every other with the same values.
	Once string
	Editor
	Target  Target
	Reach   Reach
	Failure Failure
	// Dropped names the headers that no copy has.
	Dropped []string

	Result *Result
	// Notice is a sentence in place of a result.
	Notice string
}

// Target is a queue, or else an exchange.
type Target struct {
	ToQueue       bool
	Queue         string
	Exchange, Key string
}

// Reach is where the copy would go now.
type Reach struct {
	// Queues will get it, and Possible may. Open says that others may too.
	Queues, Possible []string
	Open, ToCaller   bool
	// Key is the routing key that the consumer will see.
	Key string
	// Seen tells the server which Reach was shown.
	Seen     string
	Refusal  string
	Warnings []string
	Consent  Consent
}

// Consent is a tick without which nothing is sent. The zero value is none.
type Consent struct {
	Label, Value string
	Given        bool
}

// Failure is the record of one.
type Failure struct {
	Exists, Kept bool
	Parts        []string
}

// Editor is the content of the message.
type Editor struct {
	Headers, Added, Properties []Row
	// FurtherHeaders counts the values that have no row.
	FurtherHeaders     int
	Damaged, HasNested bool
	Types              []string

	Body string
	// FixedBody says why the body cannot be edited, or is empty.
	FixedBody string
}

// Row is a value of the headers, or a property.
type Row struct {
	ID, Label string
	// Value only describes one that is not Editable.
	Type, Value            string
	OriginalType, Original string
	Editable               bool
	Absent, Removed        bool
}

// Result is what became of a copy.
type Result struct {
	Outcome routereport.Fate
	At      time.Time
	Reason  string
	Remarks []string
	// Target is zero unless it was handed to the broker. Queues are set if all that it reaches are known.
	Target  Target
	Queues  []string
	Changes []string
}

func (p *Page) heading() shell.Heading {
	h := shell.Heading{Title: "Send a copy", Back: p.Back}
	if p.Unsendable == "" {
		h.Note = "virtual host " + p.VHost + " on " + p.Host + " · the original stays where it is"
	}
	return h
}

func (t Target) name() string {
	switch {
	case t.ToQueue:
		return t.Queue
	case t.Exchange == "":
		return "the default exchange"
	}
	return "exchange " + t.Exchange
}

func (p *Page) buttonLabel() string {
	const longestName = 60

	verb := "Send"
	if p.Result != nil && p.Result.Target != (Target{}) && p.Result.Outcome != routereport.Unsent {
		verb = "Send again"
	}
	if p.Target.name() == "" {
		return verb
	}
	return verb + " to " + kit.VisibleText(kit.Clip([]byte(p.Target.name()), longestName))
}

// reachText names every queue, however many there are.
func (p *Page) reachText() string {
	r := &p.Reach
	key := cmp.Or(r.Key, `""`)
	switch {
	case r.ToCaller:
		return "It is a direct reply: it reaches the caller, if that still waits, and no queue."
	case p.Target.ToQueue && len(r.Queues) == 0:
		return ""
	case p.Target.ToQueue && r.Open:
		return "It keeps its routing key, " + key + ". A queue of that name would get it too."
	case p.Target.ToQueue && r.Key != p.Target.Key:
		return "Its routing key becomes " + key + ", and it reaches no other queue."
	case p.Target.ToQueue:
		return "It keeps its routing key, " + key + ", and reaches no other queue."
	}

	var sentences []string
	if len(r.Queues) > 0 {
		sentences = append(sentences, "It reaches "+kit.Plural(len(r.Queues), "queue")+": "+strings.Join(r.Queues, ", ")+".")
	}
	if len(r.Possible) > 0 {
		sentences = append(sentences, "It may reach "+strings.Join(r.Possible, ", ")+".")
	}
	switch {
	case r.Open && len(sentences) > 0:
		sentences = append(sentences, "Whether other queues get it is not known.")
	case r.Open:
		return "Which queues get it is not known. Only the management API lists an exchange's bindings."
	case len(sentences) == 0 && r.Refusal == "":
		return "It reaches no queue."
	}
	return strings.Join(sentences, " ")
}

func (r *Result) text(zone *time.Location) string {
	at := kit.ZonedTime(r.At, zone, time.TimeOnly)
	to := r.Target.name()
	if !r.Target.ToQueue && len(r.Queues) > 0 && r.Outcome == routereport.Confirmed {
		to = strings.Join(r.Queues, ", ") + ", through " + to
	}
	sent := strings.Join(slices.Concat([]string{"Sent at " + at + " to " + to}, firstOf(r.Changes, mostChanges, "with %s more changes")), ", ")

	switch {
	case r.Outcome == routereport.Confirmed && r.Reason == "":
		return sent + ". The broker confirmed it."
	case r.Outcome == routereport.Confirmed:
		return sent + ". It is confirmed, but unverified: " + r.Reason + "."
	case r.Outcome == routereport.Returned:
		return sent + ". No queue has it: " + r.Reason + "."
	case r.Outcome == routereport.Unanswered:
		return sent + ". It was not confirmed, and may or may not arrive: " + r.Reason + "."
	case r.Outcome == routereport.Refused:
		return "The copy was refused at " + at + ": " + r.Reason + "."
	}
	return "Nothing was sent at " + at + ": " + r.Reason + "."
}

const (
	mostChanges      = 6
	mostFailureParts = 2
)

// firstOf replaces the rest with a phrase that has its number in place of %s. A rest of one is named instead.
func firstOf(all []string, most int, rest string) []string {
	if len(all) <= most+1 {
		return all
	}
	return append(slices.Clone(all[:most]), strings.Replace(rest, "%s", kit.Num(len(all)-most), 1))
}

func (f Failure) label() string {
	const label = "Leave out the record of its failure"

	if len(f.Parts) == 0 {
		return label
	}
	return label + ": " + strings.Join(firstOf(f.Parts, mostFailureParts, "and %s more"), ", ")
}

func (f Failure) shown() string {
	if f.Kept {
		return Keep
	}
	return "fresh"
}

func (r Row) isChanged() bool {
	return r.Editable && strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(r.Value) != r.Original
}

// hasLines reports whether an input would strip a part of the value.
func (r Row) hasLines() bool { return strings.ContainsAny(r.Original+r.Value, "\r\n") }

func (e *Editor) propertyNames() string {
	var names []string
	for _, p := range e.Properties {
		if !p.Absent {
			names = append(names, p.Label)
		}
	}
	return cmp.Or(strings.Join(names, ", "), "none")
}

// opensProperties reports whether the user has changed one, or is asked to.
func (p *Page) opensProperties() bool {
	return slices.ContainsFunc(p.Properties, func(r Row) bool {
		return r.Removed || r.isChanged() || (!r.Absent && r.Label == "user_id" && p.Reach.Refusal != "")
	})
}

// inTextArea has a line end first, since a browser drops one there.
func inTextArea(text string) string { return "\n" + text }
