package ackproof

import (
	"testing"
	"time"
)

// Five messages are sent at second 0. Each case tells the truth at a second, and the proof sees it late.
func TestNeverBeforeTheAcknowledgement(t *testing.T) {
	const never = -1
	type truth struct{ acked, unacked, ready, redelivered int64 }
	ours := func(second int64) int64 { return 5 * min(max(second+1, 0), 1) }

	for name, tc := range map[string]struct {
		at      func(second int64) truth
		ackedAt int64
	}{
		"idle":           {func(s int64) truth { return truth{acked: ours(s)} }, 0},
		"rejected":       {func(int64) truth { return truth{} }, never},
		"acks of older":  {func(s int64) truth { return truth{acked: ours(s + 3), unacked: ours(s)} }, never},
		"never empty":    {func(s int64) truth { return truth{acked: 1000 + 10*s, unacked: 10, ready: 290} }, 30},
		"prefetched":     {func(s int64) truth { return truth{acked: 100 + 5*min(s, 50), unacked: 250 - 5*min(s, 50)} }, 50},
		"held forever":   {func(s int64) truth { return truth{acked: 100 + s, unacked: ours(s)} }, never},
		"one unrelated":  {func(s int64) truth { return truth{acked: ours(s), unacked: 1} }, 0},
		"in their place": {func(s int64) truth { return truth{acked: ours(s), unacked: 5} }, never},
		"requeued":       {func(s int64) truth { return truth{acked: 100 + s, unacked: 1, ready: 4, redelivered: 9 * max(s, 0)} }, never},
	} {
		for lag := range int64(11) {
			seen := func(second int64) Statistics {
				then := tc.at(second - lag)
				return Statistics{Collected: true, Acked: then.acked, Unacked: then.unacked, Redelivered: then.redelivered, Report: second / 5}
			}
			p := Proof{Before: seen(-1), Sent: 5, Ready: tc.at(0).ready, SentAt: time.Unix(0, 0)}
			for second := range int64(100) {
				p.Observe(time.Unix(second, 0), seen(second), tc.at(second).ready == 0)
			}

			got := p.SettledAt()
			if got.IsZero() != (tc.ackedAt == never) || (!got.IsZero() && got.Unix() < tc.ackedAt) {
				t.Errorf("%s, %d s late: settled at %d, want %d or later", name, lag, got.Unix(), tc.ackedAt)
			}
		}
	}
}

// Other traffic brings 10 acknowledgements a second. The queue reports every 10 seconds, and the channels at once.
func TestADelayedMessageIsNotAcknowledged(t *testing.T) {
	for name, tc := range map[string]struct {
		backlog                    int64 // ahead of ours; with one the queue is never empty
		before, after, redelivered int64
		settles                    bool
	}{
		"none is delayed":            {settles: true},
		"all are delayed":            {after: 5},
		"one is delayed":             {after: 1},
		"older ones stay":            {before: 8, after: 8, settles: true},
		"some older ones leave":      {before: 20, after: 12, redelivered: 8, settles: true},
		"two older ones circle":      {before: 2, after: 2, redelivered: 40, settles: true},
		"beside older ones":          {before: 8, after: 13},
		"in the place of older ones": {before: 8, after: 8, redelivered: 5},
		"behind a backlog":           {backlog: 300, after: 5},
		"none behind a backlog":      {backlog: 300, before: 8, after: 8, settles: true},
	} {
		p := Proof{Before: Statistics{Collected: true, Delayed: tc.before}, Sent: 5, Ready: tc.backlog, SentAt: time.Unix(0, 0)}
		for second := range int64(100) {
			s := Statistics{Collected: true, DelaysRetries: true, Acked: 10 * second, Delayed: tc.before, Report: second / 10}
			if s.Report*10 > tc.backlog/7 {
				s.Delayed = tc.after
				s.Redelivered = tc.redelivered
			}
			p.Observe(time.Unix(second, 0), s, tc.backlog == 0)
		}

		if got := !p.SettledAt().IsZero(); got != tc.settles {
			t.Errorf("%s: settled is %t, want %t", name, got, tc.settles)
		}
	}
}

func TestOldAcknowledgementsProveNothing(t *testing.T) {
	p := Proof{Before: Statistics{Failed: true}, Sent: 5, SentAt: time.Unix(0, 0)}
	for second := range int64(100) {
		p.Observe(time.Unix(second, 0), Statistics{Collected: true, Acked: 1000, Report: second}, true)
	}

	if got := p.SettledAt(); !got.IsZero() {
		t.Errorf("settled at %d, want never", got.Unix())
	}
}

func TestAQueueThatReportsOnceAMinuteIsWaitedFor(t *testing.T) {
	for _, held := range []int64{0, 5} {
		p := Proof{Before: Statistics{Collected: true}, Sent: 5, SentAt: time.Unix(0, 0)}
		for second := range int64(100) {
			now, reports := time.Unix(second, 0), second/60
			p.Observe(now, Statistics{Collected: true, Acked: 10 * second, Unacked: held * reports, Report: reports}, true)

			if got, want := !p.SettledAt().IsZero(), held == 0 && reports > 0; got != want {
				t.Fatalf("%d held, second %d: settled is %t, want %t", held, second, got, want)
			}
		}
	}
}

func TestOnlyAnIdleQueueShowsWhichMessagesWereAcknowledged(t *testing.T) {
	for backlog, want := range map[int64]bool{0: true, 290: false} {
		p := Proof{Before: Statistics{Collected: true}, Sent: 5, Ready: backlog, SentAt: time.Unix(0, 0)}
		for second := range int64(100) {
			s := Statistics{Collected: true, Acked: 10 * second, Unacked: min(backlog, 10), Report: second / 5}
			p.Observe(time.Unix(second, 0), s, backlog == 0)
		}

		if p.SettledAt().IsZero() || p.Drained() != want {
			t.Errorf("behind %d: settled at %v, and Drained is %t", backlog, p.SettledAt(), p.Drained())
		}
	}
}
