package dial

import (
	"errors"
	"fmt"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

// Socket is the network connection below the AMQP library. It remembers why reading or writing failed,
// since the library reports every failure as a frame error.
type Socket struct {
	net.Conn
	dialer *Dialer
	// patience bounds a Write, during which the library answers to nothing; 0: it may take for
	// ever, as a broker lets publishers wait.
	patience  time.Duration
	handshake *handshake // the same connection
	// uncertified says that the broker asked for a client certificate, and there was none.
	uncertified bool
	mu          sync.Mutex
	err         error
	heard       lastHeard
	begin       []byte // the first octets that arrived, no more than say which protocol it is
	closing     closeFinder
	rescoped    atomic.Bool // see Rescoped
}

// LimitWrites makes a Write fail after two heartbeats, and returns that time. It is for a connection that does
// not publish, and must be called before the first Write.
func (s *Socket) LimitWrites() time.Duration {
	s.patience = 2 * s.dialer.heartbeat
	return s.patience
}

// Explain puts an error of the library into words, with the help of what the socket saw. subject names what
// the connection was used for, such as: queue "orders".
func (s *Socket) Explain(subject string, err error) *Failure {
	return s.dialer.explain(phaseRun, subject, err, s.seen())
}

// Note records why the connection failed, if err is the first reason.
func (s *Socket) Note(err error) {
	if err == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.err == nil {
		s.err = err
	}
}

var errAbandoned = errors.New("no answer in time")

// Abandon closes a connection on which the broker has not answered in time.
func (s *Socket) Abandon() {
	s.Note(errAbandoned)
	_ = s.Close()
}

func (s *Socket) seen() evidence {
	s.mu.Lock()
	defer s.mu.Unlock()
	return evidence{s.err, s.begin, s.closing.reason, s.uncertified}
}

// beginning keeps the first octets of what arrives.
func (s *Socket) beginning(b []byte) {
	const enough = 8
	s.mu.Lock()
	defer s.mu.Unlock()
	if missing := enough - len(s.begin); missing > 0 {
		s.begin = append(s.begin, b[:min(len(b), missing)]...)
	}
}

// EndedAt is when the connection ended: of one that failed, when it was last known to work.
func (s *Socket) EndedAt(now time.Time) time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.heard.endedAt(now, s.err != nil, s.dialer.heartbeat)
}

func (s *Socket) Read(p []byte) (int, error) {
	n, err := s.Conn.Read(p)
	if n == 0 && errors.Is(err, os.ErrDeadlineExceeded) {
		n, err = s.readOverdue(p)
	}

	s.beginning(p[:n])
	s.Note(err)
	if n > 0 {
		s.mu.Lock()
		s.heard.note(time.Now(), s.dialer.heartbeat)
		s.closing.scan(p[:n])
		s.mu.Unlock()
	}
	return n, err
}

// overdueWait is enough to read what has arrived already.
const overdueWait = 250 * time.Millisecond

// readOverdue reads once more after the deadline. That also passes while this process is suspended or
// starved, and a read then fails although the broker's frames are waiting.
func (s *Socket) readOverdue(p []byte) (int, error) {
	_ = s.SetReadDeadline(time.Now().Add(overdueWait))
	n, err := s.Conn.Read(p)
	if n > 0 {
		// The library renews the deadline only after a whole frame.
		_ = s.SetReadDeadline(time.Now().Add(s.dialer.heartbeat))
	}
	return n, err
}

func (s *Socket) Write(p []byte) (int, error) {
	if s.patience > 0 {
		_ = s.SetWriteDeadline(time.Now().Add(s.patience))
	}
	n, err := s.Conn.Write(p)
	if s.patience > 0 && isTimeout(err) {
		err = &notTaken{s.patience, err}
	}
	s.Note(err)
	return n, err
}

// notTaken is why a Write failed that its peer did not take in time.
type notTaken struct {
	patience time.Duration
	err      error
}

func (e *notTaken) Error() string { return fmt.Sprintf("nothing could be sent for %s", e.patience) }
func (e *notTaken) Unwrap() error { return e.err }
