package broker

import (
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// memoryStore keeps deliveries in the archive alone.
type memoryStore struct {
	c      *Consumer
	sink   *sink
	mode   source.Mode
	before *delivered
	writer Writer
	// drained is the archive's writer, if the messages leave the queue.
	drained *archive.Writer
	// noStream is what to say when a message of a stream has no offset.
	noStream *Error
	dedup    deduplicator

	place place // of the delivery in progress, in a stream
}

func newMemoryStore(c *Consumer, s *sink) *memoryStore {
	m := &memoryStore{
		c: c, sink: s, mode: c.cfg.Mode, before: c.delivered, writer: c.cfg.writer(), noStream: c.refuseNoStream(),
		dedup: deduplicator{before: c.delivered, sink: s},
	}
	if m.mode == source.Drain {
		m.drained, _ = m.writer.(*archive.Writer)
	}
	return m
}

func (m *memoryStore) begin(d *wire.Delivery, now time.Time) {
	if m.mode == source.Stream {
		var ok bool
		if m.place, ok = m.before.stream.classify(d); !ok {
			m.sink.refuse(m.noStream)
		}
	}
	if m.before.print != nil {
		m.before.print.begin(d, now)
	}
	if !m.place.skipped() {
		m.writer.Begin(d, now)
	}
}

func (m *memoryStore) body(chunk []byte) {
	if m.before.print != nil {
		m.before.print.body(chunk)
	}
	if !m.place.skipped() {
		m.writer.Body(chunk)
	}
}

func (m *memoryStore) end(tag uint64, redelivered bool) {
	counts := m.sink.counts
	if !m.place.skipped() {
		m.commit(tag, redelivered)
	}
	if m.mode == source.Stream {
		m.before.stream.passed(m.place, counts)
	}
	m.sink.dealt(tag)
}

// commit stores the message that has just arrived, unless it was stored before.
func (m *memoryStore) commit(tag uint64, redelivered bool) {
	if m.drained != nil && m.drained.LosesWhole() {
		m.writer.Abort()
		m.sink.aside.addWrapper(tag, m.c)
		return
	}

	var print uint64
	waited := false
	if f := m.before.print; f != nil {
		print = f.sum()
		cycle := m.sink.looks.Load()
		duplicate := m.dedup.duplicate(print, tag, cycle, redelivered, f.arrived)
		waited = m.dedup.waited(print, cycle, duplicate)
		if duplicate {
			m.writer.Abort()
			m.sink.counts.known.Add(1)
			return
		}
	}

	seq := m.writer.Commit()
	m.dedup.stored(print, tag, seq)
	if waited {
		m.dedup.storedWaiting(seq)
	}
	m.sink.counts.stored.Add(1)
}

func (m *memoryStore) skip(tag uint64) {
	m.abort()
	m.sink.dealt(tag)
}

func (m *memoryStore) abort() {
	if !m.place.skipped() {
		m.writer.Abort()
	}
}

func (m *memoryStore) finish() {}
