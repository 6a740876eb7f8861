package routereport

// Reached is where a message was routed when it was published. A full queue may have refused it.
// The zero value says that this is unknown.
type Reached struct {
	// Queues are by name, without those of headerglass's own copies.
	Queues []string
	// Unconfirmed are the keys of a message to the default exchange for which a queue may or may not have existed.
	Unconfirmed []string
	// Caller is set for a direct reply, which goes to a channel and not to a queue.
	Caller bool
	// Nobody is set if the message is known to have reached no queue.
	Nobody bool
}
