//go:build !linux

package peer

import "net"

// UID always returns ErrUnknown.
func UID(*net.TCPConn) (int, error) { return 0, ErrUnknown }
