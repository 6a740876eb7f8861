package source

// DeadLetters is what a broker's management API tells about its dead-letter queues.
type DeadLetters struct {
	// Queues are all dead-letter queues, the fullest first.
	Queues []DeadLetterQueue
	// Others counts the other queues of each virtual host that has any queue.
	Others map[string]int
	// Rest are those queues, by virtual host and name.
	Rest []QueueInVHost
	// Cluster is the name that the broker gives itself; empty if unknown.
	Cluster string
	// Dropping are the queues that have a dead-letter exchange, but whose dead letters reach no queue.
	Dropping []QueueInVHost
	// Routes names the queues that an exchange leads to, for each virtual host of Others.
	Routes map[string]func(exchange string) (queues []string, known bool)
}

// LeadsTo returns the queues that the messages of an exchange can reach.
func (d *DeadLetters) LeadsTo(x Exchange) (queues []string, known bool) {
	if leadsTo := d.Routes[x.VHost]; leadsTo != nil {
		return leadsTo(x.Name)
	}
	return nil, d.Routes != nil // its virtual host has no queue
}

// QueueInVHost is a queue with its virtual host.
type QueueInVHost struct {
	Queue
	VHost string
}

// DeadLetterQueue is a queue with HoldsDeadLetters set.
type DeadLetterQueue struct {
	Queue
	VHost string
	// FedBy are the queues whose failed messages end up here, as far as bindings and names tell.
	FedBy []string
	// CopiesOf are the queues that are the home of dead letters which this one receives too.
	CopiesOf []string
	// Depths are its message counts of up to the last hour, the oldest first. Nil: they are unknown.
	Depths []int64
	// ReadCounts says that reading it counts as a delivery of each message.
	ReadCounts bool
}

// Depth counts the ready and the unacked messages.
func (q Queue) Depth() int64 { return q.Ready + q.Unacknowledged }

// Growth is by how many messages the queue has grown since the first of Depths.
func (q DeadLetterQueue) Growth() int64 {
	if len(q.Depths) == 0 {
		return 0
	}
	return q.Depth() - q.Depths[0]
}
