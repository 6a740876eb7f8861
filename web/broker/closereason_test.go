package broker

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

func closeArgs(text string) []byte {
	head := []byte{0x01, 0x40, byte(len(text) & 0xff)} // reply code 320
	return slices.Concat(head, []byte(text), []byte{0, 0, 0, 0})
}

func TestCloseFinder(t *testing.T) {
	closing := func(text string) []byte { return wire.AppendMethod(nil, 0, 10, 50, closeArgs(text)) }
	longest := strings.Repeat("x", 255)
	others := slices.Concat(
		wire.AppendHeartbeat(nil),
		wire.AppendFrame(nil, wire.FrameMethod, 0, nil),
		wire.AppendMethod(nil, 0, 10, 60, []byte("\x03low")),
		wire.AppendMethod(nil, 0, 10, 10, bytes.Repeat(closing("in a large method"), 20)),
		wire.AppendMethod(nil, 1, 10, 50, closeArgs("on a channel")),
		wire.AppendMethod(nil, 1, 20, 40, closeArgs("of a channel")),
		wire.AppendFrame(nil, wire.FrameBody, 1, closing("in a body")),
	)
	for _, tc := range []struct {
		name   string
		stream []byte
		want   string // empty: none is found
	}{
		{"alone", closing("bye"), "bye"},
		{"longest text", closing(longest), longest},
		{"after other frames", slices.Concat(others, closing("bye"), closing("again")), "bye"},
		{"other frames only", others, ""},
		{"cut off", closing("bye")[:15], ""},
		{"text longer than the frame", wire.AppendMethod(nil, 0, 10, 50, []byte{1, 0x40, 200, 'a'}), ""},
		{"largest size", slices.Concat([]byte{1, 0, 0, 0xff, 0xff, 0xff, 0xff}, closing("bye")), ""},
	} {
		t.Run(tc.name, func(t *testing.T) {
			for size := 1; size <= len(tc.stream); size++ {
				var f closeFinder
				for chunk := range slices.Chunk(tc.stream, size) {
					f.scan(chunk)
				}
				r := f.reason
				if (r == nil) != (tc.want == "") || r != nil && (r.Reason != tc.want || r.Code != 320 || !r.Server) {
					t.Fatalf("in chunks of %d bytes: %v", size, r)
				}
			}
		})
	}
}

// openSession connects to the script and opens a channel. w may be nil.
func openSession(t *testing.T, script *script, w Writer) *session {
	t.Helper()
	c, err := New(Config{URL: "amqp://broker.example/", Queue: "q", Archive: archive.New(archive.Config{}), Writer: w})
	if err != nil {
		t.Fatal(err)
	}
	c.reach = script.dial
	s := &session{c: c, sink: newSink(c)}
	var e *Error
	if s.conn, s.transport, e = c.connect(t.Context(), s.sink); e != nil {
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
