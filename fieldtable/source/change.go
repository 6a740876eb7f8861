package source

// Change is what has happened to a queue since its last read, as far as the broker's counts show. The zero value
// says that nothing has.
type Change struct {
	// Added and Removed are by how much the depth has risen or fallen. A sum over queues can have both.
	Added, Removed uint64
	// Replaced is set if messages have come and gone, so that the depth does not show all of the change.
	Replaced bool
	// AtLimit is set if the queue drops its oldest message for each new one, which no count shows.
	AtLimit bool
	// Unknown is set if the broker could not be asked.
	Unknown bool
}

// Any reports whether the queue has changed, or may have.
func (c Change) Any() bool { return c != Change{} }

// Add makes c the change of one more queue.
func (c *Change) Add(other Change) {
	c.Added += other.Added
	c.Removed += other.Removed
	c.Replaced = c.Replaced || other.Replaced
	c.AtLimit = c.AtLimit || other.AtLimit
	c.Unknown = c.Unknown || other.Unknown
}

// Refreshable reports whether the source reads again only on request. So does a followed queue from which messages
// have left, because a worker may have taken them.
func (s Status) Refreshable() bool {
	f := s.Following
	changed := f != nil && f.InUse == "" && !f.Reading && !s.Scan.Asking && s.Change.Any()
	return (s.Released || s.Resumable || changed) && !s.Deleted
}
