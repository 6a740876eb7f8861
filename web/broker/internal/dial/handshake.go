package dial

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/wire"
)

// maxHandshakeFrame bounds what is kept of a frame while the connection is opened; a larger one is
// not looked into.
const maxHandshakeFrame = 128 << 10

// handshake is a connection while AMQP is opened on it. It answers connection.secure, which the
// library does not know, and remembers what the broker offered and why it closed.
type handshake struct {
	net.Conn

	mu     sync.Mutex                             // guards answer and fault
	answer func(challenge string) (string, error) // nil: the mechanism knows no challenge
	fault  error                                  // why the login came to an end on this side

	offered []string    // mechanisms
	closed  methodClose // zero: it did not close

	ready []byte // what the library has not read yet of what was looked at
	done  bool   // nothing more is looked at
}

// Methods of class connection (spec 1.4).
const (
	classConnection = 10
	methodStart     = 10
	methodStartOk   = 11
	methodSecure    = 20
	methodSecureOk  = 21
	methodOpen      = 40
	methodOpenOk    = 41
	methodClosing   = 50
)

func (h *handshake) answers(f func(challenge string) (string, error)) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.answer = f
}

// fails notes why the login came to an end and returns it.
func (h *handshake) fails(err error) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.fault = err
	return err
}

func (h *handshake) login() (answer func(challenge string) (string, error), fault error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.answer, h.fault
}

// Read hands on what the broker sends, but not its challenges.
func (h *handshake) Read(p []byte) (int, error) {
	for len(h.ready) == 0 && !h.done {
		if err := h.look(); err != nil {
			return 0, err
		}
	}
	if len(h.ready) > 0 {
		n := copy(p, h.ready)
		h.ready = h.ready[n:]
		return n, nil
	}
	return h.Conn.Read(p)
}

// look reads one frame.
func (h *handshake) look() error {
	const head = 7 // octets before a frame's payload
	frame := make([]byte, head)
	n, err := h.Conn.Read(frame[:1])
	if n == 0 {
		return err
	}
	h.ready = frame[:1]
	if frame[0] != 1 { // no method: not AMQP, or nothing of a handshake
		h.done = true
		return nil
	}
	if n, err = io.ReadFull(h.Conn, frame[1:]); err != nil {
		h.ready, h.done = frame[:1+n], true
		return nil // the next Read gives the error again
	}
	h.ready = frame
	size := binary.BigEndian.Uint32(frame[3:])
	if size > maxHandshakeFrame {
		h.done = true
		return nil
	}
	rest := make([]byte, size+1)
	n, err = io.ReadFull(h.Conn, rest)
	h.ready = append(frame, rest[:n]...)
	if err != nil {
		h.done = true
		return nil
	}
	class, method, args, ok := wire.Frame{Type: 1, Payload: rest[:size]}.Method()
	if !ok || class != classConnection {
		h.done = true
		return nil
	}
	switch method {
	case methodStart:
		h.offered = offered(args)
	case methodSecure:
		if answer, _ := h.login(); answer != nil {
			h.ready = nil
			return h.respond(args, answer)
		}
	case methodOpenOk:
		h.done = true
	case methodClosing:
		h.done = true
		h.closed, _, _ = parseClose(args)
	}
	return nil
}

var errChallenge = errors.New("the broker's challenge cannot be read")

// respond answers connection.secure with connection.secure-ok.
func (h *handshake) respond(args []byte, answer func(string) (string, error)) error {
	if len(args) < 4 || int(binary.BigEndian.Uint32(args)) != len(args)-4 {
		return h.fails(errChallenge)
	}
	text, err := answer(string(args[4:]))
	if err != nil {
		return h.fails(err)
	}
	response := binary.BigEndian.AppendUint32(nil, uint32(len(text))) // #nosec G115 -- a login is short
	_, err = h.Conn.Write(wire.AppendMethod(nil, 0, classConnection, methodSecureOk, append(response, text...)))
	return err
}

// offered reads the mechanisms of a connection.start: they stand after the version and the
// server-properties, separated by spaces.
func offered(args []byte) []string {
	for at := 2; ; {
		if len(args) < at+4 {
			return nil
		}
		size := int(binary.BigEndian.Uint32(args[at:]))
		if size > len(args)-at-4 {
			return nil
		}
		if at > 2 {
			return strings.Fields(strings.ToValidUTF8(string(args[at+4:at+4+size]), "?"))
		}
		at += 4 + size
	}
}

// refine says what the handshake saw where that is more than e, the words for err, tells.
func (h *handshake) refine(d *Dialer, err error, e *Failure) *Failure {
	address := d.Address()
	said := func(format string, args ...any) *Failure {
		return &Failure{Kind: KindLogin, Msg: fmt.Sprintf(format, args...), Err: err}
	}
	refusedAt := func(methods ...uint16) bool {
		return h.closed.class == classConnection && slices.Contains(methods, h.closed.method)
	}
	switch _, fault := h.login(); {
	case fault != nil:
		return said("the login at %s failed: %s", address, d.Mask(fault.Error()))
	case errors.Is(err, amqp.ErrSASL) && len(h.offered) == 0:
		return said("%s offers no login mechanism", address)
	case errors.Is(err, amqp.ErrSASL):
		return said("%s offers the login mechanisms %s, and none of them fits: tried %s",
			address, d.Mask(list(h.offered)), list(d.mechanisms))
	case refusedAt(methodStartOk, methodSecureOk):
		return said("%s (%d)", d.refusedLogin(), h.closed.code)
	case refusedAt(methodOpen) && h.closed.code == amqp.NotFound:
		return &Failure{
			Kind: KindVHost, Err: err, VHostMissing: true,
			Msg: fmt.Sprintf("vhost %q does not exist (404)", d.Mask(d.vhost)),
		}
	}
	return e
}
