package broker

import (
	"bytes"
	"cmp"
	"sync/atomic"

	amqp "github.com/rabbitmq/amqp091-go"
)

// qosSignal is closed when the next basic.qos has been written.
type qosSignal = atomic.Pointer[chan struct{}]

func (t *transport) Write(p []byte) (int, error) {
	n, err := t.Tap.Write(p)
	if isQos(p) {
		if written := t.qosWritten.Swap(nil); written != nil {
			close(*written)
		}
	}
	return n, err
}

func isQos(frame []byte) bool {
	const (
		methodFrame = 1
		headerSize  = 7
		frameSize   = 19
		basicQos    = "\x00\x3c\x00\x0a"
	)
	return len(frame) == frameSize && frame[0] == methodFrame && bytes.HasPrefix(frame[headerSize:], []byte(basicQos))
}

// afterQos sets the prefetch count and calls send, in one round trip.
//
// basic.qos has no no-wait flag, and the library does not match replies to calls. So send runs as soon as the frame
// is on the wire, and must not wait for a reply itself. Nobody else may send basic.qos on the connection meanwhile.
func (t *transport) afterQos(ch *amqp.Channel, prefetch int, send func() error) error {
	written := make(chan struct{})
	t.qosWritten.Store(&written)
	defer t.qosWritten.Store(nil)

	answered := make(chan error, 1)
	go func() { answered <- ch.Qos(prefetch, 0, false) }()

	select {
	case <-written:
		err := send()
		return cmp.Or(<-answered, err)
	case err := <-answered:
		if err != nil {
			return err
		}
		return send()
	}
}
