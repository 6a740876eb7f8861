package broker

import (
	"cmp"
	"encoding/json"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// streamPosition tracks how far a stream has been read, across connections. It decides for both
// stores which deliveries are new.
type streamPosition struct {
	filter *streamFilter // nil: none
	gaps   offsetGaps

	mu sync.Mutex
	// next is the lowest offset that is neither stored nor skipped. It is valid if resumes is set;
	// until then the configuration says where to start.
	next    int64
	resumes bool
	// floor is the lowest offset that has not arrived on this connection. It is ahead of next while
	// deliveries wait for the disk.
	floor int64
	// fromFirst is set until the first delivery if the whole stream was asked for, and
	// subscribed until the first delivery of a connection.
	fromFirst, subscribed bool
	earlier               []offsetRange // read into the history by earlier runs
}

// place is where in a stream a message is, and whether it is stored.
type place struct {
	offset int64
	left   bool // left out by the filter
	known  bool // stored before
}

func (p place) skipped() bool { return p.left || p.known }

// classify returns the place of a delivery, and false if it is not from a stream.
func (p *streamPosition) classify(d *wire.Delivery) (place, bool) {
	offset, ok := headerInt(d, streamOffsetKey)
	p.mu.Lock()
	defer p.mu.Unlock()
	at := place{offset: offset, known: offset < p.floor}
	for i := 0; i < len(p.earlier) && !at.known; i++ {
		at.known = p.earlier[i].contains(offset) && p.earlier[i].filter().admits(d)
	}
	at.left = !at.known && !p.filter.admits(d)
	p.floor = max(p.floor, offset+1)
	return at, ok
}

// passed records that the message at a place was stored or skipped.
func (p *streamPosition) passed(at place, counts *counters) {
	switch {
	case at.known:
		counts.known.Add(1)
	case at.left:
		counts.leftOut.Add(1)
	default:
		counts.offset.Store(at.offset)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.resumes && at.offset < p.next {
		return // a broker may start at the beginning of the chunk that holds the offset
	}
	if p.resumes {
		counts.gaps.Add(uint64(at.offset - p.next)) // #nosec G115 -- not negative
	}
	// The broker skips whole chunks for a filter, so gaps say nothing there.
	if (p.resumes || p.fromFirst) && p.filter == nil && at.offset > p.next && !p.readEarlier(p.next, at.offset-1) {
		p.gaps.add(p.next, at.offset-1, p.subscribed)
	}
	p.gaps.clearTrailing()
	p.next = at.offset + 1
	p.resumes = true
	p.fromFirst = false
	p.subscribed = false
}

// readEarlier reports whether one earlier run covers the offsets. The caller holds mu.
func (p *streamPosition) readEarlier(from, to int64) bool {
	return slices.ContainsFunc(p.earlier, func(r offsetRange) bool { return r.contains(from) && r.contains(to) })
}

// resumeAt returns the offset to subscribe at, and false if the configuration says it.
func (p *streamPosition) resumeAt() (int64, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.next, p.resumes
}

// moveTo makes offset the next one to read.
func (p *streamPosition) moveTo(offset int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.next = offset
	p.floor = offset
	p.resumes = true
}

// restart forgets everything that was read, so that the stream is read from its first message.
func (p *streamPosition) restart() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.next = 0
	p.floor = 0
	p.resumes = true
	p.earlier = nil
	p.gaps.reset()
}

// connect is called before the first subscription of a connection.
func (p *streamPosition) connect() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.floor, p.subscribed = p.next, true
}

// streamState is the name of a streamRecord in the history.
const streamState = "stream"

// maxRanges limits a streamRecord. Messages in a range that is forgotten may be stored twice.
const maxRanges = 1000

// streamRecord says which messages of a stream a history has read. A later start with an earlier
// offset or another filter then stores exactly those that are missing.
type streamRecord struct {
	Ranges []offsetRange `json:"ranges"`
	// Open is the range of the latest run, whose messages start at sequence number OpenSeq. It ends
	// at the history's last message, so it stays exact after a crash without a write per message.
	Open    *offsetRange `json:"open"`
	OpenSeq uint64       `json:"open_seq"`
	// SinceSeq is the first sequence number after the stream was last found to be recreated.
	SinceSeq uint64 `json:"since_seq"`
}

// offsetRange is the offsets From to To, read with a filter.
type offsetRange struct {
	From       int64    `json:"from"`
	To         int64    `json:"to"`
	Values     []string `json:"filter,omitempty"` // none: every message was stored
	Unfiltered bool     `json:"unfiltered,omitempty"`
}

func (r *offsetRange) contains(offset int64) bool { return r.From <= offset && offset <= r.To }

func (r *offsetRange) filter() *streamFilter {
	if len(r.Values) == 0 {
		return nil
	}
	return &streamFilter{r.Values, r.Unfiltered}
}

// includes reports whether the range's filter admits every message that other's admits.
func (r *offsetRange) includes(other *offsetRange) bool {
	if len(r.Values) == 0 || len(other.Values) == 0 {
		return len(r.Values) == 0
	}
	missing := func(value string) bool { return !slices.Contains(r.Values, value) }
	return !slices.ContainsFunc(other.Values, missing) && (r.Unfiltered || !other.Unfiltered)
}

// joined sorts ranges, and merges those that touch and have the same filter.
func joined(ranges []offsetRange) (list []offsetRange) {
	slices.SortStableFunc(ranges, func(a, b offsetRange) int { return cmp.Compare(a.From, b.From) })
	for _, r := range ranges {
		at := slices.IndexFunc(list, func(l offsetRange) bool { return r.From <= l.To+1 && l.includes(&r) && r.includes(&l) })
		if at < 0 {
			list = append(list, r)
		} else {
			list[at].To = max(list[at].To, r.To)
		}
	}
	return list[max(0, len(list)-maxRanges):]
}

// offsetOf returns the stream offset of a stored message.
func offsetOf(snap archive.Snapshot, seq uint64) (int64, bool) {
	m, err := snap.Get(seq)
	if err != nil {
		return 0, false
	}
	return headerInt(&wire.Delivery{Header: m.Header().Payload()}, streamOffsetKey)
}

// ownRange returns an empty range with this run's filter.
func (c *Consumer) ownRange() offsetRange {
	return offsetRange{Values: c.cfg.StreamFilters, Unfiltered: c.cfg.StreamUnfiltered}
}

// resume loads what the history has read of the stream, and moves the start past it.
func (c *Consumer) resume() error {
	data, err := c.cfg.History.State(streamState)
	if err != nil {
		return err
	}
	record := &c.seek.record
	snap := c.cfg.Archive.Snapshot()
	own := c.ownRange()
	last, stored := offsetOf(snap, snap.Last())
	if data == nil {
		record.Open = inferredRange(snap, last, own)
	} else if err := json.Unmarshal(data, record); err != nil {
		return fmt.Errorf("read the stream position in %s: %w", c.cfg.History.Dir(), err)
	}
	if record.Open != nil && stored && snap.Last() >= record.OpenSeq {
		record.Open.To = last
		record.Ranges = joined(append(record.Ranges, *record.Open))
	}
	record.Open = nil
	p := c.delivered.stream
	p.earlier = record.Ranges
	if !c.offset.isNumber && c.offset.word != "first" {
		return nil
	}
	for _, r := range record.Ranges {
		if next, _ := p.resumeAt(); r.contains(next) && r.includes(&own) {
			p.moveTo(r.To + 1)
		}
	}
	return nil
}

// inferredRange returns the range of a history that has no streamRecord, because an older release
// wrote it. If offsets are missing from it, it is taken to have had this run's filter.
func inferredRange(snap archive.Snapshot, last int64, own offsetRange) *offsetRange {
	first, ok := offsetOf(snap, snap.First())
	if last-first+1 == int64(snap.Len()) {
		own = offsetRange{}
	}
	if ok && snap.First() == 1 { // otherwise older messages were read, and have been deleted
		own.From = first
	}
	return &own
}

// openRange records where this run's range starts. It is called before the run's first message,
// which has this offset, is written to the history.
func (c *Consumer) openRange(offset int64) error {
	record := c.seek.record
	if record.Open != nil {
		return nil
	}
	own := c.ownRange()
	own.From = offset
	if c.seek.startKnown {
		own.From = c.seek.start
	}
	record.Open, record.OpenSeq = &own, c.cfg.Archive.Snapshot().Last()+1
	return c.saveRanges(record)
}

func (c *Consumer) saveRanges(record streamRecord) error {
	if c.cfg.History != nil {
		data, err := json.Marshal(record)
		if err != nil {
			return err
		}
		if err := c.cfg.History.SaveState(streamState, data); err != nil {
			return err
		}
	}
	c.seek.record = record
	return nil
}

// offsetGaps collects the offsets of a stream that the broker did not deliver.
type offsetGaps struct {
	log *slog.Logger

	mu sync.Mutex
	// leading gaps come before the first delivery of a connection, inner ones between deliveries.
	leading, inner gapList
	trailing       string // the note about offsets after the last delivery; empty if there are none
}

// gapList keeps the first few gaps and counts the rest.
type gapList struct {
	first []string
	more  int
}

const (
	compressedCause = "a stream client published them as compressed sub-entries, which AMQP 0-9-1 cannot deliver"
	retentionCause  = "retention removed them, or " + compressedCause
)

func offsetSpan(from, to int64) string {
	if from == to {
		return fmt.Sprint(from)
	}
	return fmt.Sprintf("%d–%d", from, to)
}

func gapNote(offsets, cause string) string {
	return fmt.Sprintf("The broker did not deliver the messages at offsets %s. Likely cause: %s.", offsets, cause)
}

func (g *offsetGaps) add(from, to int64, leading bool) {
	const named = 5
	g.mu.Lock()
	defer g.mu.Unlock()
	list, cause := &g.inner, compressedCause
	if leading {
		list, cause = &g.leading, retentionCause
	}
	if len(list.first) == named {
		list.more++
		return
	}
	list.first = append(list.first, offsetSpan(from, to))
	g.log.Warn(gapNote(offsetSpan(from, to), cause))
}

// setTrailing records that the offsets from..to exist and do not arrive; none if to < from.
func (g *offsetGaps) setTrailing(from, to int64) {
	note := ""
	if to >= from {
		note = gapNote(offsetSpan(from, to), compressedCause)
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if note != "" && note != g.trailing {
		g.log.Warn(note)
	}
	g.trailing = note
}

func (g *offsetGaps) clearTrailing() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.trailing = ""
}

func (g *offsetGaps) reset() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.leading = gapList{}
	g.inner = gapList{}
	g.trailing = ""
}

func (g *offsetGaps) notes() (notes []string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	add := func(list gapList, cause string) {
		offsets := strings.Join(list.first, ", ")
		if list.more > 0 {
			offsets += fmt.Sprintf(" and in %d more gaps", list.more)
		}
		if offsets != "" {
			notes = append(notes, gapNote(offsets, cause))
		}
	}
	add(g.leading, retentionCause)
	add(g.inner, compressedCause)
	if g.trailing != "" {
		notes = append(notes, g.trailing)
	}
	return notes
}

// tailPatience is how long nothing must arrive before the rest of a stream counts as undelivered. It
// is shorter than the pause that ends a query, so that the query can report the gap.
const tailPatience = 8 * whileReading

// unreadTail notices offsets at the end of a stream that do not arrive. No later delivery reveals
// such a gap, but a stream of n messages has at least the offsets up to n-1.
type unreadTail struct {
	idleSince time.Time

	// At the last observation:
	next     int64
	received uint64
	depth    int
}

func (u *unreadTail) observe(s *session, depth int) {
	p := s.c.delivered.stream
	if p == nil || p.filter != nil {
		return
	}
	next, resumes := p.resumeAt()
	now, received := s.c.now(), s.sink.received.Load()
	if u.idleSince.IsZero() || next != u.next || received != u.received || s.sink.held() > 0 {
		u.idleSince = now
	}
	last := next - 1
	if now.Sub(u.idleSince) >= tailPatience && (resumes || s.c.offset.word == "first") {
		last = int64(min(depth, u.depth)) - 1
	}
	p.gaps.setTrailing(next, last)
	u.next = next
	u.received = received
	u.depth = depth
}
