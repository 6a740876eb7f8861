// Package opened draws one message: its headers as a tree and as bytes, what clients make of them,
// properties and body.
package opened

import (
	"time"

	"github.com/a-h/templ"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/routereport"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/facts"
	"github.com/headerglass/headerglass/views/snippet"
)

// Options say how a message is opened.
type Options struct {
	// with the state of the request: dialect, page of the tree, page of the bytes
	Links   address.Links
	Dialect *fieldtable.Dialect // nil = Lenient
	Older   address.Key         // the next older message in the list; the zero Key = none
	Newer   address.Key         // the next newer one; the zero Key = none
	Now     time.Time           // for relative times; zero leaves them out
	// TraceURL is where traces are shown, with {trace} and {span} where their ids go; "" = nowhere.
	TraceURL string
	// FrameMax is the largest frame that the broker takes, in octets; 0 = not known.
	FrameMax int
	// Siblings has the keys of the messages that the passage through a relay names, by their numbers.
	Siblings map[uint64]address.Key
	// Counterpart is the message as it passed a relay the other way: what was delivered of a
	// publish, or what was published of a delivery. Nil = that is not known.
	Counterpart *facts.Message
	// Failure is the root cause that the message records; nil = none.
	Failure *query.Failure
	// Document has the fields of a JSON body, which get tools.
	Document query.BodyDocument
	// Wrapper is the firehose's message that contained this one; nil = it was not traced.
	Wrapper *Wrapper
	// Violations are what is not as agreed in the headers; nil: nothing, or nothing was agreed.
	Violations []Violation
	// Pasted says that the message is bytes from elsewhere; Links then has Pasted set. Nil = it is
	// in the archive.
	Pasted *Pasted
	// Names are the header counts of the message's queue, by which rare types are marked.
	Names []archive.KeyCount
	// BodyHint is a sentence that says how to keep more of a truncated body.
	BodyHint string
	// MoreBody shows 64 KiB of the body in place of 4 KiB.
	MoreBody bool
	// DecompressedJSON is the text of a compressed JSON body, the JSON of a MessagePack body, or its beginning.
	DecompressedJSON []byte
	// DecompressedWhole is set unless a limit has cut that.
	DecompressedWhole bool
	// ExportsWhole says that message.zip has all of a body of which the message has only a prefix.
	ExportsWhole bool
	// NoOlderAlike and NoNewerAlike say that no such message has the exchange and routing key of
	// this one, so that no comparison with it is offered.
	NoOlderAlike, NoNewerAlike bool
}

// Violation is a header that is not as the contract says: where it is, "" = the table as a whole,
// and the schema's words.
type Violation struct{ Path, Text string }

// Pasted is what the page knows of bytes that someone brought.
type Pasted struct {
	Size int
	As   string // what they are read as, in words: "field table"
	How  string // how they were given: "hex", "hexdump", "base64"; "" = as they are
	// Other is the other thing they can be read as, and OtherURL leads there; "" = nothing.
	Other, OtherURL string
	// Posted says that the page answers a form, since the bytes were too many for a redirect.
	Posted bool
}

// Opened is an opened message, ready to be drawn.
type Opened struct {
	Links        address.Links
	Message      facts.Message
	Older, Newer address.Key
	// MayBeAnother says that the link to it fits a message that differs in what the link does not cover.
	MayBeAnother bool
	Now          time.Time
	siblings     map[uint64]address.Key
	Headers      Headers
	Hex          Hex
	Properties   []PropertyRow
	// FrameMax is as in Options where the content header is larger than such a frame can carry; 0 =
	// it is not.
	FrameMax int
	Body     Body
	// Readings is how clients read the properties and the table; only worked out on its tab.
	Readings []fieldtable.Reading
	Failure  *query.Failure // as in Options
	Wrapper  *Wrapper       // as in Options
	// Deaths is the x-death header; nil = there is none.
	Deaths *Deaths
	// Converted is what is known of another protocol that the message comes from; nil = nothing.
	Converted *Converted
	// FollowURL leads to the message's conversation. It is "" if the message has no id.
	FollowURL string
	// Inside is what the body is wrapped in; nil = nothing that is known.
	Inside *Inside
	// Event is what it says of itself as a CloudEvent; nil = it is none.
	Event *Event
	// Code is the message as code; only written on its tab.
	Code   *snippet.Code
	Pasted *Pasted
	// Violations are as in Options.
	Violations []Violation
	// Passage is how it passed through a relay; nil = it did not.
	Passage *Passage
	// HasRoute offers the tab Route, and Route is its content while it is open. The caller of Build sets both.
	HasRoute bool
	Route    *routereport.Report
	// Send is nil unless the caller of Build sets it.
	Send *SendOffer
	// ActionsURL and the button Redrive act on this message alone. The caller of Build sets them where that is allowed.
	ActionsURL string
	Redrive    templ.Component
	// Time is what the message's row shows, if that is not the time of reading. The caller of Build sets it.
	Time *time.Time

	bodyHint                   string
	exportsWhole               bool
	decompressed               *decompressedJSON
	document                   query.BodyDocument
	noOlderAlike, noNewerAlike bool
}

// damaged reports whether some of the content header cannot be read.
func (in *Opened) damaged() bool {
	return in.Headers.Damage != nil || in.Message.PropertiesErr != ""
}

// laidOpen reports whether the page shows what Converted or Inside is about.
func (in *Opened) laidOpen() bool {
	return in.opens() != "" && in.Links.State.Tab == address.TabLaidOpen
}

// opens is the name of what can be laid open; "" = nothing.
func (in *Opened) opens() string {
	switch {
	case in.Converted != nil:
		return in.Converted.Name
	case in.Inside != nil:
		return in.Inside.Name
	}
	return ""
}

// Build opens a message. It decodes the whole header table; whoever calls it counts that.
func Build(m facts.Message, o Options) Opened {
	d := o.Dialect
	if d == nil {
		d = fieldtable.Lenient()
	}
	o.Links.Open = m.Key()
	o.Links.State.Tab = requestedTab(o.Links.State)
	o.Now = o.Now.In(o.Links.State.Location()) // notes write times in the zone of Now
	in := Opened{
		Links: o.Links, Message: m, Older: o.Older, Newer: o.Newer, Now: o.Now, siblings: o.Siblings, Pasted: o.Pasted,
		Violations: o.Violations, Failure: o.Failure, Wrapper: o.Wrapper,
		document: o.Document, bodyHint: o.BodyHint, exportsWhole: o.ExportsWhole, noOlderAlike: o.NoOlderAlike, noNewerAlike: o.NoNewerAlike,
	}
	if size := len(m.ContentHeader) + wire.FrameOverhead; o.FrameMax > 0 && size > o.FrameMax {
		in.FrameMax = o.FrameMax
	}
	in.Passage = buildPassage(m, o.Counterpart, d, o.Links)
	if o.MoreBody {
		in.Body = buildBody(m.Body, m.BodySize, o.Links, m.Key(), longBodyPage)
	} else {
		in.Body = BuildBody(m.Body, m.BodySize, o.Links, m.Key())
	}
	for _, p := range m.Properties {
		in.Properties = append(in.Properties, PropertyOf(m, p, d, o.Now))
	}
	tree := TreeOptions{
		Links:    o.Links,
		Key:      m.Key(),
		Now:      o.Now,
		TraceURL: o.TraceURL,
		FrameMax: o.FrameMax,
		Removed:  facts.Within(m.Removed, m.HeadersOffset),
		types:    typeCounts{o.Names, d},
	}
	var t fieldtable.Table
	if m.HasHeaders {
		t = fieldtable.View(m.Headers, d)
	}
	asSent := t // which is what a client gets
	if m.HasHeaders {
		t = fieldtable.ViewPrefix(m.Headers, d)
	}
	in.Converted = buildConverted(m, t, tree)
	if in.Pasted == nil && (in.Converted == nil || !in.Converted.ofBody(m)) {
		in.Inside = buildInside(m, o.Links.State.Tab)
	}
	in.decompressed = in.buildDecompressed(o)
	in.markBody()
	in.Event = buildEvent(m, t, tree.Removed)
	if o.Links.State.Tab == address.TabReadings {
		in.Readings = append(propertyReadings(m, d), fieldtable.Readings(asSent)...)
	}
	if !m.HasHeaders {
		if o.Links.State.Tab == address.TabCode {
			code := snippet.Build(m, fieldtable.Table{}, o.Links)
			in.Code = &code
		}
		return in
	}
	hints := fieldtable.Hints(t)
	h := &in.Headers
	h.Set = true
	if d, ok := buildDeaths(t, tree); ok {
		in.Deaths = &d
	}
	if o.Links.State.Tab == address.TabCode {
		code := snippet.Build(m, t, o.Links)
		in.Code = &code
	}
	h.Tree = BuildTree(m.Headers, t, hints, tree)
	from := o.Links.State.Hex
	if from == 0 && o.Links.State.At != 0 && len(h.Tree.Nodes) > 0 {
		from = h.Tree.Nodes[0].Offset // where the tree begins
	}
	in.Hex = BuildHex(m.Headers, t, from, o.Links, m.Key())
	h.Hints = hints
	if err := t.Valid(); err != nil {
		h.Damage = facts.NewDamage(err, len(m.Headers), len(m.Headers))
		for _, other := range fieldtable.ExactDialects(m.Headers) {
			h.Others = append(h.Others, dialectOption(other, false, o.Links, m.Key()))
		}
	}
	for _, other := range fieldtable.Dialects() {
		h.Dialects = append(h.Dialects, dialectOption(other, other == d, o.Links, m.Key()))
	}
	return in
}
