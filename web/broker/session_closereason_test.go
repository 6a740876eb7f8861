package broker

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// openSession connects to the script and opens a channel. w may be nil.
func openSession(t *testing.T, script *script, w Writer) *session {
	t.Helper()
	c, err := New(Config{URL: "amqp://broker.example/", Queue: "q", Archive: archive.New(archive.Config{}), Writer: w})
	if err != nil {
		t.Fatal(err)
	}
	c.dialer.Reach = script.dial
	s := &session{c: c, sink: newSink(c)}
	var e *Error
	if s.connection, e = c.connect(t.Context(), s.sink); e != nil {
		t.Fatal(e)
	}
	t.Cleanup(s.transport.shut)
	if e := s.open(); e != nil {
		t.Fatal(e)
	}
	return s
}

// stalledWriter holds up the connection's reader, as a slow disk would.
type stalledWriter struct {
	Writer
	until <-chan struct{}
}

func (w stalledWriter) Commit() uint64 {
	<-w.until
	return w.Writer.Commit()
}

// A write fails while the broker's connection.close waits behind a delivery.
func TestCloseReasonOutlivesAFailedWrite(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		script := &script{product: "other", version: "1"}
		script.declare = func(c *scriptConn) {
			frames := &scriptConn{next: 1, channel: 1, out: make(chan []byte, 4)}
			frames.deliver(consumerTag, false, nil)
			frames.close(0, 320, "CONNECTION_FORCED - bye")
			c.out <- slices.Concat(<-frames.out, <-frames.out, <-frames.out, <-frames.out) // read at once
			c.hangUp()
		}
		stored := make(chan struct{})
		defer close(stored)
		s := openSession(t, script, stalledWriter{archive.New(archive.Config{}).Writer(), stored})
		if _, err := s.ch.QueueDeclarePassive("q", false, false, false, false, nil); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		if s.ch.Ack(1, false) == nil {
			t.Fatal("the write succeeded")
		}
		e := s.wait(t.Context(), nil, nil)
		if e == nil || e.Kind != KindClosed || !strings.Contains(e.Msg, "closed the connection (320): bye") {
			t.Errorf("the session ended with: %v", e)
		}
	})
}

func TestCallAfterACloseGivesTheBrokersReason(t *testing.T) {
	for _, tc := range []struct {
		name          string
		channel, code uint16
		text          string
		kind          source.ErrorKind
	}{
		{"connection", 0, 320, "CONNECTION_FORCED - bye", KindClosed},
		{"channel", 1, 406, "PRECONDITION_FAILED - delivery acknowledgement timed out", KindTimeout},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				script := &script{product: "other", version: "1"}
				script.declare = func(c *scriptConn) { c.close(tc.channel, tc.code, tc.text) }
				s := openSession(t, script, nil)
				held := (&holder{s: s, lose: func(error) {}}).watch(s.ch, nil)
				_, _ = s.ch.QueueDeclarePassive("q", false, false, false, false, nil)
				synctest.Wait()
				for _, err := range []error{held.Ack(1, false), held.Ping()} {
					if e, ok := errors.AsType[*Error](err); !ok || e.Kind != tc.kind {
						t.Errorf("want %s, got: %v", tc.kind, err)
					}
				}
			})
		})
	}
}
