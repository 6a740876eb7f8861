package sources

import "time"

// Progress is how far a search for the newest matches has come.
type Progress struct {
	// Looked is how many messages were looked at, of All that the time range can have.
	Looked, All uint64
	// Back is a moment: whatever was received after it was looked at.
	Back time.Time
}

// Searched is how far a search for q has come that goes on at next. Nothing is read for it from disk.
func (v View) Searched(q Query, next Position) (p Progress) {
	r := q.request()
	for i, snap := range v.snaps {
		for at := range snap.Segments() {
			g := snap.Segment(at)
			oldest, newest := g.Received()
			n := uint64(g.Len())
			if n == 0 || !r.To.IsZero() && !oldest.Before(r.To) || newest.Before(r.From) {
				continue
			}
			p.All += n
			left := min(next[i]-min(next[i], g.First()-1), n)
			p.Looked += n - left
			if left == 0 {
				continue
			}
			if left < n && !g.Away() {
				newest = g.At(int(left) - 1).Received()
			}
			if newest.After(p.Back) {
				p.Back = newest
			}
		}
	}
	return p
}
