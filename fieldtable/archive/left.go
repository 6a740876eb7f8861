package archive

// MarkLeft says which stored messages are no longer in the queue that they were read from. It replaces
// earlier marks. left must be safe for concurrent use.
func (a *Archive) MarkLeft(left func(seq uint64) bool) { a.Origin().left.Store(&left) }

// Left reports whether the message is known to have left the queue that it was read from.
func (m Message) Left() bool {
	if m.origin == nil || m.origin.left == nil {
		return false
	}
	left := m.origin.left.Load()
	return left != nil && (*left)(m.Seq())
}
