// Package peer finds the local account at the other end of a loopback connection.
package peer

import "errors"

// ErrUnknown says that the system does not tell the account. The peer may then be outside this machine or container.
var ErrUnknown = errors.New("the peer's account cannot be learned")
