package peer

import (
	"errors"
	"io"
	"io/fs"
	"net"
	"os"
	"syscall"
	"testing"
)

// connect returns both ends of a new connection.
func connect(t testing.TB, host string, dialer net.Dialer) (client, server *net.TCPConn) {
	t.Helper()
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", net.JoinHostPort(host, "0"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()

	dialed, err := dialer.DialContext(t.Context(), "tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	accepted, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() { _ = errors.Join(dialed.Close(), accepted.Close()) })
	return dialed.(*net.TCPConn), accepted.(*net.TCPConn)
}

func loopbacks() []string {
	hosts := []string{"127.0.0.1", "127.0.0.2"}
	if addresses, _ := os.ReadFile("/proc/net/if_inet6"); len(addresses) > 0 {
		hosts = append(hosts, "::1")
	}
	return hosts
}

func TestUID(t *testing.T) {
	for _, host := range loopbacks() {
		_, server := connect(t, host, net.Dialer{})
		if uid, err := UID(server); uid != os.Geteuid() || err != nil {
			t.Errorf("%s: got %d, %v", host, uid, err)
		}

		theirs, ours := endpoint(server.RemoteAddr()), endpoint(server.LocalAddr())
		fast, fastErr := askNetlink(theirs, ours)
		slow, slowErr := searchProc(theirs, ours)
		if fast != slow || fastErr != nil || slowErr != nil {
			t.Errorf("%s: netlink says %+v, %v, and /proc %+v, %v", host, fast, fastErr, slow, slowErr)
		}
	}
}

// As curl --interface lo does.
func TestUIDOfASocketThatIsBoundToADevice(t *testing.T) {
	bind := func(_, _ string, raw syscall.RawConn) (err error) {
		return errors.Join(raw.Control(func(fd uintptr) { err = syscall.BindToDevice(int(fd), "lo") }), err) // #nosec G115 -- a descriptor
	}
	_, server := connect(t, "127.0.0.1", net.Dialer{Control: bind})
	if uid, err := UID(server); uid != os.Geteuid() || err != nil {
		t.Errorf("got %d, %v", uid, err)
	}
}

func TestUIDOfAPeerThatHasLeft(t *testing.T) {
	for name, linger := range map[string]int{"closed": -1, "reset": 0} {
		client, server := connect(t, "127.0.0.1", net.Dialer{})
		if err := errors.Join(client.SetLinger(linger), client.Close()); err != nil {
			t.Fatal(err)
		}
		_, _ = io.ReadAll(server) // until the end has arrived

		if uid, err := UID(server); err == nil || errors.Is(err, ErrUnknown) {
			t.Errorf("%s: got %d, %v, which would be served", name, uid, err)
		}
	}
}

func TestMayBeUnmapped(t *testing.T) {
	for _, c := range []struct {
		uid     uint64
		mapping string
		want    bool
	}{
		{65534, "         0          0 4294967295\n", false},
		{65534, "0 0 1\n61234 61234 1\n", true},
		{65534, "0 100000 65536\n", true},
		{1000, "0 100000 65536\n", false},
	} {
		got := mayBeUnmapped(c.uid, func(name string) ([]byte, error) {
			if name != "/proc/self/uid_map" {
				return nil, fs.ErrNotExist
			}
			return []byte(c.mapping), nil
		})
		if got != c.want {
			t.Errorf("uid %d with the map %q: got %t", c.uid, c.mapping, got)
		}
	}
}

func BenchmarkUID(b *testing.B) {
	_, server := connect(b, "127.0.0.1", net.Dialer{})
	for b.Loop() {
		if _, err := UID(server); err != nil {
			b.Fatal(err)
		}
	}
}
