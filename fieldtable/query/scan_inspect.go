package query

import (
	"bytes"
	"context"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/internal/body"
	"github.com/headerglass/headerglass/fieldtable/internal/failure"
)

// Inspection is the current message of [Parts.Inspect]. It and its slices are valid during the call.
type Inspection struct {
	Synopsis

	scratch *Scratch
	message archive.Message // as it is stored
	matcher Scratch
	fields  fieldLister
	values  valueLister
}

// Inspect shows the matches to a function, on all cores: newVisitor is called for each worker, one after the other.
// groups are some of those that [Parts.Causes] has found with the same operand. The error is that of ctx.
//
// wanted is called concurrently, once for each match, and says whether to show it. If it is nil, all are shown. Where
// a history's index has the synopsis of a message that is not wanted, the message is not read.
func (p Parts) Inspect(
	ctx context.Context, by *Operand, groups []Cause, wanted func(*Synopsis) bool, newVisitor func() func(*Inspection),
) error {
	indexes := make(map[Cause]int, len(groups))
	groupOf := make(map[[2]string]int, len(groups))
	for i, g := range groups {
		g.Reason = "" // it is no part of a key
		indexes[g] = i
		groupOf[[2]string{g.ID, g.Queue}] = i
	}
	if by != nil {
		groupOf = nil
	}
	if wanted == nil {
		wanted = func(*Synopsis) bool { return true }
	}

	for i := range p {
		r := &p[i].Request
		_, err := p[i].Filter.scan(ctx, p[i].Snapshot, *r, func(columns archive.Columns) collector {
			w := &inspector{request: r, wanted: wanted, visit: newVisitor(), by: by, indexes: indexes, known: map[string]int{}}
			w.grouper = newGrouper(by, r)
			w.synopses = synopsisReader{request: r, index: r.index(columns), groupOf: groupOf}
			w.collector = r.visitEach(w.inspect, nil)
			return w
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// inspector is one worker of Inspect.
type inspector struct {
	collector
	request *PageRequest
	current Inspection
	wanted  func(*Synopsis) bool
	visit   func(*Inspection)
	by      *Operand
	grouper *grouper
	indexes map[Cause]int
	known   map[string]int // by key: the index, or -1

	synopses synopsisReader
	// fromIndex is set if the synopsis of the current message is from the index, and so is known to be wanted.
	fromIndex bool
	toRead    []int32
	buffers   archive.BlockBuffers
}

func (w *inspector) message(m archive.Message) {
	w.current.message = m
	w.collector.message(m)
}

func (w *inspector) segment(g archive.Segment, matches []int32) {
	if !w.synopses.open(g) {
		showEach(w, g, matches)
		return
	}

	current := &w.current.Synopsis
	w.toRead = w.toRead[:0]
	for _, at := range matches {
		if !w.synopses.isDamaged(at) && (!w.synopses.read(at, current) || w.wanted(current)) {
			w.toRead = append(w.toRead, at)
		}
	}

	eachInBlocks(g, w.toRead, &w.buffers, func(at int32, m archive.Message) {
		w.fromIndex = w.synopses.read(at, current)
		w.message(m)
	})
	w.fromIndex = false
}

func (w *inspector) inspect(s *Scratch) {
	w.current.scratch = s
	if s.message.Lost() {
		return
	}
	if w.fromIndex || (w.readSynopsis(s) && w.wanted(&w.current.Synopsis)) {
		w.visit(&w.current)
	}
}

// readSynopsis takes the synopsis from the current message. It returns false if damage hides whether that has failed.
func (w *inspector) readSynopsis(s *Scratch) bool {
	f, found := s.failure()
	if found == unreadable {
		return false
	}

	i := &w.current
	i.Synopsis = Synopsis{
		Seq: i.message.Seq(), Source: i.message.Origin(), Failed: f != nil, Groups: i.Groups[:0],
		Second: s.eventTime().Unix(), NoTime: w.request.omits(&i.message),
	}
	if f == nil {
		return true
	}

	i.Queue = f.Queue
	if len(w.indexes) > 0 { // to find the cause takes longer than all of the rest
		for _, key := range w.grouper.keys(s) {
			if index := w.indexOf(key); index >= 0 {
				i.Groups = append(i.Groups, index)
			}
		}
	}
	return true
}

func (w *inspector) indexOf(key []byte) int {
	index, ok := w.known[string(key)]
	if ok {
		return index
	}
	if index, ok = w.indexes[causeOf(string(key), w.by)]; !ok {
		index = -1
	}
	if ok || len(w.known) < maxCauses {
		w.known[string(key)] = index
	}
	return index
}

// Route returns the exchange and the routing key, before a failure if there was one.
func (i *Inspection) Route() (exchange, routingKey []byte) {
	if i.Failed {
		if f, _ := i.scratch.failure(); f != nil {
			return f.Exchange, f.RoutingKey
		}
	}
	return i.scratch.message.Exchange(), i.scratch.message.RoutingKey()
}

// TimeOf says what Second is. It is 0 for the time of arrival.
func (i *Inspection) TimeOf() TimesOf {
	switch f, _ := i.scratch.failure(); {
	case f != nil && !f.Time.IsZero():
		return TimesOfFailure
	case !i.scratch.recordedTime().IsZero():
		return TimesOfSending
	}
	return 0
}

// Wrapped reports whether the body is a report of the failure, with the original message somewhere inside.
func (i *Inspection) Wrapped() bool {
	f, _ := i.scratch.failure()
	return f != nil && (string(f.Convention) == failure.Envelope || string(f.Convention) == "easynetq")
}

// Matches reports whether the message matches a filter.
func (i *Inspection) Matches(f *Filter) bool {
	return f.Match(i.message, i.scratch.dialect, &i.matcher) == Yes
}

// InspectedField is a property, a header or a field of a JSON body. Its slices are valid during the call.
type InspectedField struct {
	// Path is its operand, with [*] for the elements of arrays. An array in a body that does not begin with an
	// object may be a tuple, such as the arguments of a call: its elements have their positions, and its plain values
	// are shown with [*] as well.
	Path []byte
	// Kind is KindInvalid for a property. Every number in a body is a KindDecimal.
	Kind fieldtable.Kind
	// Text is the value as displayed. It is nil for a table, an array, a void, a timestamp, an id or a redacted value.
	Text   []byte
	Number bool
}

// These keep a large table or body from crowding out the rest.
const (
	inspectedDepth        = 6
	inspectedElements     = 4
	inspectedBodyElements = 32
)

// pathRole is what an inspection knows about a path, whichever message has it.
type pathRole struct {
	isKnown bool
	// echoes is set if its name says that it records a failure. inReport is set if it does so in an envelope.
	echoes, inReport bool
	// isAsked is set if its value is asked for, and leadsToAsked if one inside it is.
	isAsked, leadsToAsked bool
}

// role returns that of the current path. asked has sorted paths, the same in each call. If it is nil, all are asked for.
func (w *fieldWalker) role(asked []string) pathRole {
	path := w.path()
	if path.role.isKnown {
		return path.role
	}

	name := string(w.level().name)
	_, isListed := slices.BinarySearch(asked, path.operand)
	path.role = pathRole{
		isKnown:      true,
		echoes:       (w.inBody && failure.NamesException(name)) || (!w.inBody && w.depth() == 1 && failure.Echoes(name)),
		inReport:     w.inBody && w.depth() == 1 && failure.EchoesInEnvelope(name),
		isAsked:      asked == nil || isListed,
		leadsToAsked: asked == nil || hasPathBelow(asked, path.operand),
	}
	return path.role
}

func hasPathBelow(sorted []string, parent string) bool {
	at, _ := slices.BinarySearch(sorted, parent+".")
	return at < len(sorted) && strings.HasPrefix(sorted[at], parent+".")
}

// fieldLister is the working memory of Inspection.Fields.
type fieldLister struct {
	fieldWalker

	visit      func(InspectedField) bool
	operand    []byte
	properties []*property
}

// Fields calls visit for what the publisher has sent, until it returns false: properties, then headers, then fields
// of the body. What only echoes a failure is left out. The results say whether it saw every header, and every field
// of the body. It reads by skipping.
func (i *Inspection) Fields(visit func(InspectedField) (more bool)) (allHeaders, wholeBody bool) {
	w := &i.fields
	w.Scratch, w.visit = i.scratch, visit
	exchange, routingKey := i.Route()
	w.operand = append(w.operand[:0], "$failure.exchange"...)
	w.showText(exchange)
	w.operand = append(w.operand[:0], "$failure.routing_key"...)
	w.showText(routingKey)
	w.showProperties()
	return w.walkHeaders(w.showHeader), w.showBody(i.Wrapped())
}

func (w *fieldLister) showText(text []byte) {
	if len(text) > 0 && string(text) != failure.Redacted {
		w.visit(InspectedField{Path: w.operand, Text: text})
	}
}

func (w *fieldLister) showProperties() {
	if w.properties == nil {
		for _, name := range []string{
			"publisher", "size", "type", "content_type", "content_encoding", "priority", "delivery_mode", "user_id",
			"message_id", "correlation_id", "reply_to",
		} {
			p, _ := propertyByName(name)
			w.properties = append(w.properties, p)
		}
	}
	for _, p := range w.properties {
		w.datum = datum{}
		if p.load(w.Scratch, &w.datum) != present {
			continue
		}
		w.operand = append(append(w.operand[:0], '$'), p.name...)
		switch isID := p.name == "message_id" || p.name == "correlation_id" || p.name == "reply_to"; {
		case isID || w.datum.removed:
			w.visit(InspectedField{Path: w.operand})
		case p.kind == propertyText:
			w.showText(w.datum.bytes)
		default:
			w.visit(InspectedField{Path: w.operand, Text: w.displayed(&w.datum), Number: true})
		}
	}
}

func (w *fieldLister) showHeader() body.Next {
	if w.level().index >= inspectedElements || w.role(nil).echoes {
		return body.Skip
	}
	return w.show()
}

func (w *fieldLister) showBody(wrapped bool) (whole bool) {
	if w.message.BodyRedacted() {
		return false
	}
	text := w.bodyContent()
	if len(text.Bytes) == 0 {
		return text.Whole
	}

	var isTuple [inspectedDepth + 1]bool // by depth, for the arrays around the current value
	return beginsLikeJSON(text.Bytes) && w.walkBody(text, nil, func() body.Next {
		if w.level().index >= inspectedBodyElements || w.path().operand == "" {
			return body.Skip
		}
		if role := w.role(nil); role.echoes || (wrapped && role.inReport) {
			return body.Skip
		}

		if w.level().index == 0 {
			isTuple[w.depth()] = w.kind() != fieldtable.KindTable
		}
		if w.isElement() && isTuple[w.depth()] {
			if !isContainerKind(w.kind()) && w.show() == body.Stop {
				return body.Stop
			}
			w.keepPosition()
		}
		return w.show()
	})
}

// show visits the current field, unless it is a header with an application's own copy of the exception.
func (w *fieldLister) show() body.Next {
	if !w.read() {
		return body.Stop
	}

	w.operand = append(w.operand[:0], w.path().operand...)
	f := InspectedField{Path: w.operand, Kind: w.kind()}
	if d := &w.datum; !d.removed && d.class != classOther && d.class != classVoid && d.class != classTime {
		f.Text, f.Number = d.bytes, d.number()
		if !w.inBody { // a value of the body is shown as it is written
			f.Text = w.displayed(d)
		}
	}

	switch {
	case !w.inBody && w.repeatsFailure(f.Text):
		return body.Skip
	case !w.visit(f):
		return body.Stop
	case w.depth() == inspectedDepth:
		return body.Skip
	}
	return body.Enter
}

// repeatsFailure reports whether a text is the type or the message of the current message's exception.
func (s *Scratch) repeatsFailure(text []byte) bool {
	f, _ := s.failure()
	return f != nil && len(text) > 0 && (bytes.Equal(text, f.Type) || bytes.Equal(text, f.Message))
}
