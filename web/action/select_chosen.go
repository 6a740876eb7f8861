package action

import (
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/action/internal/journal"
	"github.com/headerglass/headerglass/web/internal/stamps"
	"github.com/headerglass/headerglass/web/sources"
)

// Chosen is messages that somebody selected in an explorer. They are found again by what the explorer
// stored of them, which may be truncated or redacted. Identical twins are handled by count.
type Chosen struct {
	// shadow stores a delivery as the explorer would have.
	shadow sources.Batch
	// formers do that as older releases would have, whose messages a history may hold.
	formers []*sources.Batch
	of      *archive.Archive
	origin  archive.Origin
	others  *otherMatches // nil if the messages were picked one by one
	added   []identity
	seqs    []uint64 // of added
	left    []uint64 // of those that an action has taken
	gone    int      // selected, but known not to be in the queue

	// Of the current reading:
	queue stamps.Set
	byKey map[journal.Fingerprint]*choice
}

type choice struct {
	seqs        []uint64 // of the twins that were chosen
	wanted, met int
	included    int                 // further twins that the plan takes as other matches
	first       journal.Fingerprint // of the first whole message that was met
	mixed       bool                // those that were met are not all the same
}

// NewChosen returns an empty selection of the messages of an archive.
func NewChosen(of *archive.Archive) *Chosen {
	c := &Chosen{of: of, origin: *of.Origin()}
	c.shadow.BodyLimit, c.shadow.Redact = of.BodyLimit(), of.Redaction()
	if of.BodyLimit() == 0 {
		c.shadow.BodyLimit = -1
	}
	for _, former := range of.Redaction().Formers() {
		c.formers = append(c.formers, &sources.Batch{BodyLimit: c.shadow.BodyLimit, Redact: former})
	}
	return c
}

// Add selects a message.
func (c *Chosen) Add(m archive.Message) {
	c.added, c.seqs = append(c.added, c.identityOfStored(m)), append(c.seqs, m.Seq())
}

// identityOfStored redacts m again, because an older history has repeats of values that a delivery's copy now lacks.
func (c *Chosen) identityOfStored(m archive.Message) identity {
	if c.shadow.Redact != nil {
		if again, err := c.shadow.Copy(m); err == nil {
			m = again
		}
	}
	return identityOf(m, journal.FingerprintOf(m))
}

// AddMissing counts a selected message that is no longer stored, or has left the queue, so that the plan says so.
func (c *Chosen) AddMissing() { c.gone++ }

// Len returns the number of selected messages.
func (c *Chosen) Len() int { return len(c.added) }

// reset prepares for a reading of a queue of which nothing is known yet.
func (c *Chosen) reset() { c.expect(stamps.Set{}) }

// expect forgets the deliveries so far, and prepares for those of a queue that stamps these headers.
func (c *Chosen) expect(queue stamps.Set) {
	c.queue, c.byKey = queue, make(map[journal.Fingerprint]*choice, len(c.added))
	for i, id := range c.added {
		key := id.in(queue, stamps.No)
		if c.byKey[key] == nil {
			c.byKey[key] = new(choice)
		}
		c.byKey[key].wanted++
		c.byKey[key].seqs = append(c.byKey[key].seqs, c.seqs[i])
	}
	if c.others != nil {
		c.others.expect(queue)
	}
}

// take reports whether a delivered message is one of those selected.
func (c *Chosen) take(m archive.Message, whole journal.Fingerprint) (key journal.Fingerprint, ok bool) {
	stored, err := copyInto(&c.shadow, m)
	if err != nil {
		return key, false
	}
	// The key leaves out what may be a stamp, so that the message is found. The comparison of whole messages
	// leaves out only what surely is one, so that a doubt makes them ambiguous.
	key = identityOf(stored, journal.FingerprintOf(stored)).in(c.queue, stamps.No)
	if stored.Redacted() && !c.awaits(key) {
		key = c.formerKey(m, key)
	}
	one := c.byKey[key]
	if one == nil {
		return key, false
	}
	whole = identityOf(m, whole).in(c.queue, stamps.Likely)
	one.met++
	if one.met == 1 {
		one.first = whole
	}
	one.mixed = one.mixed || whole != one.first
	return key, one.met <= one.wanted
}

// awaits reports whether the explorer has stored a message with this key that has not been met yet.
func (c *Chosen) awaits(key journal.Fingerprint) bool {
	one := c.byKey[key]
	return (one != nil && one.met < one.wanted) || (c.others != nil && c.others.unmet[key] > 0)
}

// formerKey returns the key of m in an older history, or else current. Redacting the stored message again does not give
// the current key: it still quotes a value that it has lost, and that can therefore not be searched.
func (c *Chosen) formerKey(m archive.Message, current journal.Fingerprint) journal.Fingerprint {
	fallback := current
	for _, former := range c.formers {
		stored, err := copyInto(former, m)
		if err != nil {
			continue
		}

		key := c.identityOfStored(stored).in(c.queue, stamps.No)
		if c.awaits(key) {
			return key
		}
		if c.byKey[key] != nil && c.byKey[fallback] == nil {
			fallback = key
		}
	}
	return fallback
}

// include notes that the plan takes a message that was not chosen. Its chosen twins need not be told from it.
func (c *Chosen) include(key journal.Fingerprint) {
	if one := c.byKey[key]; one != nil {
		one.included++
	}
}

// latest returns the explorer's number of the message that take has just accepted.
func (c *Chosen) latest(key journal.Fingerprint) uint64 {
	one := c.byKey[key]
	return one.seqs[one.met-1]
}

// storedThatLeft returns the explorer's numbers of the messages that an action has taken. Other matches have none.
func (c *Chosen) storedThatLeft() []uint64 {
	if c == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(c.left), func(seq uint64) bool { return seq == 0 })
}

func (c *Chosen) ambiguous(key journal.Fingerprint) bool {
	one := c.byKey[key]
	return one.mixed && one.met > one.wanted+one.included
}

// copyInto returns m as a batch stores it, which may be truncated or redacted.
func copyInto(b *sources.Batch, m archive.Message) (archive.Message, error) {
	return b.Put(wire.Delivery{
		Exchange: m.Exchange(), RoutingKey: m.RoutingKey(), Header: m.Header().Payload(), BodySize: m.BodySize(),
	}, m.Received(), m.Body(), nil)
}

func (c *Chosen) missing() int {
	n := c.gone
	for _, one := range c.byKey {
		n += max(one.wanted-one.met, 0)
	}
	return n
}
