package broker

import (
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

// firstCheck judges the first delivery of a read. Every read begins with a step of one message, so no other is marked
// before the verdict. Its methods run on the connection's reader goroutine.
type firstCheck struct {
	// judge returns the reason not to read on, or nil.
	judge func(archive.Message) *Error
	// withholds keeps a message that ends the read from being stored.
	withholds bool

	stored *archive.Archive
	writer *archive.Writer
}

// checkFirst must be called before the session subscribes.
func (s *session) checkFirst(withholds bool, judge func(reading.FirstMessage) *Error) {
	queue := s.queue
	counted := s.facts.Queue.Counts()
	s.sink.checksFirst.Store(&firstCheck{withholds: withholds, judge: func(m archive.Message) *Error {
		first := describeFirst(m, queue)
		first.Counted = counted
		return judge(first)
	}})
}

// checkFirstForMachine ends a pass or a hold whose first message shows that the queue is in use.
func (s *session) checkFirstForMachine() {
	s.checkFirst(false, func(first reading.FirstMessage) *Error {
		if s.c.follower.judgeFirst(first) {
			return nil
		}
		return &Error{Kind: kindRestart}
	})
}

// judgeFirst reports whether the read may go on.
func (f *follower) judgeFirst(first reading.FirstMessage) bool {
	var role reading.Event = reading.DeadLetterQueue(false)
	if first.Publisher != "" && first.Failed {
		role = f.role()
	}

	f.mu.Lock()
	defer f.mu.Unlock()
	if role == reading.DeadLetterQueue(true) {
		f.machine.Step(f.c.now(), role)
	}
	return f.machine.Step(f.c.now(), first).Verb != reading.Interrupt
}

func (c *firstCheck) begin(d *wire.Delivery, now time.Time) {
	const bodyLimit = 1 << 20 // Symfony's stamps come first, and have a stack trace

	c.stored = archive.New(archive.Config{BodyLimit: bodyLimit, SegmentBytes: 64 << 10})
	c.writer = c.stored.Writer()
	c.writer.Begin(d, now)
}

func (c *firstCheck) end() *Error {
	seq := c.writer.Commit()
	m, err := c.stored.Snapshot().Get(seq)
	if err != nil {
		return nil // it is too large for any framework's job
	}
	return c.judge(m)
}

func describeFirst(m archive.Message, queue string) reading.FirstMessage {
	frameworks := map[string]reading.Framework{"symfony": reading.Symfony, "watermill": reading.Watermill}
	lasting, died := lastingFailure(m, queue)
	// Symfony adds the error to a job that it retries, and names the transport only when it gives up.
	retried := lasting != nil && !died && lasting.Convention == "symfony" && lasting.Queue == ""

	return reading.FirstMessage{
		Publisher: frameworks[query.PublisherOf(m)],
		Failed:    lasting != nil || query.FailureOf(m, nil) != nil,
		AtRest:    lasting != nil && !retried,
	}
}
