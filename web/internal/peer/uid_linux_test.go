package peer

import (
	"errors"
	"io"
	"io/fs"
	"net"
	"net/netip"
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
	for name, s := range systems() {
		if uid, err := uidBy(s.netlink, s.proc, server); s.tells && (uid != os.Geteuid() || err != nil) {
			t.Errorf("%s: got %d, %v", name, uid, err)
		}
	}
}

type system struct {
	netlink, proc lookup
	tells         bool // the account
}

func systems() map[string]system {
	failing := func(err error) lookup {
		return func(_, _ netip.AddrPort) (socket, error) { return socket{}, err }
	}
	noSockDiag := failing(syscall.EPROTONOSUPPORT)

	return map[string]system{
		"Linux":                    {askNetlink, searchProc, true},
		"no sock_diag":             {noSockDiag, searchProc, true},
		"/proc is hidden":          {askNetlink, failing(syscall.ENOENT), true},
		"WSL 1, with empty tables": {noSockDiag, failing(errNotFound), false},
		"neither is allowed":       {failing(syscall.EAFNOSUPPORT), failing(syscall.EACCES), false},
		"neither is implemented":   {noSockDiag, failing(syscall.ENOSYS), false},
	}
}

func TestUIDIsUnknownOnlyWhereTheSystemDoesNotTell(t *testing.T) {
	client, server := connect(t, "127.0.0.1", net.Dialer{})
	if _, err := io.WriteString(client, "a request that is not read yet"); err != nil {
		t.Fatal(err)
	}

	for name, s := range systems() {
		uid, err := uidBy(s.netlink, s.proc, server)
		if s.tells && (uid != os.Geteuid() || err != nil) {
			t.Errorf("%s: got %d, %v, want %d", name, uid, err, os.Geteuid())
		}
		if !s.tells && !errors.Is(err, ErrUnknown) {
			t.Errorf("%s: got %d, %v, want an unknown peer", name, uid, err)
		}
	}
}

func TestUIDOfAPeerThatHasLeft(t *testing.T) {
	for how, linger := range map[string]int{"closed": -1, "reset": 0} {
		client, server := connect(t, "127.0.0.1", net.Dialer{})
		if err := errors.Join(client.SetLinger(linger), client.Close()); err != nil {
			t.Fatal(err)
		}
		_, _ = io.ReadAll(server) // until the end has arrived

		for name, s := range systems() {
			if uid, err := uidBy(s.netlink, s.proc, server); err == nil || errors.Is(err, ErrUnknown) {
				t.Errorf("%s, %s: got %d, %v, which would be served", name, how, uid, err)
			}
		}

		_, _ = uidBy(askNetlink, func(_, _ netip.AddrPort) (socket, error) {
			t.Errorf("%s: /proc is searched, although netlink has answered", how)
			return socket{}, errNotFound
		}, server)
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
