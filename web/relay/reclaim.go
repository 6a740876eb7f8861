package relay

import "slices"

// untrimmedStreams is how many streams keep their parse buffers, of up to 1 MiB each.
const untrimmedStreams = 8

// reclaimer frees what the reader holds for connections and no longer needs, so that its memory
// does not grow with their number. It belongs to the reader's goroutine.
type reclaimer struct {
	untrimmed [untrimmedStreams]*half // a ring of the streams that were read last
	next      int                     // the oldest entry of untrimmed

	open     map[*conversation]struct{}
	prunedAt uint64 // the ledger's next line at the last prune
}

// reclaim is called after a chunk of h has been read.
func (r *Relay) reclaim(h *half, ended bool) {
	rc := &r.reclaimer
	if ended {
		delete(rc.open, h.conversation)
		return
	}
	if !slices.Contains(rc.untrimmed[:], h) {
		if oldest := rc.untrimmed[rc.next]; oldest != nil {
			oldest.stream.Trim()
		}
		rc.untrimmed[rc.next], rc.next = h, (rc.next+1)%untrimmedStreams
		rc.open[h.conversation] = struct{}{}
	}
	// An outcome is of no use once the message's line has left the ledger. Pruning after every
	// quarter of the ledger limits the entries of all channels together to 1.25 times its lines.
	r.mu.Lock()
	first := r.ledger.first
	next := r.ledger.next()
	most := r.ledger.most
	r.mu.Unlock()
	if next-rc.prunedAt >= uint64(most)*pageLines/4 { // #nosec G115 -- positive
		rc.prunedAt = next
		for c := range rc.open {
			for _, ch := range c.channels {
				ch.waiting.items = fromLine(ch.waiting.items, first)
				ch.unacked.items = fromLine(ch.unacked.items, first)
				ch.mandatory = fromLine(ch.mandatory, first)
			}
		}
	}
}

// fromLine returns the entries from ledger line first on, in an array of their own.
func fromLine(items []awaited, first uint64) []awaited {
	i := slices.IndexFunc(items, func(a awaited) bool { return a.line >= first })
	if i < 0 {
		return nil
	}
	return slices.Clone(items[i:])
}
