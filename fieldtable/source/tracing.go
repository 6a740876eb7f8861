package source

// TraceOffer says how RabbitMQ's firehose would show messages that no copy gets.
type TraceOffer struct {
	// Obstacle says in a sentence why tracing would not help, or would harm. All other fields are then empty.
	Obstacle string
	// On has the rabbitmqctl commands that switch tracing on, one for each node that needs it. Off undoes those.
	On, Off []string
	// Where is a sentence on which nodes need tracing, if those with a worker are unknown.
	Where string
	// OnRequest is a curl line that does the same through the management API, on the node that answers it. It keeps
	// the virtual host's metadata, and is empty if that is unknown. OffRequest undoes it.
	OnRequest, OffRequest string
	// Switchable is set if TraceOn would work: the API's user is an administrator, and the broker is one node.
	Switchable bool
}

// TraceOffer returns that of a followed queue or of all traffic, or nil.
func (s Status) TraceOffer() *TraceOffer {
	if s.Following != nil {
		return s.Following.Tracing
	}
	if left := s.NotCopied(); left != nil {
		return left.Tracing
	}
	return nil
}

// RelayOffer says how a relay would show an application's messages.
type RelayOffer struct {
	// Command starts a relay to the source's broker. It has no user and no password.
	Command string
	// Port is the one to give the application.
	Port int
}

// The requests that switch the tracing of a source's virtual host.
const (
	TraceOn  PeekAction = "trace-on"
	TraceOff PeekAction = "trace-off" // wherever TraceOn has switched it on
)
