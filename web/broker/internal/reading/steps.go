package reading

const (
	// InFlightBytes is how much is asked of a queue at once. The broker loads all that a prefetch count allows into
	// memory, however slowly it is read, and RabbitMQ does not implement a prefetch size.
	InFlightBytes = 16 << 20
	// Widening is how many messages may be asked for at once for each one seen. A few small messages say little
	// about the rest.
	Widening = 7
)

// NextStep returns how many messages to ask for at once, at least 1, after so many were seen. size is what
// a message is expected to have, in bytes.
func NextStep(seen int, size uint64) int {
	return min(max(seen*Widening, 1), Fitting(size))
}

// Fitting returns how many messages of this size may be in flight, at least 1.
func Fitting(size uint64) int {
	return max(int(InFlightBytes/max(size, 1)), 1) // #nosec G115 -- at most inFlightBytes
}
