package source

// State is what a source is doing.
type State string

// The states of a source. An empty State counts as Stopped.
const (
	Idle          State = "idle"           // nothing was begun yet
	Connecting    State = "connecting"     // the first attempts
	Consuming     State = "consuming"      // connected and reading
	WindowFull    State = "window full"    // peek holds as many messages as it may
	Paused        State = "paused"         // peek gave everything back and looks again at NextAttempt
	Blocked       State = "blocked"        // connected, and the broker sent connection.blocked
	HistoryFull   State = "history full"   // the disk store takes no more; looks again at NextAttempt
	HistoryFailed State = "history failed" // the disk store cannot be written; likewise
	Reconnecting  State = "reconnecting"   // lost or refused; tries again at NextAttempt
	Stopped       State = "stopped"        // ended, or reading on would harm the queue
	Replaying     State = "replaying"      // files are being read
	Replayed      State = "replayed"       // files have been read
	Ended         State = "ended"          // it was to last for a while, which is over

	// AwaitingConsent is a page's source that the preflight check keeps from reading, until a click or --accept allows it.
	AwaitingConsent State = "awaiting consent"
)

// States returns all of them.
func States() []State {
	return []State{
		Idle, Connecting, Consuming, WindowFull, Paused, Blocked, HistoryFull, HistoryFailed, Reconnecting, Stopped,
		Replaying, Replayed, Ended, AwaitingConsent,
	}
}

// String is the word for the state.
func (s State) String() string {
	if s == "" {
		return string(Stopped)
	}
	return string(s)
}

// Ready reports whether messages can arrive, or all have that will.
func (s State) Ready() bool {
	switch s {
	case Consuming, WindowFull, Blocked, Replayed, Ended:
		return true
	}
	return false
}
