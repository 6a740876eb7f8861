package routereport

// Fate is what became of a message that headerglass has published.
type Fate uint8

// The fates. The zero value is the one that removes nothing and claims nothing.
const (
	Unanswered Fate = iota // sent, and the connection ended before the broker's answer
	Confirmed              // its routing key led to a queue, and the broker has it there
	Unverified             // confirmed, but perhaps not for the target of its routing key; never the fate of an action's message
	Returned               // mandatory, and the broker could route it to no queue
	Refused                // nacked, or it cannot be sent
	Unsent
)

// String returns the word that publish prints, and the audit log stores.
func (f Fate) String() string {
	return [...]string{"unknown", "confirmed", "unverified", "returned", "refused", "not sent"}[f]
}

// Outcome tells the fate of one message.
type Outcome struct {
	Index  int // from 0
	Fate   Fate
	Reason string // empty for Confirmed
	// Fatal says that the broker closed the channel or connection because of one message, and that
	// those after this one can be published by another call. If the fate is Refused, it was this
	// message; if it is Unanswered, this was the last of several in flight.
	Fatal bool
	// ByTarget says that the message was nacked or returned, so that the next one would be, too.
	ByTarget bool
}
