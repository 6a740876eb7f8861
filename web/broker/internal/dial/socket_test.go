package dial

import (
	"errors"
	"io"
	"net"
	"os"
	"testing"
	"testing/synctest"
	"time"
)

// overdueSocket returns a socket whose read deadline has passed, and the broker's end of it.
func overdueSocket(t *testing.T) (*Socket, net.Conn) {
	t.Helper()
	client, broker := net.Pipe()
	t.Cleanup(func() { _ = broker.Close() })

	s := &Socket{Conn: client, dialer: &Dialer{heartbeat: DefaultHeartbeat}}
	if err := s.SetReadDeadline(time.Now().Add(DefaultHeartbeat)); err != nil {
		t.Fatal(err)
	}
	time.Sleep(2 * DefaultHeartbeat)
	return s, broker
}

func TestSocket_ALateReaderGetsWhatHasArrived(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, broker := overdueSocket(t)
		go func() {
			if _, err := io.WriteString(broker, "one "); err != nil {
				return
			}
			time.Sleep(DefaultHeartbeat / 2)
			_, _ = io.WriteString(broker, "frame")
		}()

		got := make([]byte, len("one frame"))
		if _, err := io.ReadFull(s, got); err != nil || string(got) != "one frame" {
			t.Errorf("got %q, %v, want the whole frame", got, err)
		}
		if err := s.seen().err; err != nil {
			t.Errorf("the socket remembers %v, want no failure", err)
		}

		if _, err := s.Read(got); !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("after the broker fell silent: got %v, want a timeout", err)
		}
	})
}

func TestSocket_ALateReaderStillNoticesSilence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, _ := overdueSocket(t)
		start := time.Now()

		_, err := s.Read(make([]byte, 1))
		if waited := time.Since(start); !errors.Is(err, os.ErrDeadlineExceeded) || waited != overdueWait {
			t.Errorf("got %v after %s, want a timeout after %s", err, waited, overdueWait)
		}
	})
}
