// Package embedded is a small AMQP 0-9-1 server for demos and tests.
//
// Deprecated: Use package demoserver.
package embedded

import "github.com/headerglass/headerglass/web/demoserver"

// Config is [demoserver.Config].
type Config = demoserver.Config

// Faults is [demoserver.Faults].
type Faults = demoserver.Faults

// Message is [demoserver.Message].
type Message = demoserver.Message

// QueueInfo is [demoserver.QueueInfo].
type QueueInfo = demoserver.QueueInfo

// Reply is [demoserver.Reply].
type Reply = demoserver.Reply

// Server is [demoserver.Server].
type Server = demoserver.Server

// The errors of package demoserver.
var (
	ErrClosed  = demoserver.ErrClosed
	ErrNoQueue = demoserver.ErrNoQueue
)

// Listen calls [demoserver.Listen].
func Listen(addr string, cfg Config) (*Server, error) { return demoserver.Listen(addr, cfg) }
