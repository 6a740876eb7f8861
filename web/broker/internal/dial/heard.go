package dial

import "time"

// lastHeard knows when the broker was last known to be there.
//
// The time of the last read is not enough. While this process is suspended, the broker's last frames wait in the
// socket, and the broker then closes the connection. A minute later they are read, just before the end of the stream,
// as if the connection had worked until then. A broker is never silent for much longer than a heartbeat, so after such
// a silence, reads prove nothing until the connection has lasted for another one.
type lastHeard struct {
	read time.Time
	// The latest such silence. Both are zero if there was none.
	silentFrom, silentTo time.Time
}

// note is called for each read that has returned bytes.
func (h *lastHeard) note(now time.Time, heartbeat time.Duration) {
	if h.isSilent(now, heartbeat) {
		h.silentFrom, h.silentTo = h.proven(heartbeat), now
	}
	h.read = now
}

// isSilent uses the wall clock, because the monotonic one stops while a laptop sleeps.
func (h *lastHeard) isSilent(now time.Time, heartbeat time.Duration) bool {
	return heartbeat > 0 && !h.read.IsZero() && now.Round(0).Sub(h.read) > heartbeat+heartbeat/2
}

func (h *lastHeard) inDoubt(heartbeat time.Duration) bool {
	return !h.silentTo.IsZero() && h.read.Sub(h.silentTo) < heartbeat
}

func (h *lastHeard) proven(heartbeat time.Duration) time.Time {
	if h.inDoubt(heartbeat) {
		return h.silentFrom
	}
	return h.read
}

// endedAt returns when a connection has ended that is found closed now. Unless the socket has failed, that is now, but
// the broker's connection.close may have waited too.
func (h *lastHeard) endedAt(now time.Time, failed bool, heartbeat time.Duration) time.Time {
	if h.read.IsZero() || (!failed && !h.inDoubt(heartbeat) && !h.isSilent(now, heartbeat)) {
		return now
	}
	return h.proven(heartbeat)
}
