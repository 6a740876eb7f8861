package conversation

import (
	"bytes"
	"slices"
	"strconv"

	"github.com/headerglass/headerglass/fieldtable/query"
)

// progress is how far a message has come through its retries.
type progress struct {
	retries  int64 // the sum of the headers that count them
	failures uint64
}

func progressOf(a *appearance) (p progress) {
	for scan := a.table().Scan(); scan.Next(); {
		if name := bytes.ToLower(scan.Name()); bytes.Contains(name, []byte("retr")) || bytes.Contains(name, []byte("attempt")) {
			n, _ := strconv.ParseInt(string(scan.Value().AppendText(nil)), 10, 32) // any other value counts nothing
			p.retries += n
		}
	}

	// The broker's count only rises. Attempts can fall where the last failure is recorded by another convention.
	if p.failures = timesDeadLettered(a); p.failures > 0 {
		return p
	}
	if failure := query.FailureOf(a.stored, a.dialect); failure != nil {
		p.failures = max(failure.Attempts, 1)
	}
	return p
}

func timesDeadLettered(a *appearance) (times uint64) {
	header, _ := a.table().Get("x-death")
	deaths, _ := header.Array()
	for scan := deaths.Scan(); scan.Next(); {
		death, _ := scan.Value().Table()
		count, _ := death.Get("count")
		if n, _ := count.Int64(); n > 0 {
			times += uint64(n)
		}
	}
	return times
}

func (p progress) includes(other progress) bool {
	return p.retries >= other.retries && p.failures >= other.failures
}

// linkRepeats gives each entry the latest one before it that is the same message. It prefers one that the entry can have
// come from, since a message that two queues have got is retried in each on its own.
func linkRepeats(entries []*Entry) {
	for i, e := range entries {
		for _, earlier := range slices.Backward(entries[:i]) {
			if !e.repeats(earlier) {
				continue
			}

			if e.progress.includes(earlier.progress) {
				e.Earlier = earlier
				break
			}
			if e.Earlier == nil { // as after a redrive, which resets the counts
				e.Earlier = earlier
			}
		}
	}
}

// repeats reports whether both are the same message. An id is not enough where publishers count, and neither is the body:
// the events of one order often have the same.
func (e *Entry) repeats(other *Entry) bool {
	a, b := &e.appearances[0], &other.appearances[0]
	if !a.hasIDsOf(b) {
		return false
	}

	isRetry := e.progress != other.progress
	switch id := a.ids.message; {
	case id != "" && isCounter(id):
		toOtherCaller := a.correlation != "" && a.key != b.key
		return a.hasBodyOf(b) && (isRetry || (!toOtherCaller && !a.inOtherTrace(&b.ids)))
	case id != "":
		return a.hasBodyOf(b) || isRetry
	}

	sameRoute := a.exchange == b.exchange && a.key == b.key && len(a.message.Body()) > 0
	return a.trace == b.trace && a.hasBodyOf(b) && (sameRoute || isRetry)
}

// isAppearanceOf is repeats for messages of one message id. Where that id is unique, it also accepts a message that a
// consumer has published again without the other ids.
func (e *Entry) isAppearanceOf(other *Entry) bool {
	if e == other || e.repeats(other) {
		return true
	}

	isUnique := e.message != "" && e.message == other.message && !isCounter(e.message)
	return isUnique && (e.progress != other.progress || e.appearances[0].hasBodyOf(&other.appearances[0]))
}
