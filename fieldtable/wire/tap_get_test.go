package wire

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"testing"
	"testing/iotest"
)

type textSink struct{ bytes.Buffer }

func (s *textSink) Begin(d *Delivery) {
	fmt.Fprintf(s, "[%s %d %v %s %s ", d.Method, d.DeliveryTag, d.Redelivered, d.Exchange, d.RoutingKey)
}
func (s *textSink) Body(_ uint16, chunk []byte) { fmt.Fprintf(s, "%s", chunk) }
func (s *textSink) End(uint16)                  { fmt.Fprint(s, "]") }
func (s *textSink) Abort(uint16, bool)          { fmt.Fprint(s, "aborted]") }

type readerConn struct {
	net.Conn
	from io.Reader
}

func (c readerConn) Read(p []byte) (int, error) { return c.from.Read(p) }

func TestTap_TakesGetsAndShowsThemAsEmpty(t *testing.T) {
	getOk := method(3, 60, 71, "\x00\x00\x00\x00\x00\x00\x00\x09\x01\x01e\x01k\x00\x00\x00\x07")
	empty := method(3, 60, 72, "\x00")
	stream := join(getOk, contentHeader(3, 5), body(3, "hel"), body(3, "lo"), getOk, contentHeader(3, 0), empty,
		deliver(1, 1, "a"), contentHeader(1, 0))
	for _, from := range []io.Reader{bytes.NewReader(stream), iotest.OneByteReader(bytes.NewReader(stream))} {
		var sink textSink
		shown, err := io.ReadAll(NewTap(readerConn{from: from}, TapConfig{Sink: &sink, Gets: true}))
		if want := join(empty, empty, empty); err != nil || !bytes.Equal(bytes.ReplaceAll(shown, heartbeat(), nil), want) {
			t.Errorf("the library got %q, %v, want %q", shown, err, want)
		}
		if want := "[get-ok 9 true e k hello][get-ok 9 true e k ][deliver 1 false amq.topic a ]"; sink.String() != want {
			t.Errorf("the sink got %s, want %s", &sink, want)
		}
	}
}
