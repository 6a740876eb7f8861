package query

import (
	"bytes"
	"context"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/internal/body"
	"github.com/headerglass/headerglass/fieldtable/internal/failure"
)

// Inspection is the current message of [Parts.Inspect]. It and its slices are valid during the call.
type Inspection struct {
	Synopsis

	scratch    *Scratch
	message    archive.Message // as it is stored
	matcher    Scratch
	fields     fieldWalker
	values     valueWalker
	bodyValues bodyWalker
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

// fieldWalker is the working memory of Inspection.Fields.
type fieldWalker struct {
	*Scratch
	visit      func(InspectedField) bool
	path       []byte
	properties []*property
	echoes     map[string]bool // by header name
}

// Fields calls visit for what the publisher has sent, until it returns false: properties, then headers, then fields
// of the body. What only echoes a failure is left out. The results say whether it saw every header, and every field
// of the body. It reads by skipping.
func (i *Inspection) Fields(visit func(InspectedField) (more bool)) (allHeaders, wholeBody bool) {
	w := &i.fields
	w.Scratch, w.visit = i.scratch, visit
	exchange, routingKey := i.Route()
	w.path = append(w.path[:0], "$failure.exchange"...)
	w.showText(exchange)
	w.path = append(w.path[:0], "$failure.routing_key"...)
	w.showText(routingKey)
	w.showProperties()
	return w.showHeaders(), w.showBody(i.Wrapped())
}

func (w *fieldWalker) showText(text []byte) {
	if len(text) > 0 && string(text) != failure.Redacted {
		w.visit(InspectedField{Path: w.path, Text: text})
	}
}

func (w *fieldWalker) showProperties() {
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
		w.path = append(append(w.path[:0], '$'), p.name...)
		switch isID := p.name == "message_id" || p.name == "correlation_id" || p.name == "reply_to"; {
		case isID || w.datum.removed:
			w.visit(InspectedField{Path: w.path})
		case p.kind == propertyText:
			w.showText(w.datum.bytes)
		default:
			w.visit(InspectedField{Path: w.path, Text: w.displayed(&w.datum), Number: true})
		}
	}
}

func (w *fieldWalker) showHeaders() (all bool) {
	if state := w.tableState(); state != present {
		return state == absent
	}
	scan := w.table().Scan()
	for scan.Next() {
		name, v := scan.Name(), scan.Value()
		if w.echoesFailure(name) {
			continue
		}
		w.path = appendName(w.path[:0], string(name))
		if !w.showValue(&v) {
			return false
		}
		if v.Kind() == fieldtable.KindTable { // a dot in a bare name is a part of the name
			w.path = appendQuoted(w.path[:0], string(name))
		}
		if !w.showInside(&v, 1) {
			return false
		}
	}
	return scan.Err() == nil
}

func (w *fieldWalker) echoesFailure(header []byte) bool {
	echoes, known := w.echoes[string(header)]
	if !known {
		if len(w.echoes) == 0 || len(w.echoes) > maxCauses {
			w.echoes = map[string]bool{}
		}
		echoes = failure.Echoes(string(header))
		w.echoes[string(header)] = echoes
	}
	return echoes
}

func (w *fieldWalker) showValue(v *fieldtable.Value) (more bool) {
	f := InspectedField{Path: w.path, Kind: v.Kind()}
	w.load(v)
	if class := w.datum.class; !w.datum.removed && class != classOther && class != classVoid && class != classTime {
		f.Text, f.Number = w.displayed(&w.datum), w.datum.number()
		if w.repeatsFailure(f.Text) {
			return true
		}
	}
	return w.visit(f)
}

// repeatsFailure recognizes an application's own copy of the exception.
func (w *fieldWalker) repeatsFailure(text []byte) bool {
	f, _ := w.failure()
	return f != nil && len(text) > 0 && (bytes.Equal(text, f.Type) || bytes.Equal(text, f.Message))
}

// showInside shows what a table or an array holds. w.path is that of v.
func (w *fieldWalker) showInside(v *fieldtable.Value, depth int) (more bool) {
	var scan fieldtable.Scanner
	table, isTable := v.Table()
	array, isArray := v.Array()
	switch {
	case depth == inspectedDepth || (!isTable && !isArray):
		return true
	case isTable:
		scan = table.Scan()
	default:
		scan = array.Scan()
	}
	parent := len(w.path)
	for n := 0; (isTable || n < inspectedElements) && scan.Next(); n++ {
		next, inner := step{index: each}, scan.Value()
		if isTable {
			next = step{string(scan.Name()), byName}
		}
		w.path = steps{next}.append(w.path[:parent])
		if !w.showValue(&inner) || !w.showInside(&inner, depth+1) {
			return false
		}
	}
	return true
}

func (w *fieldWalker) showBody(wrapped bool) (whole bool) {
	if w.message.BodyRedacted() {
		return false
	}
	text := w.bodyContent()
	if len(text.Bytes) == 0 {
		return text.Whole
	}

	var isTuple [inspectedDepth]bool // by depth, for the arrays around the current value
	var ends [inspectedDepth + 1]int // by depth, where the path of the parent ends; 0 if that is skipped
	w.path = append(w.path[:0], "$"+bodyProperty...)
	ends[0] = len(w.path)

	return w.body.decoder.Walk(text, inspectedDepth, func(path []body.Step, v body.Value) bool {
		depth := len(path) - 1
		last := path[depth]
		if hasLongNames(path) {
			return true
		}

		echoes := failure.NamesException(last.Name) || (wrapped && depth == 0 && failure.EchoesInEnvelope(last.Name))
		if ends[depth] == 0 || last.Index >= inspectedBodyElements || echoes {
			ends[depth+1] = 0
			return true
		}

		show := func(index int) bool {
			w.path = steps{{last.Name, index}}.append(w.path[:ends[depth]])
			ends[depth+1] = len(w.path)
			return w.showJSON(v)
		}
		if last.Index == 0 {
			isTuple[depth] = v.Kind != '{'
		}

		switch {
		case last.Index == byName:
			return show(byName)
		case !isTuple[depth]:
			return show(each)
		case v.Kind == '{' || v.Kind == '[':
			return show(last.Index)
		}
		return show(each) && show(last.Index)
	})
}

func (w *fieldWalker) showJSON(v body.Value) (more bool) {
	w.datum.setJSON(v)
	f := InspectedField{Path: w.path, Kind: w.datum.jsonKind(), Number: v.Kind == '0'}
	if f.Number {
		f.Kind = fieldtable.KindDecimal
	}
	if w.datum.class != classOther && w.datum.class != classVoid {
		f.Text = v.Text
	}
	return w.visit(f)
}
