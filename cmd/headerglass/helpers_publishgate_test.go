package main

import (
	"net"
	"strings"
	"sync/atomic"
	"time"

	"github.com/headerglass/headerglass/fieldtable/wire"
)

// publishGate is an AMQP proxy that stops an action midway, for as long as a test needs. A low --rate alone would
// leave it to the machine's speed whether the action is still running when the test disturbs it.
//
// Once its number of messages has passed, the gate holds back further publishes and the broker's confirms.
type publishGate struct {
	// left counts body frames, so that the empty messages with which a plan probes its permissions pass freely.
	left   atomic.Int64
	opened chan struct{}
	drops  atomic.Bool
	// holds is set once a frame waits. Before that, dropAndOpen has no connection to close.
	holds atomic.Bool
}

// gateAfter routes the test's later commands through a gate that closes after so many messages.
func (a *actingOn) gateAfter(messages int) *publishGate {
	g := &publishGate{opened: make(chan struct{})}
	g.left.Store(int64(messages))
	a.proxyFrames(g.serve)
	return g
}

// open lets everything pass from now on.
func (g *publishGate) open() { close(g.opened) }

// dropAndOpen is open for a client that was killed: the connections that wait are closed, and their frames are lost.
func (g *publishGate) dropAndOpen() {
	g.drops.Store(true)
	g.open()
}

func (g *publishGate) isClosed() bool {
	select {
	case <-g.opened:
		return false
	default:
		return g.left.Load() <= 0
	}
}

func (g *publishGate) serve(client, server net.Conn) {
	basicPublish := []byte{0, 60, 0, 40}
	basicAck := []byte{0, 60, 0, 80}

	go func() {
		g.forward(client, server, basicAck, func() {})
		_ = client.Close()
	}()
	g.forward(server, client, basicPublish, func() { g.left.Add(-1) })
}

// forward copies frames until a connection ends. A frame of heldMethod waits while the gate is closed.
func (g *publishGate) forward(to, from net.Conn, heldMethod []byte, onBody func()) {
	copyFrames(to, from, func(frame []byte) bool {
		if frame[0] == wire.FrameBody {
			onBody()
		}
		return !isMethod(frame, heldMethod) || !g.isClosed() || g.wait(to)
	})
}

// wait reports whether the connection goes on. It sends heartbeats, because the real ones are behind the held frame.
func (g *publishGate) wait(to net.Conn) bool {
	g.holds.Store(true)
	for {
		select {
		case <-g.opened:
			return !g.drops.Load()
		case <-time.After(time.Second):
			if _, err := to.Write(wire.AppendHeartbeat(nil)); err != nil {
				return false
			}
		}
	}
}

// disturbAfter runs a command with --yes, and calls disturb while it waits at a gate with so many messages in target.
func (a *actingOn) disturbAfter(messages int, target, command, flags string, disturb func()) (code int, said string) {
	a.t.Helper()
	gate := a.gateAfter(messages)
	args := a.args(command, strings.Split(flags+"|--yes", "|")...)
	done := make(chan struct{})
	go func() {
		defer close(done)
		var errs string
		code, said, errs = runCLI(a.t, "", args...)
		said += errs
	}()

	func() {
		defer gate.open()
		a.untilWaiting(a.t, target, messages)
		disturb()
	}()
	<-done
	return code, said
}
