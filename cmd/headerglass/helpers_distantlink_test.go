package main

import (
	"bytes"
	"net"
	"net/url"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// distantLink is a set of delaying proxies that count the longest chain of round trips across all their connections.
// What the client sends is one trip further than the furthest response that it has had. Requests that are in flight
// together therefore count once, and a TCP handshake counts too.
type distantLink struct {
	oneWay time.Duration

	mu    sync.Mutex
	trips int64
}

// reach notes that the client has a response at this point of the chain, and returns the furthest so far.
func (l *distantLink) reach(trip int64) int64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.trips = max(l.trips, trip)
	return l.trips
}

// proxy returns the URL with the address of a new proxy, and the number of connections to that.
func (l *distantLink) proxy(tb testing.TB, rawURL string) (string, *atomic.Int64) {
	u, err := url.Parse(rawURL)
	noError(tb, err)
	listener, err := new(net.ListenConfig).Listen(tb.Context(), "tcp", "127.0.0.1:0")
	noError(tb, err)
	tb.Cleanup(func() { _ = listener.Close() })

	var connections atomic.Int64
	server := u.Host
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			connections.Add(1)
			go l.serve(client, server)
		}
	}()

	u.Host = listener.Addr().String()
	return u.String(), &connections
}

func (l *distantLink) serve(client net.Conn, address string) {
	handshake := l.reach(0) + 1
	time.Sleep(2 * l.oneWay)
	l.reach(handshake)

	server, err := net.Dial("tcp", address)
	if err != nil {
		_ = client.Close()
		return
	}

	var requested atomic.Int64
	go l.forward(server, client, func() int64 { return l.reach(0) + 1 }, requested.Store)
	l.forward(client, server, requested.Load, func(trip int64) { l.reach(trip) })
}

func (l *distantLink) forward(to, from net.Conn, departs func() int64, arrives func(int64)) {
	type packet struct {
		data []byte
		trip int64
		due  time.Time
	}
	packets := make(chan packet, 1<<14)
	defer close(packets)

	go func() {
		for p := range packets {
			time.Sleep(time.Until(p.due))
			arrives(p.trip)
			_, _ = to.Write(p.data)
		}
		_ = to.Close()
	}()

	buffer := make([]byte, 64<<10)
	for {
		n, err := from.Read(buffer)
		if err != nil {
			return
		}
		packets <- packet{bytes.Clone(buffer[:n]), departs(), time.Now().Add(l.oneWay)}
	}
}
