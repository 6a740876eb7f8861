package archive

// MarkLeft says which stored messages are no longer in the queue that they were read from. It replaces
// earlier marks. left must be safe for concurrent use.
func (a *Archive) MarkLeft(left func(seq uint64) bool) { a.Origin().left.Store(&left) }

// Left reports whether the message is known to have left the queue that it was read from.
func (m Message) Left() bool { return m.origin.Left(m.Seq()) }

// Left is [Message.Left] by a sequence number. o may be nil.
func (o *Origin) Left(seq uint64) bool { return o.MarksLeft() && (*o.left.Load())(seq) }

// MarksLeft is false as long as no message can have left. o may be nil.
func (o *Origin) MarksLeft() bool { return o != nil && o.left != nil && o.left.Load() != nil }
