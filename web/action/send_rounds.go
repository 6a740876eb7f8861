package action

import (
	"cmp"
	"context"
	"math"
	"slices"
)

// A round has at least roundSize messages, and roundShare for each target, since changing the target costs round trips.
const (
	roundSize  = 500
	roundShare = 50
)

// schedule is the messages that are still to be sent, in queue order.
type schedule []scheduledItem

type scheduledItem struct {
	*item
	to *target
}

func newSchedule(targets []*target) (s schedule) {
	for _, t := range targets {
		for _, it := range t.items {
			s = append(s, scheduledItem{it, t})
		}
	}

	slices.SortStableFunc(s, func(a, b scheduledItem) int { return cmp.Compare(a.tag, b.tag) })
	return s
}

// firstPending returns the lowest tag whose outcome is still open.
func (s *schedule) firstPending() uint64 {
	for ; len(*s) > 0; *s = (*s)[1:] {
		if first := (*s)[0]; first.state == "" {
			return first.tag
		}
	}
	return math.MaxUint64
}

func (s *schedule) drop(t *target) {
	*s = slices.DeleteFunc(*s, func(it scheduledItem) bool { return it.to == t })
}

// rounds returns how many messages each target gets in each round.
func (s schedule) rounds(targets int) (rounds []map[*target]int) {
	size := max(roundSize, roundShare*targets)
	if targets == 1 {
		size = max(size, len(s))
	}

	for items := range slices.Chunk(s, size) {
		shares := map[*target]int{}
		for _, it := range items {
			shares[it.to]++
		}
		rounds = append(rounds, shares)
	}
	return rounds
}

// sendInRounds works through the queue from its head, with the targets taking turns. Finishing one target first would
// leave the messages of all others unacked, and the broker would walk them for each acknowledgement.
func (c *courier) sendInRounds(ctx context.Context, targets []*target) (err error) {
	transfers := make([]*transfer, len(targets))
	for i, to := range targets {
		transfers[i] = newTransfer(c, to)
	}

	for _, shares := range c.schedule.rounds(len(targets)) {
		for _, t := range transfers {
			if err == nil && shares[t.target] > 0 && len(t.later) > 0 {
				err = t.sendShare(ctx, shares[t.target])
			}
		}
	}

	for _, t := range transfers {
		if len(t.later) > 0 { // an error has cut it short
			err = t.conclude(ctx, err)
		}
	}
	return err
}

// sendShare sends the next n messages, and concludes the transfer if no more will follow.
func (t *transfer) sendShare(ctx context.Context, n int) error {
	t.items = append(t.items, t.later[:n]...)
	t.later = t.later[n:]
	t.gauge.early = Depth{}

	err := t.send(ctx)
	if t.halt != "" {
		t.items = append(t.items, t.later...)
		t.later = nil
		t.c.schedule.drop(t.target)
	}

	if len(t.later) > 0 {
		return err
	}
	return t.conclude(ctx, err)
}
