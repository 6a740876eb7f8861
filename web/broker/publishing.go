package broker

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"sync"
	"sync/atomic"
	"time"

	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/broker/internal/dial"
)

// Methods of class basic and their arguments, as far as a publisher gets them (spec §1.8.3; nack is
// RabbitMQ's extension).
const (
	methodBasicAck  = 80
	methodBasicNack = 120
)

const classConfirm = 85

// liveness is how often the library is shown a frame while others are taken from it: it gives a
// connection up on which it sees none for a while.
const liveness = time.Second

// publishing is the connection below the AMQP library of a Publisher. The library opens connection
// and channel, and answers heartbeats. What is published is written here, as encoded, between the
// library's frames. Acknowledgements and returned messages are taken off what comes in, so that the
// library never decodes a header table.
type publishing struct {
	*dial.Socket
	writing sync.Mutex // held while whole frames are written
	// channel is the number of the channel in confirm mode, which the library does not tell.
	channel atomic.Uint32

	// What follows belongs to the library's reader.
	in          *bufio.Reader
	frame       []byte // the last frame read
	pass        []byte // what the library reads next
	shown       time.Time
	transparent bool   // this is no AMQP that is known here: the library says what is wrong with it
	skip        uint64 // octets of the returned body that are still to come
	skipHeader  bool   // a returned message's content header comes next

	// settled is called by the library's reader for basic.ack and basic.nack, returned for
	// basic.return once its body has passed.
	settled  func(tag uint64, multiple, accepted bool)
	returned func(r returned)
	pending  returned
}

// returned is a basic.return with its content header. Its octets are valid during the call.
type returned struct {
	code                       uint16
	text, exchange, routingKey []byte
	header                     []byte
	bodyCRC                    uint32
}

// Write is called by the library with whole frames: it flushes after each, and none that it writes
// after connection.open-ok is larger than its buffer.
func (p *publishing) Write(b []byte) (int, error) {
	if !p.writing.TryLock() {
		// The goroutine that sends heartbeats also renews the read deadline, so it must not wait for a large
		// message on a slow link. The broker takes that message's bytes for a heartbeat.
		if len(b) == wire.FrameOverhead && b[0] == wire.FrameHeartbeat {
			return len(b), nil
		}
		p.writing.Lock()
	}
	defer p.writing.Unlock()

	if f, _, err := wire.CutFrame(b); err == nil && f.Type == wire.FrameMethod {
		if class, _, _, ok := f.Method(); ok && class == classConfirm {
			p.channel.Store(uint32(f.Channel))
		}
	}
	return p.Socket.Write(b)
}

func (p *publishing) confirmChannel() uint16 { return uint16(p.channel.Load()) } // #nosec G115 -- stored from a uint16

// Read gives the library what is not about published messages.
func (p *publishing) Read(b []byte) (int, error) {
	for len(p.pass) == 0 {
		if p.transparent {
			return p.in.Read(b)
		}
		if err := p.next(); err != nil {
			return 0, err
		}
	}
	n := copy(b, p.pass)
	p.pass = p.pass[n:]
	return n, nil
}

// next reads one frame and puts it into pass, or takes it.
func (p *publishing) next() error {
	head, err := p.in.Peek(wire.FrameHead)
	if err != nil {
		if len(head) > 0 {
			p.transparent = true
			return nil
		}
		return err
	}
	size := binary.BigEndian.Uint32(head[3:])
	if _, _, err := wire.CutFrame(head); err == wire.ErrFrameType || size > wire.DefaultMaxHeaderBytes {
		p.transparent = true
		return nil
	}
	p.frame = p.frame[:0]
	for want := int(size) + wire.FrameOverhead; want > 0; {
		part, err := p.in.Peek(min(want, p.in.Size()))
		p.frame = append(p.frame, part...)
		_, _ = p.in.Discard(len(part))
		want -= len(part)
		if err != nil {
			p.pass, p.transparent = p.frame, true
			return nil
		}
	}
	f, _, err := wire.CutFrame(p.frame)
	if err != nil || !p.take(f) {
		p.pass, p.shown = p.frame, time.Now()
		return nil
	}
	if now := time.Now(); now.Sub(p.shown) >= liveness {
		p.pass, p.shown = wire.AppendHeartbeat(nil), now
	}
	return nil
}

// take deals with a frame about a published message, and reports whether it was one.
func (p *publishing) take(f wire.Frame) bool {
	if f.Channel != p.confirmChannel() {
		return false
	}
	switch f.Type {
	case wire.FrameMethod:
		class, method, args, ok := f.Method()
		if !ok || class != wire.ClassBasic {
			return false
		}
		switch method {
		case methodBasicAck, methodBasicNack:
			if len(args) < 9 {
				return false
			}
			p.settled(binary.BigEndian.Uint64(args), args[8]&1 != 0, method == methodBasicAck)
			return true
		case wire.MethodBasicReturn:
			return p.takeReturn(args)
		}
		return false
	case wire.FrameHeader:
		if !p.skipHeader {
			return false
		}
		p.skipHeader = false
		p.pending.header = bytes.Clone(f.Payload)
		p.skip = wire.ViewContentHeader(f.Payload).BodySize()
		if p.skip == 0 {
			p.returned(p.pending)
		}
		return true
	case wire.FrameBody:
		if uint64(len(f.Payload)) > p.skip {
			return false
		}
		p.pending.bodyCRC = crc32.Update(p.pending.bodyCRC, crc32.IEEETable, f.Payload)
		if p.skip -= uint64(len(f.Payload)); p.skip == 0 && len(f.Payload) > 0 {
			p.returned(p.pending)
		}
		return true
	}
	return false
}

// takeReturn reads the arguments of basic.return: reply code, reply text, exchange, routing key.
func (p *publishing) takeReturn(args []byte) bool {
	if len(args) < 2 {
		return false
	}
	r := returned{code: binary.BigEndian.Uint16(args)}
	rest := args[2:]
	for _, text := range []*[]byte{&r.text, &r.exchange, &r.routingKey} {
		if len(rest) == 0 || len(rest) < 1+int(rest[0]) {
			return false
		}
		// The frame's octets are used again for the next one.
		*text = append([]byte(nil), rest[1:1+int(rest[0])]...)
		rest = rest[1+int(rest[0]):]
	}
	p.pending, p.skipHeader = r, true
	return true
}

// send writes whole frames, between those of the library.
func (p *publishing) send(frames []byte) error {
	p.writing.Lock()
	defer p.writing.Unlock()
	_, err := p.Socket.Write(frames)
	return err
}
