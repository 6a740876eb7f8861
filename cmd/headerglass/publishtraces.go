package main

import (
	"bytes"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// traceReader takes the messages of one file out of the wrappers of the firehose or of a tracing log.
type traceReader struct {
	// putBack has the file's sources that are the queue of --to. That queue has held the wrappers, and gets them back.
	putBack map[string]bool
	// oneSource is false if the recorded names are needed to tell the file's queues apart.
	oneSource bool
}

func newTraceReader(sources []string, to *string) traceReader {
	r := traceReader{putBack: map[string]bool{}, oneSource: len(sources) <= 1}
	for _, name := range sources {
		r.putBack[name] = to != nil && recordedNames{name: 1}.include(*to)
	}
	return r
}

func (r traceReader) unwraps(m archive.Message, source string) bool {
	return m.Traced() && (!r.putBack[source] || m.Logged())
}

// describe gives p the direction and the queue of the event that a wrapper records.
func (r traceReader) describe(p *parcel, wrapper archive.Message) {
	p.method = wrapper.TracedMethod()
	if queue, delivered := bytes.CutPrefix(wrapper.RoutingKey(), []byte("deliver.")); delivered && r.oneSource && !wrapper.Logged() {
		p.source = string(queue)
	}
}
