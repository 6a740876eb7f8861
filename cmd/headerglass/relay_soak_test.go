//go:build soak && linux

package main

import (
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/wire"
)

// echoing starts a server that sends back what it gets, and returns its address.
func echoing(t *testing.T) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			go func() {
				_, _ = io.Copy(c, struct{ io.Reader }{c})
				_ = c.Close()
			}()
		}
	}()
	return l.Addr().String()
}

// TestRelayMemory checks the memory bound of a relay with --memory 16MiB and busy connections. These figures are from
// 2 cores of an AMD EPYC. RSS includes about 40 MiB of the mapped executable.
//
//	connections   peak RSS   bound
//	200           86 MiB     119 MiB
//	2,000         136 MiB    161 MiB
//	6,000         205 MiB    255 MiB
//
//	HEADERGLASS_SOAK=2m go test -tags soak -v -parallel 1 -run RelayMemory ./cmd/headerglass
func TestRelayMemory(t *testing.T) {
	for _, connections := range []int64{200, 2000, 6000} {
		t.Run(fmt.Sprint(connections), func(t *testing.T) { floodRelay(t, connections) })
	}
}

// floodRelay has all connections send messages of 200 KiB at once, in both directions.
func floodRelay(t *testing.T, connections int64) {
	const (
		rounds    = 3
		bodyBytes = 200 << 10
	)
	relay := startChild(t, nil, "relay", "--memory", "16MiB", "--listen", "127.0.0.1:0",
		"--listen-amqp", "127.0.0.1:0", "--amqp", "amqp://"+echoing(t))
	address, _, _ := strings.Cut(relay.site, " ")
	message := wire.AppendMethod(nil, 1, wire.ClassBasic, wire.MethodBasicPublish, []byte("\x00\x00\x00\x01k\x00"))
	message = wire.AppendContentHeader(message, 1, wire.AppendContentHeaderPayload(nil, bodyBytes))
	message = wire.AppendBody(message, 1, make([]byte, bodyBytes), 128<<10)
	echo := func(c net.Conn, b []byte) {
		go func() { _, _ = c.Write(b) }()
		if _, err := io.CopyN(io.Discard, c, int64(len(b))); err != nil {
			t.Error(err)
		}
	}
	var clients []net.Conn
	for range connections {
		c, err := net.Dial("tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = c.Close() })
		echo(c, []byte("AMQP\x00\x00\x09\x01"))
		clients = append(clients, c)
	}
	for range rounds {
		var sending sync.WaitGroup
		for _, c := range clients {
			sending.Go(func() { echo(c, message) })
		}
		sending.Wait()
	}

	peak := peakRSS(t, relay)
	bound := memoryBound(t, 16<<20, connections)
	t.Logf("peak RSS: %d MiB of %d MiB", peak>>20, bound>>20)
	if peak > bound {
		t.Error("that is above the bound")
	}
}
