package broker

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/spelled"
)

// offset is where a stream is read from: one of the fields.
type offset struct {
	word   string // first, last or next
	number int64  // when isNumber
	age    time.Duration
	at     time.Time

	isNumber bool
}

// parseOffset reads first, last, next, an offset, an RFC 3339 time, or an age: a Go duration or a
// number of days such as 2d. Empty means next.
func parseOffset(s string) (offset, error) {
	switch s = strings.TrimSpace(s); s {
	case "":
		return offset{word: "next"}, nil
	case "first", "last", "next":
		return offset{word: s}, nil
	}
	if n, err := strconv.ParseInt(s, 10, 64); err == nil {
		if n < 0 {
			return offset{}, fmt.Errorf("the stream offset %d is negative", n)
		}
		return offset{number: n, isNumber: true}, nil
	}
	if t, ok := spelled.Time(s, time.Local); ok {
		return offset{at: t}, nil
	}
	if d, ok := spelled.Duration(s); ok && (d > 0 || strings.HasSuffix(s, "d")) {
		return offset{age: d}, nil
	}
	return offset{}, fmt.Errorf(
		"the stream offset %q is not valid: use first, last, next, a number, an RFC 3339 time, or an age such as 15m or 2d",
		s,
	)
}

// argument is the value of the consumer argument x-stream-offset. Times are whole seconds on the
// wire.
func (o offset) argument(now time.Time) any {
	switch {
	case o.word != "":
		return o.word
	case o.isNumber:
		return o.number
	case o.age > 0:
		return amqpTime(now.Add(-o.age))
	}
	return amqpTime(o.at)
}

func amqpTime(t time.Time) time.Time { return t.UTC().Truncate(time.Second) }
