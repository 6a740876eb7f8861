package action

import (
	"fmt"
	"slices"
	"time"

	"github.com/headerglass/headerglass/web/action/internal/journal"
)

// copyLedger keeps a dead letter that the broker has routed to several queues from being sent from each of them.
//
// Equal dead letters within one queue are separate failures. So a queue skips as many of them as the other queues
// have sent, in this plan or according to the journal, and sends the rest.
type copyLedger struct {
	journal journal.Journal
	unread  []Record // redrives, the oldest first
	moves   []Record
	sent    map[journal.Fingerprint][]*Record
}

// clockSlack is how far the clock that has dated a failure may be ahead of ours.
const clockSlack = 24 * time.Hour

// predates reports whether an action was too early to have seen a failure of that time.
func (r *Record) predates(failed time.Time) bool {
	return r.Started.Add(clockSlack).Before(failed) && failed.Before(time.Now())
}

func newCopyLedger(j journal.Journal) *copyLedger {
	records, _ := listRecords(j) // what cannot be read may be sent twice, which is better than never
	moves := slices.DeleteFunc(slices.Clone(records), func(r Record) bool { return r.Verb != Move })
	records = slices.DeleteFunc(records, func(r Record) bool { return r.Verb != Redrive })
	return &copyLedger{journal: j, unread: records, moves: moves, sent: map[journal.Fingerprint][]*Record{}}
}

// readBackTo reads only the actions that can have seen a failure of that time, since a journal grows without end.
func (l *copyLedger) readBackTo(failed time.Time) {
	for len(l.unread) > 0 {
		newest := &l.unread[len(l.unread)-1]
		if newest.predates(failed) {
			return
		}

		l.unread = l.unread[:len(l.unread)-1]
		for _, sum := range l.journal.DonePrints(newest.ID) {
			l.sent[sum] = append(l.sent[sum], newest)
		}
	}
}

// copyCheck is the ledger as one reading of one queue sees it. A nil copyCheck skips nothing.
type copyCheck struct {
	ledger *copyLedger
	here   *Record
	passed map[journal.Fingerprint]int // entries of ledger.sent that this reading has dealt with
	own    []journal.Fingerprint
}

func (l *copyLedger) check(here *Record) *copyCheck {
	if l == nil {
		return nil
	}
	return &copyCheck{ledger: l, here: here, passed: map[journal.Fingerprint]int{}}
}

// skip returns why a dead letter stays, or "" if this queue is to send it.
func (c *copyCheck) skip(sum journal.Fingerprint, failed time.Time) string {
	c.ledger.readBackTo(failed)
	for _, from := range c.ledger.sent[sum][c.passed[sum]:] {
		c.passed[sum]++
		if from.sameBroker(c.here) && from.VHost == c.here.VHost && from.Queue != c.here.Queue {
			return copyReason(from, c.here)
		}
	}

	c.own = append(c.own, sum)
	return ""
}

func copyReason(from, here *Record) string {
	tense := "was"
	if from.ID == "" {
		tense = "is"
	}
	return fmt.Sprintf("it is a copy of a dead letter that %s sent from queue %q; a redrive of queue %q alone sends it too",
		tense, from.Queue, here.Queue)
}

// commit tells the queues that are read later what this one has planned.
func (c *copyCheck) commit() {
	if c == nil {
		return
	}
	for _, sum := range c.own {
		c.ledger.sent[sum] = append(c.ledger.sent[sum], c.here)
	}
}
