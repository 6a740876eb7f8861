package broker

import "github.com/headerglass/headerglass/fieldtable/source"

// ErrorKind classifies a failure.
//
// Deprecated: Use [source.ErrorKind].
type ErrorKind = source.ErrorKind

// Mode says what reading does to the queue.
//
// Deprecated: Use [source.Mode].
type Mode = source.Mode

// State is what a Consumer is doing.
//
// Deprecated: Use [source.State].
type State = source.State

// Status is what a Consumer is doing and has done to the queue.
//
// Deprecated: Use [source.Status].
type Status = source.Status

// The modes of a Consumer.
//
// Deprecated: Use the constants of package source.
const (
	ModePeek   = source.Peek
	ModeDrain  = source.Drain
	ModeCopy   = source.Copy
	ModeStream = source.Stream
)

// The states of a Consumer.
//
// Deprecated: Use the constants of package source.
const (
	StateIdle         = source.Idle
	StateConnecting   = source.Connecting
	StateConsuming    = source.Consuming
	StateWindowFull   = source.WindowFull
	StatePaused       = source.Paused
	StateBlocked      = source.Blocked
	StateReconnecting = source.Reconnecting
	StateStopped      = source.Stopped
	StateSpoolFull    = source.HistoryFull
	StateSpoolFailed  = source.HistoryFailed
)

// The kinds of errors of the disk store.
//
// Deprecated: Use KindHistory, KindHistoryFull and KindHistoryBehind.
const (
	KindSpool       = KindHistory
	KindSpoolFull   = KindHistoryFull
	KindSpoolBehind = KindHistoryBehind
)
