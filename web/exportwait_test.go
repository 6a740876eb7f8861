package web

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/headerglass/headerglass/web/budget"
)

// The time that an export waits for its turn does not count against the write timeout. The clock is virtual, so that a
// loaded machine cannot use the timeout up.
func TestExportWaitsLongerThanBrowsersMay(t *testing.T) {
	for _, proto := range []string{"HTTP/1.1", "HTTP/2.0"} {
		synctest.Test(t, func(t *testing.T) { exportWaitsTwice(t, proto) })
	}
}

func exportWaitsTwice(t *testing.T, proto string) {
	const messages = 1000
	f := newFixture(t)
	for range messages {
		f.add(message{body: make([]byte, 1000)})
	}
	f.sources.Queries = budget.NewLimiter(1, time.Minute)
	f.respond.Stall = time.Second

	hold := func() {
		release, err := f.sources.Queries.Acquire(t.Context())
		if err != nil {
			t.Error(err)
			return
		}
		time.AfterFunc(2*f.respond.Stall, release)
	}
	server := HTTPServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		f.ServeHTTP(&interrupted{w, sync.OnceFunc(hold)}, r)
	}))
	server.WriteTimeout = f.respond.Stall
	server.Protocols = new(http.Protocols)
	server.Protocols.SetHTTP1(proto == "HTTP/1.1")
	server.Protocols.SetUnencryptedHTTP2(proto == "HTTP/2.0")

	hold()
	resp, err := clientInMemory(t, server).Get("http://127.0.0.1/export.pcapng")
	if err != nil {
		t.Fatal(err)
	}
	body, err := io.ReadAll(resp.Body)
	if err := errors.Join(err, resp.Body.Close()); err != nil || resp.Proto != proto {
		t.Fatalf("%s: %v after %d bytes", resp.Proto, err, len(body))
	}
	if n := len(exportedKeys(t, "/export.pcapng", body)); n != messages {
		t.Errorf("%s: %d messages, want %d", proto, n, messages)
	}
}

// clientInMemory starts the server without sockets, which would stop the virtual clock.
func clientInMemory(t *testing.T, server *http.Server) *http.Client {
	listener := make(memoryListener)
	go func() { _ = server.Serve(listener) }()
	t.Cleanup(func() { _ = server.Close() })
	return &http.Client{Transport: &http.Transport{DialContext: listener.dial, Protocols: server.Protocols}}
}

type memoryListener chan net.Conn

func (l memoryListener) dial(context.Context, string, string) (net.Conn, error) {
	client, server := net.Pipe()
	l <- server
	return client, nil
}

func (l memoryListener) Accept() (net.Conn, error) {
	if conn, open := <-l; open {
		return conn, nil
	}
	return nil, net.ErrClosed
}

func (l memoryListener) Close() error {
	close(l)
	return nil
}

func (memoryListener) Addr() net.Addr { return &net.TCPAddr{} }
