package broker

import "time"

// deduplicator tells one connection's new deliveries from those that peek or drain stored before.
// Both stores use it, from the goroutine that stores.
type deduplicator struct {
	before *delivered
	sink   *sink
	cycles uint32 // peek cycles whose end before.seen has been told of
}

// duplicate reports whether the message with this fingerprint was stored before. cycle is the
// number of peek cycles that had ended when it arrived.
func (d *deduplicator) duplicate(print uint64, cycle uint32, redelivered bool, arrived time.Time) bool {
	if d.before.recent != nil {
		return d.before.recent.claim(print, redelivered, arrived)
	}
	for ; d.cycles != cycle; d.cycles++ {
		d.before.seen.end()
		d.before.seen.begin()
	}
	return d.before.seen.meet(print, d.before.print.route, d.sink.countsFirst && !redelivered)
}

// stored records that a message which was no duplicate is now stored.
func (d *deduplicator) stored(print, tag, seq uint64) {
	switch {
	case d.before.recent != nil:
		d.before.recent.stored(print, tag)
	case d.before.seen != nil:
		d.before.seen.locate(print, seq)
	}
}

// failed records that such a message could not be stored, so that its next delivery is.
func (d *deduplicator) failed(print uint64) {
	if d.before.seen != nil {
		d.before.seen.forget(print)
	}
}
