package broker

import (
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// firstCheck judges the first delivery of a read. Every read begins with a step of one message, so no other is marked
// before the verdict. Its methods run on the connection's reader goroutine.
type firstCheck struct {
	// judgeUse returns the reason not to read on, or nil. It is nil if the user has consented to a read beside a worker.
	judgeUse    func(reading.FirstMessage) *Error
	checksDelay bool
	role        func() reading.Role
	// withholds keeps a message that ends the read from being stored.
	withholds bool

	s       *session
	counted bool // see reading.FirstMessage
	marked  bool
	stored  *archive.Archive
	writer  *archive.Writer
}

// checkFirst must be called before the session subscribes.
func (s *session) checkFirst(check *firstCheck) {
	if check.judgeUse == nil && !check.checksDelay {
		return
	}
	check.s = s
	check.counted = s.facts.Queue.Counts()
	s.sink.checksFirst.Store(check)
}

// checkFirstForMachine ends a pass or a hold whose first message shows that it must not go on.
func (s *session) checkFirstForMachine(checksUse bool) {
	f := s.c.follower
	check := &firstCheck{checksDelay: s.checksDelay(), role: func() reading.Role {
		if f.role() {
			return reading.DeadLetters
		}
		return roleOf(routing.RoleByName(f.c.cfg.Queue))
	}}

	if checksUse {
		check.judgeUse = func(first reading.FirstMessage) *Error {
			if f.judgeFirst(first) {
				return nil
			}
			return &Error{Kind: kindRestart}
		}
	}
	s.checkFirst(check)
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

	c.marked = d.Redelivered
	c.stored = archive.New(archive.Config{BodyLimit: bodyLimit, SegmentBytes: 64 << 10})
	c.writer = c.stored.Writer()
	c.writer.Begin(d, now)
}

func (c *firstCheck) end() *Error {
	seq := c.writer.Commit()
	m, err := c.stored.Snapshot().Get(seq)
	var first reading.FirstMessage
	if err == nil { // otherwise it is too large for any framework's job
		first = describeFirst(m, c.s.queue)
	}
	first.Counted = c.counted
	first.Marked = c.marked

	// The delay comes first, or a refusal for a use would hide a message at each run.
	if c.checksDelay && c.s.stopsForDelay(first, c.role()) {
		return &Error{Kind: kindRestart}
	}
	if c.judgeUse == nil {
		return nil
	}
	return c.judgeUse(first)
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
