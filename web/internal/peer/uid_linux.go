package peer

import (
	"errors"
	"io/fs"
	"net"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"
)

var (
	errGone     = errors.New("the peer has closed its socket")
	errNotFound = errors.New("no such socket")
)

// socket is what the kernel says of one end of a connection.
type socket struct {
	uid uint64
	// inode is 0 once no process has the socket. Its uid may then be 0 too, whoever had it.
	inode uint64
}

// UID returns the account that has opened the other end of conn. After any error but ErrUnknown, the peer must be
// refused: it could have caused that error to pass unseen.
func UID(conn *net.TCPConn) (int, error) { return uidBy(askNetlink, searchProc, conn) }

// lookup finds the socket with these ends.
type lookup func(local, remote netip.AddrPort) (socket, error)

func uidBy(netlink, proc lookup, conn *net.TCPConn) (int, error) {
	theirs, ours := endpoint(conn.RemoteAddr()), endpoint(conn.LocalAddr())

	// Netlink takes microseconds, and /proc milliseconds or more. But a sandbox may forbid netlink, WSL 1 lacks it, and
	// its lookup misses a socket that is bound to another device than loopback.
	found, err := netlink(theirs, ours)
	if errors.Is(err, errNotFound) && !isConnected(conn) {
		return 0, errGone // after a flood there are hundreds, and each search of /proc takes megabytes
	}
	if err != nil {
		found, err = proc(theirs, ours)
	}

	switch {
	case isUnlisted(err) && isConnected(conn):
		return 0, ErrUnknown
	case isUnlisted(err):
		return 0, errGone
	case err != nil:
		return 0, err
	case found.inode == 0:
		return 0, errGone
	case mayBeUnmapped(found.uid, os.ReadFile):
		return 0, ErrUnknown
	}
	return int(found.uid), nil // #nosec G115 -- a uid has 32 bits
}

// isUnlisted reports whether the system has no such socket in its table, or shows no table.
func isUnlisted(err error) bool {
	reasons := []error{errNotFound, fs.ErrNotExist, fs.ErrPermission, errors.ErrUnsupported}
	return slices.ContainsFunc(reasons, func(reason error) bool { return errors.Is(err, reason) })
}

func endpoint(addr net.Addr) netip.AddrPort {
	tcp, _ := addr.(*net.TCPAddr)
	return plain(tcp.IP, uint64(tcp.Port)) // #nosec G115 -- a port
}

// plain writes an IPv4 address in the same way for sockets of both families.
func plain(ip net.IP, port uint64) netip.AddrPort {
	addr, _ := netip.AddrFromSlice(ip)
	return netip.AddrPortFrom(addr.Unmap(), uint16(port)) // #nosec G115 -- a port
}

func searchProc(local, remote netip.AddrPort) (socket, error) {
	proc, err := procfs.NewFS("/proc/self")
	if err != nil {
		return socket{}, err
	}

	//lint:ignore SA1019 this is for where netlink, which it advises, has failed
	sockets, err := proc.NetTCP()
	if err != nil {
		return socket{}, err
	}
	//lint:ignore SA1019 the same
	sockets6, err := proc.NetTCP6()
	if err != nil && !errors.Is(err, fs.ErrNotExist) { // IPv6 may be disabled
		return socket{}, err
	}

	for _, s := range slices.Concat(sockets, sockets6) {
		if plain(s.LocalAddr, s.LocalPort) == local && plain(s.RemAddr, s.RemPort) == remote {
			return socket{uid: s.UID, inode: s.Inode}, nil
		}
	}
	return socket{}, errNotFound
}

// isConnected tells a peer that the system does not list from one that has left to avoid being found. It polls, because
// WSL 1 has no TCP_INFO.
func isConnected(conn *net.TCPConn) (connected bool) {
	raw, err := conn.SyscallConn()
	if err != nil {
		return false
	}

	_ = raw.Control(func(fd uintptr) { // it fails only for a closed connection
		hangUp := []unix.PollFd{{Fd: int32(fd), Events: unix.POLLRDHUP}} // #nosec G115 -- a descriptor
		events, err := unix.Poll(hangUp, 0)
		for errors.Is(err, unix.EINTR) {
			events, err = unix.Poll(hangUp, 0)
		}
		connected = err == nil && events == 0
	})
	return connected
}

// mayBeUnmapped reports whether uid stands for the accounts that this user namespace has no number for. Outside such a
// namespace, the same number is the real account nobody.
func mayBeUnmapped(uid uint64, readFile func(string) ([]byte, error)) bool {
	overflow := "65534"
	if configured, err := readFile("/proc/sys/kernel/overflowuid"); err == nil {
		overflow = strings.TrimSpace(string(configured))
	}
	if strconv.FormatUint(uid, 10) != overflow {
		return false
	}

	mapping, err := readFile("/proc/self/uid_map")
	return err == nil && !slices.Equal(strings.Fields(string(mapping)), []string{"0", "0", "4294967295"})
}
