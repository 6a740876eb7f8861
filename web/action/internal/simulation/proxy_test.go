package simulation

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/wire"
)

// proxy breaks the connections of one action. It ends them at the broker with connection.close, whose answer
// says that their messages are on the way back.
type proxy struct {
	listener net.Listener
	running  sync.WaitGroup
	mu       sync.Mutex
	links    []*link
}

type link struct {
	client                     net.Conn
	holds, publishes, stalling atomic.Bool
}

func startProxy(t *testing.T, broker string) *proxy {
	p := &proxy{listener: must[net.Listener](t)(net.Listen("tcp", "127.0.0.1:0"))}
	p.running.Go(func() {
		for {
			client, err := p.listener.Accept()
			if err != nil {
				return
			}
			upstream, err := net.Dial("tcp", broker)
			if err != nil {
				t.Error(err)
				return
			}
			l := &link{client: client}
			p.mu.Lock()
			p.links = append(p.links, l)
			p.mu.Unlock()
			p.running.Go(func() { l.forwardRequests(upstream) })
			p.running.Go(func() { l.forwardReplies(upstream) })
		}
	})
	t.Cleanup(p.close)
	return p
}

// eachFrame stops when do returns false. class and method are 0 for a frame that is not a method.
func eachFrame(from io.Reader, do func(frame []byte, class, method uint16) bool) {
	for in := bufio.NewReader(from); ; {
		head, err := in.Peek(wire.FrameHead)
		if err != nil {
			return
		}
		frame := make([]byte, wire.FrameOverhead+int(binary.BigEndian.Uint32(head[3:])))
		if _, err := io.ReadFull(in, frame); err != nil {
			return
		}
		f, _, _ := wire.CutFrame(frame)
		if class, method, _, _ := f.Method(); !do(frame, class, method) {
			return
		}
	}
}

func (l *link) forwardRequests(upstream net.Conn) {
	const protocolHeader = 8
	if _, err := io.CopyN(upstream, l.client, protocolHeader); err != nil {
		_ = upstream.Close()
		return
	}
	eachFrame(l.client, func(frame []byte, class, method uint16) bool {
		if class == wire.ClassBasic && bytes.Contains(frame, []byte("headerglass action")) {
			l.holds.Store(true)
		}
		if class == wire.ClassBasic && method == wire.MethodBasicPublish {
			l.publishes.Store(true)
		}
		if !l.stalling.Load() {
			_, _ = upstream.Write(frame)
		}
		return true
	})
	_, _ = upstream.Write(wire.AppendMethod(nil, 0, wire.ClassConnection, wire.MethodConnectionClose, []byte{0, 200, 0, 0, 0, 0, 0}))
}

func (l *link) forwardReplies(upstream net.Conn) {
	eachFrame(upstream, func(frame []byte, class, method uint16) bool {
		_, _ = l.client.Write(frame)
		return class != wire.ClassConnection || (method != wire.MethodConnectionCloseOk && method != wire.MethodConnectionClose)
	})
	_, _ = upstream.Close(), l.client.Close()
}

func (p *proxy) suffer(f fault) {
	if f == killed {
		_ = p.listener.Close()
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, l := range p.links {
		switch {
		case f == holdStalls && l.holds.Load():
			l.stalling.Store(true)
			time.AfterFunc(500*time.Millisecond, func() { _ = l.client.Close() })
		case f == killed, f == publishCut && l.publishes.Load():
			_ = l.client.Close()
		}
	}
}

// close returns when the broker has ended every connection.
func (p *proxy) close() {
	p.suffer(killed)
	p.running.Wait()
}
