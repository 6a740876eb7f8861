package peer

import (
	"encoding/binary"
	"math"
	"net/netip"

	"golang.org/x/sys/unix"
)

// The layouts of sock_diag(7). Ports and addresses are big-endian, and all else is in the machine's order.
type (
	socketID struct {
		LocalPort, RemotePort [2]byte
		Local, Remote         [16]byte
		Device                uint32
		Cookie                uint64
	}

	diagRequest struct {
		Header           unix.NlMsghdr
		Family, Protocol uint8
		_                [2]byte
		States           uint32
		ID               socketID
	}

	diagResponse struct {
		Header        unix.NlMsghdr
		Family, State uint8
		_             [2]byte
		ID            socketID
		_             [3]uint32
		UID, Inode    uint32
	}
)

// loopbackDevice is the index of lo in every network namespace. A lookup with it finds a socket that is bound to lo, and
// one that is bound to no device.
const loopbackDevice = 1

// askNetlink looks up the one socket with these ends.
func askNetlink(local, remote netip.AddrPort) (socket, error) {
	fd, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, unix.NETLINK_SOCK_DIAG)
	if err != nil {
		return socket{}, err
	}
	defer func() { _ = unix.Close(fd) }()

	request, err := binary.Append(nil, binary.NativeEndian, newRequest(local, remote))
	if err == nil {
		_, err = unix.Write(fd, request)
	}
	if err != nil {
		return socket{}, err
	}

	buf := make([]byte, 1024)
	n, _, err := unix.Recvfrom(fd, buf, unix.MSG_DONTWAIT) // the kernel has answered within the write
	if err != nil {
		return socket{}, err
	}

	// Without such a socket, the kernel answers with an error, or with one that listens on that port.
	var response diagResponse
	_, err = binary.Decode(buf[:n], binary.NativeEndian, &response)
	if err != nil || response.Header.Type != unix.SOCK_DIAG_BY_FAMILY || response.State == unix.BPF_TCP_LISTEN {
		return socket{}, errNotFound
	}
	return socket{uid: uint64(response.UID), inode: uint64(response.Inode)}, nil
}

func newRequest(local, remote netip.AddrPort) diagRequest {
	r := diagRequest{Family: unix.AF_INET6, Protocol: unix.IPPROTO_TCP, States: math.MaxUint32}
	r.Header = unix.NlMsghdr{Len: uint32(binary.Size(r)), Type: unix.SOCK_DIAG_BY_FAMILY, Flags: unix.NLM_F_REQUEST} // #nosec G115 -- 72
	if local.Addr().Is4() {
		r.Family = unix.AF_INET
	}

	binary.BigEndian.PutUint16(r.ID.LocalPort[:], local.Port())
	binary.BigEndian.PutUint16(r.ID.RemotePort[:], remote.Port())
	copy(r.ID.Local[:], local.Addr().AsSlice())
	copy(r.ID.Remote[:], remote.Addr().AsSlice())
	r.ID.Device = loopbackDevice
	r.ID.Cookie = math.MaxUint64 // any
	return r
}
