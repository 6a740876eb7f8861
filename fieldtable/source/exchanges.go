package source

// Exchanges is what a broker's management API tells about its exchanges.
type Exchanges struct {
	// List has those of applications and of the broker, without the default exchange and headerglass's own.
	List []Exchange
	// Published has the messages per second of each virtual host, including those of its default exchange.
	Published map[string]float64
}

// Exchange is one exchange of a virtual host.
type Exchange struct {
	VHost, Name, Type string
	// Internal is set if only other exchanges and the broker can send to it.
	Internal bool
	// In is how many messages clients publish to it per second.
	In float64
}

// Binding leads from an exchange to a queue.
type Binding struct {
	Exchange string
	// Match says which messages it takes: its key, or the arguments of a headers binding. It is empty for all.
	Match string
}
