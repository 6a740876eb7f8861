package dial

import (
	"encoding/binary"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/wire"
)

// methodClose is a connection.close: its code, and the method that caused it.
type methodClose struct{ code, class, method uint16 }

// maxClosePayload is the largest connection.close: class, method, code, a short string, and the class
// and method that caused it.
const maxClosePayload = 2 + 2 + 2 + 1 + 255 + 2 + 2

// parseClose reads the arguments of a connection.close.
func parseClose(args []byte) (m methodClose, text string, ok bool) {
	if len(args) < 3 || len(args) < 7+int(args[2]) {
		return methodClose{}, "", false
	}
	end := 3 + int(args[2])
	return methodClose{
		code:   binary.BigEndian.Uint16(args),
		class:  binary.BigEndian.Uint16(args[end:]),
		method: binary.BigEndian.Uint16(args[end+2:]),
	}, string(args[3:end]), true
}

// closeFinder finds the broker's connection.close among the inbound frames. The library loses its
// reason when a write fails first, and does not give it to calls that are made afterwards.
type closeFinder struct {
	reason *amqp.Error // nil: the broker has not closed the connection
	frame  []byte      // what has arrived of the current frame
	skip   uint64      // bytes left of a frame that cannot be a connection.close
}

// scan takes the next bytes of the stream, however they are cut.
func (f *closeFinder) scan(b []byte) {
	for len(b) > 0 && f.reason == nil {
		if f.skip > 0 {
			n := min(f.skip, uint64(len(b)))
			f.skip, b = f.skip-n, b[n:]
			continue
		}
		want := wire.FrameHead
		if len(f.frame) >= wire.FrameHead {
			want = int(f.size()) + wire.FrameOverhead
		}
		n := min(want-len(f.frame), len(b))
		f.frame, b = append(f.frame, b[:n]...), b[n:]
		switch {
		case len(f.frame) < want:
		case want > wire.FrameHead:
			f.reason, f.frame = closeReason(f.frame), f.frame[:0]
		case f.frame[0] != wire.FrameMethod, binary.BigEndian.Uint16(f.frame[1:]) != 0, f.size() > maxClosePayload:
			f.skip, f.frame = uint64(f.size())+1, f.frame[:0]
		}
	}
}

// size is the payload size that the current frame declares.
func (f *closeFinder) size() uint32 { return binary.BigEndian.Uint32(f.frame[3:]) }

// closeReason returns a connection.close as the library would report it, and nil for any other frame.
func closeReason(frame []byte) *amqp.Error {
	f, _, err := wire.CutFrame(frame)
	class, method, args, ok := f.Method()
	if err != nil || !ok || class != classConnection || method != methodClosing {
		return nil
	}
	m, text, ok := parseClose(args)
	if !ok {
		return nil
	}
	return &amqp.Error{Code: int(m.code), Reason: text, Server: true}
}
