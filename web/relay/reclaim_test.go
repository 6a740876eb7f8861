package relay

import (
	"bytes"
	"crypto/tls"
	"io"
	"net"
	"runtime"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/selfsigned"
)

func liveHeap() int64 {
	runtime.GC()
	runtime.GC() // the second cycle empties sync.Pool
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc) // #nosec G115 -- a size
}

// The broker of this test echoes, so that both directions carry every burst.
func TestMemory_IdleConnectionsKeepNothingOfABurst(t *testing.T) {
	testtier.Long(t)
	const clients, perClient = 300, 20 << 10
	for name, burst := range map[string][]byte{
		"a large message":           published("e", "k", 0, nil, make([]byte, 200<<10)),
		"publishes that may return": bytes.Repeat(published("e", "k", 1, nil, nil), 600),
		"confirms that never come": append(bytes.Clone(confirmSelect),
			bytes.Repeat(published("e", "k", 0, nil, nil), 600)...),
	} {
		t.Run(name, func(t *testing.T) {
			broker := peerOf(t, func(c net.Conn) {
				_, _ = io.CopyBuffer(struct{ io.Writer }{c}, struct{ io.Reader }{c}, make([]byte, 1<<10))
			})
			small := archive.New(archive.Config{MaxBytes: 1 << 20})
			r := run(t, Config{Address: broker, LedgerBytes: 1, Archive: small})
			sent := append([]byte(opening), burst...)
			before := liveHeap()
			for range clients {
				c, err := net.Dial("tcp", r.address)
				if err != nil {
					t.Fatal(err)
				}
				t.Cleanup(func() { _ = c.Close() })
				go func() { _, _ = c.Write(sent) }()
				expect(t, c, sent)
				until(t, "the burst is read", func() bool { return r.queue.waiting.Load() == 0 })
			}
			until(t, "the leases have ended", func() bool { return len(r.queue.leases) == 0 })
			if each := (liveHeap() - before) / clients; each > perClient {
				t.Errorf("an idle connection takes %d bytes of heap, want at most %d", each, perClient)
			}
			if s := r.Status().Relay; s.Open != clients || s.Overlooked != 0 {
				t.Errorf("%+v", s)
			}
		})
	}
}

// A lease ends by a read deadline, which must not end the connection.
func TestForward_TLSOutlivesALease(t *testing.T) {
	serverTLS, clientTLS := selfsigned.New(t, 1).Configs(t)
	broker := peerOf(t, func(c net.Conn) { _, _ = io.Copy(c, struct{ io.Reader }{c}) })
	r := runOn(t, Config{Address: broker}, tls.NewListener(listen(t), serverTLS))
	c, err := tls.Dial("tcp", r.address, clientTLS)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	message := published("e", "k", 0, nil, make([]byte, 20<<10))
	for _, sent := range [][]byte{[]byte(opening), message, message} {
		send(t, c, sent)
		expect(t, c, sent)
		until(t, "the leases have ended", func() bool { return len(r.queue.leases) == 0 })
	}
	until(t, "both are shown both ways", func() bool { return r.cfg.Archive.Snapshot().Last() == 4 })
}

func TestQueue_SmallChunksCountAsTheirBuffers(t *testing.T) {
	q := newQueue(4 * largeBuffer)
	for range 10 {
		buf := q.buffer(true)
		q.offer(new(half), buf, buf.b[:1], time.Now())
		buf.release()
	}
	if len(q.chunks) != 4 || q.overlooked.Load() != 6 {
		t.Errorf("%d chunks wait and %d bytes passed unread, want 4 and 6", len(q.chunks), q.overlooked.Load())
	}
	for len(q.chunks) > 0 {
		q.done(<-q.chunks)
	}
	if n := q.waiting.Load(); n != 0 {
		t.Errorf("an empty queue counts %d bytes", n)
	}
}
