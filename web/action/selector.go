package action

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/sources"
)

// selector is the Writer of an action. It decides on each delivery as it arrives, writes those that
// it selects to the journal, and keeps only an item of each.
type selector struct {
	x       *execution
	earlier *interrupted
	fail    context.CancelCauseFunc
	sender  sender

	// mu guards what follows: after the plan is made, a quorum queue may still deliver what it had sent.
	mu        sync.Mutex
	finished  bool
	inbox     inbox
	scratch   query.Scratch
	plan      *Plan
	read      int
	selected  int // toward the limit
	undecided int
	// copies counts the held messages by fingerprint, selected or not.
	copies map[fingerprint]uint8
	known  []knownItem
	chosen []chosenItem
}

// knownItem is a message that an interrupted run has confirmed, unless it turns out to have a twin.
type knownItem struct {
	*item
	out outgoing
}

type chosenItem struct {
	*item
	key fingerprint
}

func newSelector(ctx context.Context, x *execution, earlier *interrupted, fail context.CancelCauseFunc) *selector {
	s := &selector{x: x, earlier: earlier, fail: fail, plan: newPlan(x.Verb), copies: map[fingerprint]uint8{}}
	s.inbox.config.Origin = archive.Origin{Source: sources.Name(x.Queue), Queue: x.Queue}
	s.sender.name, s.sender.impersonates = x.Broker.User(ctx)
	if x.Limit > 0 {
		s.selected = earlier.doneWithinLimit
	}
	return s
}

func (s *selector) Begin(d *wire.Delivery, received time.Time) { s.inbox.begin(d, received) }
func (s *selector) Body(chunk []byte)                          { s.inbox.writer.Body(chunk) }
func (s *selector) Abort()                                     { s.inbox.writer.Abort() }

func (s *selector) Commit() uint64 {
	m, err := s.inbox.commit()
	s.mu.Lock()
	defer s.mu.Unlock()
	if err == nil && !s.finished {
		err = s.decide(m)
	}
	if err != nil {
		s.finished = true
		s.fail(err)
	}
	return m.Seq()
}

func (s *selector) decide(m archive.Message) error {
	s.read++
	sum := fingerprintOf(m)
	s.copies[sum] = min(s.copies[sum], 1) + 1
	known := m.Redelivered() && s.earlier.confirmed[sum]
	if !known && s.x.Limit > 0 && s.selected >= s.x.Limit {
		return nil
	}
	key, ok := s.matches(m, sum)
	if !ok {
		return nil
	}
	if !known {
		s.selected++
	}
	it := &item{
		entry: s.x.entry, original: original{Print: sum}, tag: m.DeliveryTag(), bodyBytes: len(m.Body()), name: nameOf(m),
		doubtful: s.earlier.doubtful[sum],
	}
	out, reason := s.x.prepare(m, s.sender)
	if reason != "" {
		s.plan.refused.add(it.name, reason)
		return nil
	}
	if s.x.entry != nil {
		if err := s.x.entry.addOriginal(m, &it.original); err != nil {
			return err
		}
	}
	if s.x.Chosen != nil {
		s.chosen = append(s.chosen, chosenItem{it, key})
	}
	if out.header, out.body = nil, nil; known {
		s.known = append(s.known, knownItem{it, out})
	} else {
		s.plan.add(it, &out)
	}
	return nil
}

func (s *selector) matches(m archive.Message, sum fingerprint) (key fingerprint, ok bool) {
	switch {
	case s.x.Chosen != nil:
		return s.x.Chosen.take(m, sum)
	case s.x.Filter == nil:
		return key, true
	}
	verdict := s.x.Filter.Match(m, fieldtable.Lenient(), &s.scratch)
	if verdict == query.Damaged {
		s.undecided++
	}
	return key, verdict == query.Yes
}

// nameOf names a message by its position in the queue, and by its id if it has one.
func nameOf(m archive.Message) string {
	if id, ok := m.Header().Property("message_id"); ok {
		return fmt.Sprintf("#%d %q", m.Seq(), id.Raw)
	}
	return fmt.Sprintf("#%d", m.Seq())
}

// finish completes the plan once everything is read.
func (s *selector) finish(ctx context.Context, read source.Status) (*Plan, error) {
	s.mu.Lock()
	s.finished = true
	s.mu.Unlock()
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	p, x := s.plan, s.x
	for _, k := range s.known {
		if s.copies[k.Print] == 1 {
			p.sentBefore = append(p.sentBefore, k.item)
		} else { // which of the twins was published is unknown, and a duplicate is better than a loss
			k.doubtful = true
			p.add(k.item, &k.out)
		}
	}
	s.refuseAmbiguous()
	for _, t := range p.targets {
		for _, it := range t.items {
			if s.copies[it.Print] > 1 {
				it.state = twin
			}
		}
	}
	if x.Verb != Delete {
		if err := x.checkTargets(ctx, p); err != nil {
			return nil, err
		}
	}
	s.addNotes(read)
	p.describe(fmt.Sprintf("Queue %q in vhost %q at %s: %s read.", x.record.Queue, x.record.VHost, x.record.Broker, plural.Of(s.read, "message")))
	return p, nil
}

// refuseAmbiguous takes out chosen messages that the explorer's copy cannot tell from others.
func (s *selector) refuseAmbiguous() {
	ambiguous := map[*item]bool{}
	for _, c := range s.chosen {
		if s.x.Chosen.ambiguous(c.key) {
			ambiguous[c.item] = true
			s.plan.refused.add(c.name, "it differs from a message that was not chosen only in what the explorer has truncated or redacted")
		}
	}
	for _, t := range s.plan.targets {
		t.items = slices.DeleteFunc(t.items, func(it *item) bool { return ambiguous[it] })
	}
	s.plan.sentBefore = slices.DeleteFunc(s.plan.sentBefore, func(it *item) bool { return ambiguous[it] })
}

func (s *selector) addNotes(read source.Status) {
	p, x := s.plan, s.x
	missing := 0
	if x.Chosen != nil {
		missing = x.Chosen.missing()
	}
	enough := x.Limit > 0 && s.selected >= x.Limit || x.Chosen != nil && missing == 0
	if note := partialRead(read); note != "" && !enough {
		p.notes, p.partial = append(p.notes, note), true
	}
	if missing > 0 {
		p.notes = append(p.notes, fmt.Sprintf("Not found in the queue: %d of the chosen messages.", missing))
	}
	if s.undecided > 0 {
		p.notes = append(p.notes, fmt.Sprintf("The filter cannot decide %s, with damaged headers or a body that is not JSON. "+
			"They stay.", plural.Of(s.undecided, "message")))
	}
	if ids := s.earlier.ids(); len(ids) > 0 {
		p.notes = append(p.notes, fmt.Sprintf("This goes on with the interrupted action %s.", ids[len(ids)-1]))
	}
}

// inbox turns deliveries into messages that filters can read, and keeps only the last few.
type inbox struct {
	config  archive.Config
	archive *archive.Archive
	writer  *archive.Writer
	last    uint64
	bytes   uint64
}

func (b *inbox) begin(d *wire.Delivery, received time.Time) {
	const renewAfter, largestBody = 2 << 20, 1 << 30
	if b.archive == nil || b.bytes > renewAfter {
		cfg := b.config
		if cfg.MaxBytes, cfg.SegmentBytes = 64<<30, 256<<10; cfg.BodyLimit == 0 {
			cfg.BodyLimit = largestBody
		}
		b.archive, b.bytes = archive.New(cfg), 0
		b.writer = b.archive.Writer()
		b.writer.StartAt(b.last + 1)
	}
	b.bytes += d.BodySize + uint64(len(d.Header))
	b.writer.Begin(d, received)
}

func (b *inbox) commit() (archive.Message, error) {
	b.last = b.writer.Commit()
	return b.archive.Snapshot().Get(b.last)
}

// put stores a whole message.
func (b *inbox) put(d wire.Delivery, received time.Time, body []byte) (archive.Message, error) {
	b.begin(&d, received)
	b.writer.Body(body)
	return b.commit()
}
