package failure

import (
	"encoding/binary"
	"time"

	"github.com/headerglass/headerglass/fieldtable/wire"
)

// Publisher returns who published the message, as far as it says so, or nil.
func (r *Reader) Publisher() []byte {
	if name := r.property("app_id"); name != nil {
		return name
	}
	if name := r.header("origin"); len(name) > 0 && r.header("task") != nil {
		return name
	}
	for _, header := range [...]string{"NServiceBus.OriginatingEndpoint", "rbs2-sender-address"} {
		if name := r.header(header); len(name) > 0 {
			return name
		}
	}
	return r.property("user_id")
}

// Sent returns when the message was published, or the zero time.
func (r *Reader) Sent() time.Time {
	if encoded, _, removed := r.message.Property(wire.FlagOf("timestamp")); len(encoded) == 8 && !removed && !r.message.TimestampCut() {
		if t := unixTime(binary.BigEndian.Uint64(encoded)); !t.IsZero() {
			return t
		}
	}
	return unixTime(r.number("timestamp_in_ms"))
}
