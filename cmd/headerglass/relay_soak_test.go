//go:build soak && linux

package main

import (
	"fmt"
	"io"
	"net"
	"os"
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

// All connections send messages of 200 KiB at once, in both directions.
func TestRelayMemory_2000Connections(t *testing.T) {
	const (
		connections = 2000
		rounds      = 3
		bodyBytes   = 200 << 10
	)
	const limitKiB = (16*115/100 + 64 + 32) << 10 // --memory plus 15 %, 64 MiB and the budget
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
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", relay.cmd.Process.Pid)) // #nosec G304 -- the child
	if err != nil {
		t.Fatal(err)
	}
	var peakKiB int
	_, after, _ := strings.Cut(string(status), "VmHWM:")
	if _, err := fmt.Sscan(after, &peakKiB); err != nil {
		t.Fatal(err)
	}
	t.Logf("peak RSS: %d MiB", peakKiB>>10)
	if peakKiB > limitKiB {
		t.Errorf("want at most %d MiB", limitKiB>>10)
	}
}
