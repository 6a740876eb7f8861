package archive

// Redaction returns Config.Redact, or nil if the archive redacts nothing.
func (a *Archive) Redaction() *Redaction { return a.cfg.Redact }

// Expire removes the sealed segments whose messages all have numbers below before. Unlike Forget,
// it also removes segments that are in memory.
func (a *Archive) Expire(before uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	st := a.state.Load()
	segments := st.segments
	for len(segments) > 1 && segments[0].base+uint64(segments[0].n.Load()) <= before {
		s := segments[0]
		if s.away == nil {
			s = a.evict(s)
		}
		if s != nil {
			a.columns.drop(s, s.n.Load())
			a.released = append(a.released, s.counts...)
		}
		segments = segments[1:]
	}
	if len(segments) < len(st.segments) {
		a.publish(segments, st.shapes, st.shapeBytes)
	}
}
