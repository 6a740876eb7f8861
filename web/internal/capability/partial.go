package capability

// BlockRequeuer is an action.Held that may requeue messages while later ones are still being acknowledged.
type BlockRequeuer interface {
	// KeepFrom promises that after the next Ack, no delivery before this one will be acknowledged.
	KeepFrom(tag uint64)
	// Requeued returns how many messages are back in the queue already.
	Requeued() int
}

// LimitedReader is an action.Writer, or the broker.Writer of a snapshot, that may need only the first messages of a queue.
type LimitedReader interface {
	// Wanted returns how many more messages it needs at least, or math.MaxInt for all, and how many it has passed over.
	Wanted() (more, passed int)
}
