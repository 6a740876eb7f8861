package query

import (
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
)

// tracePrefix begins the name of each property that is a field of the firehose's wrapper, such as
//
//	$trace.routed_queues[*] = billing
const tracePrefix = "trace."

// traceCache has the wrapper of the current message, and reads its fields once for all conditions.
type traceCache struct {
	wrapper archive.Message // zero unless the current message is traced
	trace   archive.Message // valid if read is set
	read    bool

	ofMessage, ofTrace archive.Unwrapper
}

// unwrap replaces a wrapper of the firehose with the message in it.
func (s *Scratch) unwrap() {
	if s.traced == nil {
		s.traced = new(traceCache)
	}
	s.traced.wrapper = s.message
	s.traced.read = false
	s.message = s.traced.ofMessage.Unwrap(&s.message)
	s.memo = nil
}

func traceProperties() (list []property) {
	for _, field := range archive.TraceFields() {
		load := func(s *Scratch, d *datum) presence {
			p := s.lookupTrace(field, nil)
			*d = s.datum
			return p
		}
		list = append(list, property{tracePrefix + field, propertyText, "the firehose's field " + field, load})
	}
	return list
}

func isTraceOperand(t token) bool {
	return t.kind == tokWord && strings.HasPrefix(strings.ToLower(t.text), "$"+tracePrefix)
}

// traceField returns the name of the wrapper's field that p is. p may be nil.
func (p *property) traceField() (name string, ok bool) {
	if p == nil {
		return "", false
	}
	return strings.CutPrefix(p.name, tracePrefix)
}

func (p *property) isOfTrace() bool {
	_, ok := p.traceField()
	return ok
}

// inTrace calls f with a field of the current message's wrapper, if it has that. The trace is the current message
// meanwhile, because only that knows which of its bytes redaction has removed.
func (s *Scratch) inTrace(field string, f func(fieldtable.Value)) {
	c := s.traced
	if c == nil || !c.wrapper.Traced() {
		return
	}
	if !c.read {
		c.trace = c.ofTrace.Trace(&c.wrapper)
		c.read = true
	}

	encoded, _ := c.trace.HeaderTable()
	if v, ok := fieldtable.View(encoded, s.dialect).Get(field); ok {
		unwrapped := s.message
		s.message = c.trace
		f(v)
		s.message = unwrapped
	}
}

// evalTrace tests what the steps lead to from a field of the wrapper.
func (s *Scratch) evalTrace(field string, st steps, test predicate) truths {
	t := test.absent()
	s.inTrace(field, func(v fieldtable.Value) { t = st.eval(s, v, test) })
	return t
}

// lookupTrace loads what the steps, of which none is [*], lead to from a field of the wrapper.
func (s *Scratch) lookupTrace(field string, st steps) presence {
	p := absent
	s.inTrace(field, func(v fieldtable.Value) { p = st.load(s, v) })
	return p
}
