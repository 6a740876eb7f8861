package broker

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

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
