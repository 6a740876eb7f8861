package broker

import (
	"context"
	"crypto/sha256"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/headerglass/headerglass/web/broker/internal/management"
)

// Without the management API, the readers that use basic.get know of each other only through the state directory.

// stateDir returns "" without Config.StateDir.
func (c *Consumer) stateDir(elements ...string) string {
	if c.cfg.StateDir == "" {
		return ""
	}
	return filepath.Join(c.cfg.StateDir, filepath.Join(elements...))
}

// stateName is the same for every process that names the queue and its broker alike.
func (c *Consumer) stateName() string {
	queue := fmt.Appendf(nil, "%q %q %q", slices.Sorted(slices.Values(c.dialer.Nodes())), c.dialer.VHost(), c.cfg.Queue)
	return fmt.Sprintf("%.16x", sha256.Sum256(queue))
}

func (c *Consumer) holdersDir() string { return c.stateDir("holders", c.stateName()) }

// announceHold comes before the basic.get that take the session to so many messages, and again if they found fewer.
func (s *session) announceHold(messages int) {
	dir := s.c.holdersDir()
	if dir == "" || messages == 0 {
		s.local.Release()
		return
	}
	if err := s.local.Hold(dir, messages); err != nil { // as for a reader on another machine
		s.c.cfg.Logger.Debug("other readers cannot see this one", "queue", s.queue, "error", err)
	}
}

// countLocally stands in for the counts of the management API. Unacked is nil unless another reader holds messages,
// since other clients may.
func (s *session) countLocally(ctx context.Context, held uint64) (counts management.Counts) {
	others, used := s.local.Others(s.c.holdersDir())
	if !used {
		return counts
	}

	observes := s.plan == nil && s.c.holder == nil && !s.c.countsOnly()
	switch {
	case observes: // it counts again by itself
	case s.attempt.waiting == unknownDepth: // no count would show that they have returned
		others = max(others, s.mostHeldLocally)
		s.mostHeldLocally = others
	default: // they may have returned since the last count
		now, _ := s.countWithin(ctx) // the caller's next step meets the same failure
		counts.Ready = now.ready
	}

	if others > 0 {
		counts.Unacked = new(held + others)
		s.c.metLocalHolder.Store(true)
	}
	return counts
}

// localHoldersLeft reports, once, that the readers which a pass has met hold nothing any more.
func (s *session) localHoldersLeft() bool {
	if !s.c.metLocalHolder.Load() {
		return false
	}
	others, _ := s.local.Others(s.c.holdersDir())
	return others == 0 && s.c.metLocalHolder.Swap(false)
}
