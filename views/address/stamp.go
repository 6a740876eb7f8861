package address

import (
	"strconv"
	"time"
)

// Stamp returns the suffix that ties a [Key] to the message that was read at this time, as in "orders:5@mfk2x1c0".
//
// A key alone does not name a message for long: numbering starts again when a queue is closed and opened, or
// headerglass restarts.
func Stamp(received time.Time) string { return "@" + strconv.FormatInt(received.UnixMilli(), 36) }
