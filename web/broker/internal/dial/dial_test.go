package dial

import (
	"context"
	"io"
	"net"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// reachMock connects to a node whose host name says how it behaves.
func reachMock(ctx context.Context, _, address string) (net.Conn, error) {
	behavior, _, _ := strings.Cut(address, ":")
	switch behavior {
	case "refuses":
		return nil, syscall.ECONNREFUSED
	case "drops":
		<-ctx.Done()
		return nil, ctx.Err()
	}

	client, server := net.Pipe()
	go serveMock(server, behavior)
	return client, nil
}

func serveMock(conn net.Conn, behavior string) {
	const protocolHeader = 8
	const methodTune = 30
	defer func() { _ = conn.Close() }()
	_, _ = io.ReadFull(conn, make([]byte, protocolHeader))

	// Each reply is sent after so many frames of the client.
	type reply struct {
		after  int
		method uint16
		args   string
	}
	start := reply{0, methodStart, "\x00\x09\x00\x00\x00\x00\x00\x00\x00\x05PLAIN\x00\x00\x00\x05en_US"}
	replies := []reply{start, {1, methodTune, "\x00\x00\x00\x02\x00\x00\x00\x00"}, {2, methodOpenOk, "\x00"}}
	switch behavior {
	case "closes":
		return
	case "hangs":
		replies = nil
	case "greets":
		replies = []reply{start}
	case "denies":
		replies = []reply{start, {1, methodClosing, "\x01\x93\x00\x00\x00\x00\x00"}}
	case "slow":
		time.Sleep(2 * greetingTimeout)
	}

	for _, r := range replies {
		for range r.after {
			_, _ = conn.Read(make([]byte, 4096))
		}
		_, _ = conn.Write(wire.AppendMethod(nil, 0, classConnection, r.method, []byte(r.args)))
	}
	_, _ = io.Copy(io.Discard, conn)
}

func TestDialAny_PassesOverNodes(t *testing.T) {
	const slow = 2 * greetingTimeout
	for _, tc := range []struct {
		hosts, last string
		kind        source.ErrorKind // empty if it connects
		takes       time.Duration
	}{
		{"serves,hangs", "serves", "", 0},
		{"refuses,closes,serves", "serves", "", 0},
		{"hangs,serves", "serves", "", greetingTimeout},
		{"drops,hangs,serves", "serves", "", 2 * greetingTimeout},
		{"greets,serves", "serves", "", DefaultTimeout},
		{"slow", "slow", "", slow},
		{"refuses,slow,refuses", "slow", "", greetingTimeout + slow},
		{"hangs,slow", "slow", "", 2*greetingTimeout + DefaultTimeout + slow},
		{"denies,serves", "denies", KindLogin, 0},
		{"hangs", "hangs", KindLost, DefaultTimeout},
		{"hangs,refuses", "hangs", KindLost, greetingTimeout + DefaultTimeout},
	} {
		t.Run(tc.hosts, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				d, err := New(Config{URL: "amqp://" + tc.hosts + "/"})
				if err != nil {
					t.Fatal(err)
				}
				d.Reach = reachMock

				began := time.Now()
				var kind source.ErrorKind
				if _, socket, failed := d.DialAny(t.Context(), nil); failed != nil {
					kind = failed.Kind
				} else {
					_ = socket.Close()
				}

				if took := time.Since(began); d.host() != tc.last || kind != tc.kind || took != tc.takes {
					t.Errorf("got %s with error kind %q after %s, want %s with %q after %s", d.host(), kind, took, tc.last, tc.kind, tc.takes)
				}
				time.Sleep(time.Minute) // for the mocks to end
			})
		})
	}
}
