package framework

import (
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/internal/headeredit"
)

// celeryRoute also applies to a task that has not failed, since a moved task can be retried too.
func celeryRoute(m Message) Route {
	if query.IsCeleryTask(m.Headers) {
		return Route{RetriedBy: "Celery"}
	}
	return Route{}
}

func celeryID(m Message) (string, bool) {
	id, ok := Text(m.Headers, "id")
	return id, ok && query.IsCeleryTask(m.Headers)
}

func celeryResets(m Message) []headeredit.Edit {
	if m.Failure == nil || m.Failure.Convention != "celery" {
		return nil
	}
	return []headeredit.Edit{{Kind: headeredit.Reset, Name: "retries", Path: headeredit.TopLevel("retries"), Value: "0"}}
}

func celeryDelayed(m Message) bool { return query.IsCeleryTask(m.Headers) && m.count("retries") > 0 }

// celeryDeadline reads the header expires as celery/worker/request.py does, where null means that there is no
// deadline. The worker rejects a task whose value it cannot parse, but it parses more forms than parseCeleryTime, such
// as week dates.
func celeryDeadline(m Message) *Deadline {
	if _, isTask := celeryID(m); !isTask {
		return nil
	}

	deadline := &Deadline{Framework: "Celery", Header: "expires"}
	value, exists := m.Headers.Get(deadline.Header)
	if !exists || value.Kind() == fieldtable.KindVoid {
		return nil
	}

	text, _ := Text(m.Headers, deadline.Header)
	if stamp, isStamp := value.Timestamp(); isStamp {
		deadline.At = time.Unix(stamp.Value, 0)
	} else if at, isTime := parseCeleryTime(text); isTime {
		deadline.At = at
	} else {
		deadline.Empty = isFalseInPython(value)
		deadline.Unreadable = !deadline.Empty
	}
	return deadline
}

// isFalseInPython finds the values that crash a worker: it parses them to None, and then asks that for its time zone.
func isFalseInPython(v fieldtable.Value) bool {
	if truth, ok := v.Bool(); ok {
		return !truth
	}
	if n, ok := v.Int64(); ok {
		return n == 0
	}
	if f, ok := v.Float64(); ok {
		return f == 0
	}
	if d, ok := v.Decimal(); ok {
		return d.Unscaled == 0
	}
	return len(v.Raw()) == 0 // text, bytes, a table or an array
}

// parseCeleryTime reads the calendar dates of ISO 8601, since a publisher may pass any such text. The worker takes a
// time without an offset for UTC, whatever its own time zone.
func parseCeleryTime(text string) (time.Time, bool) {
	text = strings.Replace(strings.ToUpper(text), " ", "T", 1)

	for _, layout := range []string{"2006-01-02T15:04:05", "2006-01-02T15:04", "2006-01-02T15", "2006-01-02", "20060102T150405", "20060102", "2006-01", "2006"} {
		for _, offset := range []string{"Z07:00", "", "Z0700", "Z07"} {
			if at, err := time.Parse(layout+offset, text); err == nil {
				return at, true
			}
		}
	}
	return time.Time{}, false
}
