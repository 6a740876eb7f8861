package broker

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/history"
)

const drainedJobs = 20

// publishRedelivered publishes the same jobs at each call, and reads them once.
func (c *client) publishRedelivered(t *testing.T) {
	t.Helper()
	c.publish(t, "", "q", 0, drainedJobs)
	c.ready(t, "q", drainedJobs)
	for range drainedJobs {
		_, ok, err := c.Get("q", false)
		if !ok {
			t.Fatalf("a job is missing: %v", err)
		}
	}
	must(t, c.Nack(0, true, true))
	c.ready(t, "q", drainedJobs)
}

// expectDrain drains the jobs, stops in order, and checks how many messages the history has then.
func (c *client) expectDrain(t *testing.T, dir string, want uint64) {
	t.Helper()
	got := c.readRedacted(t, source.Drain, dir, "", drainedJobs).Last()
	c.ready(t, "q", 0)
	if got != want {
		t.Fatalf("the history has %d messages, want %d", got, want)
	}
}

func TestNodeCompatDrainStoresEveryDeliveryAfterAnOrderlyEnd(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"classic", "quorum"} {
		t.Run(kind, func(t *testing.T) {
			c := newClient(t)
			c.declare(t, "q", amqp.Table{"x-queue-type": kind})
			dir := filepath.Join(t.TempDir(), "history")
			for round := range uint64(3) {
				c.publishRedelivered(t)
				c.expectDrain(t, dir, (round+1)*drainedJobs)
			}
		})
	}
}

func TestNodeDrainTakesAPeekedMessageForOneRemoval(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "q", nil)
	dir := filepath.Join(t.TempDir(), "history")
	for round := range uint64(2) {
		c.publish(t, "", "q", 0, drainedJobs)
		peeked := openHistory(t, dir, history.Config{Source: &history.Source{Origin: history.Origin{Nodes: []string{c.node.Addr()}, Queue: "q"}, Mode: source.Peek}})
		c.readRedactedInto(t, peeked, source.Peek, "", drainedJobs)
		c.ready(t, "q", drainedJobs)
		c.expectDrain(t, dir, (round+1)*drainedJobs)
	}
}

func TestNodeDrainStoresEveryDeliveryAfterAKillThatLostNoAck(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "q", nil)
	c.publish(t, "", "q", 0, drainedJobs)
	dir := filepath.Join(t.TempDir(), "history")
	killed := startChild(t, childURL+"="+c.url(), childQueue+"=q", childHistory+"="+dir)
	killed.stored(t, drainedJobs)
	until(t, "the history says that all jobs are removed", func() bool {
		state, _ := os.ReadFile(filepath.Join(dir, "state-unremoved")) // #nosec G304 -- the test's own, and it may be missing
		return slices.Equal(state, []byte{drainedJobs})
	})
	killed.kill(t)

	c.publishRedelivered(t)
	c.expectDrain(t, dir, 2*drainedJobs)
}

// Release c38b438 has read the jobs into these histories. The acks of the killed drain may have been lost.
func TestNodeDrainContinuesAnOlderHistory(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]uint64{"stopped": 2 * drainedJobs, "killed": drainedJobs, "peeked": drainedJobs} {
		t.Run(name, func(t *testing.T) {
			c := newClient(t)
			c.declare(t, "q", nil)
			dir := historyFromTestdata(t, "testdata/jobs-c38b438/"+name)
			c.publishRedelivered(t)
			c.expectDrain(t, dir, want)
			c.publishRedelivered(t)
			c.expectDrain(t, dir, want+drainedJobs)
		})
	}
}

// An older drain that has only removed what a peek had stored has changed nothing but a mark in the manifest.
func TestNodeDrainAfterAnOlderOneThatStoredNothing(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "q", nil)
	dir := historyFromTestdata(t, "testdata/jobs-c38b438/peeked")
	path := filepath.Join(dir, "manifest.json")
	manifest, err := os.ReadFile(filepath.Clean(path))
	must(t, err)
	must(t, os.WriteFile(path, bytes.Replace(manifest, []byte(`"drained": false`), []byte(`"drained": true`), 1), 0o600)) // #nosec G703 -- the test's own

	c.publishRedelivered(t)
	c.expectDrain(t, dir, 2*drainedJobs)
}

func TestRecentExpectsOnlyWhatMayHaveLostItsAck(t *testing.T) {
	start := time.Unix(0, 0)
	expectAgain := func(t *testing.T, r *recent, want ...uint64) {
		t.Helper()
		r.disconnected(3)
		r.subscribed(start)
		var got []uint64
		for print := range uint64(5) {
			if r.claim(print, print, true, start) {
				got = append(got, print)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%v are taken for duplicates, want %v", got, want)
		}
	}

	// The ack of 1 is old, that of 2 is confirmed, that of 3 is sent, and 4 has none.
	drained := func() *recent {
		r := newRecent(10)
		for n := uint64(1); n <= 4; n++ {
			r.stored(n, n, n)
		}
		r.confirmed(1, start)
		r.confirmed(2, start.Add(ackWriteDelay))
		return r
	}

	t.Run("a kill", func(t *testing.T) {
		if seqs, last := drained().unremoved(); fmt.Sprint(seqs, last) != "[3 4] 4" {
			t.Errorf("got %v up to %d, want 3 and 4", seqs, last)
		}
	})
	t.Run("a break, and only once", func(t *testing.T) {
		r := drained()
		expectAgain(t, r, 2, 3, 4)
		r.confirmed(3, start)
		expectAgain(t, r, 4)
	})
	t.Run("a break, and then an orderly end", func(t *testing.T) {
		r := drained()
		r.disconnected(3)
		r.endedInOrder()
		expectAgain(t, r)
	})
	t.Run("a break, and nothing comes", func(t *testing.T) {
		r := drained()
		r.disconnected(3)
		r.subscribed(start)
		r.expire(start.Add(soon))
		expectAgain(t, r, 4)
	})
}

func TestDrainWithADamagedStateTakesNothingForADuplicate(t *testing.T) {
	h := openHistory(t, filepath.Join(t.TempDir(), "history"), history.Config{})
	for _, state := range []string{"", "\xff"} {
		must(t, h.SaveState("unremoved", []byte(state)))
		if h.Unremoved()(1) {
			t.Errorf("with the state %q, the queue may have message 1", state)
		}
	}
}
