package action

import (
	"fmt"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/action/internal/journal"
)

// copyLedger keeps a dead letter that the broker has routed to several queues from being sent from each of them.
//
// Equal dead letters within one queue are separate failures. So a queue skips as many of them as were taken from the
// other queues, in this plan or according to the journal, and sends the rest. What was restored is not taken.
//
// Moves and deletes count only with Request.SkipSent. Otherwise, deleting the copies in a catch-all would keep every
// later run from sending the dead letters in their home queues.
type copyLedger struct {
	journal  journal.Journal
	skipSent bool
	unread   []Record // the actions that count, the oldest first
	moves    []Record
	restored restoredPrints
	taken    map[journal.Fingerprint][]*Record
}

// clockSlack is how far the clock that has dated a failure may be ahead of ours.
const clockSlack = 24 * time.Hour

// predates reports whether an action was too early to have seen a failure of that time.
func (r *Record) predates(failed time.Time) bool {
	return r.Started.Add(clockSlack).Before(failed) && failed.Before(time.Now())
}

func newCopyLedger(j journal.Journal, skipSent bool) *copyLedger {
	records, _ := listRecords(j) // what cannot be read may be sent twice, which is better than never
	l := &copyLedger{journal: j, skipSent: skipSent, restored: readRestoredPrints(j, records), taken: map[journal.Fingerprint][]*Record{}}

	for _, r := range records {
		if r.Verb == Move {
			l.moves = append(l.moves, r)
		}
		if r.Verb == Redrive || (skipSent && !r.droppedAtLimit()) {
			l.unread = append(l.unread, r)
		}
	}
	return l
}

// readBackTo reads only the actions that can have seen a failure of that time, since a journal grows without end.
func (l *copyLedger) readBackTo(failed time.Time) {
	for len(l.unread) > 0 {
		newest := &l.unread[len(l.unread)-1]
		if newest.predates(failed) {
			return
		}

		l.unread = l.unread[:len(l.unread)-1]
		l.read(newest)
	}
}

func (l *copyLedger) read(r *Record) {
	mayHaveRestored := len(l.restored.into(r)) > 0
	l.journal.EachTaken(r.ID, func(taken journal.Taken) {
		if taken.Restored {
			return
		}

		sum := taken.Print
		if mayHaveRestored {
			if m, err := taken.Read(); err == nil {
				sum = l.restored.firstPrint(r, m, sum)
			}
		}
		l.taken[sum] = append(l.taken[sum], r)
	})
}

// copyCheck is the ledger as one reading of one queue sees it. A nil copyCheck skips nothing.
type copyCheck struct {
	ledger *copyLedger
	here   *Record
	passed map[journal.Fingerprint]int // entries of ledger.taken that this reading has dealt with
	own    []journal.Fingerprint
	// resends says that earlier actions do not count. One plan still sends each dead letter once.
	resends bool
}

func (l *copyLedger) check(here *Record, acceptsDuplicates bool) *copyCheck {
	if l == nil {
		return nil
	}
	return &copyCheck{ledger: l, here: here, passed: map[journal.Fingerprint]int{}, resends: acceptsDuplicates && !l.skipSent}
}

// skip returns why a dead letter stays, or "" if this queue is to send it. failed is zero if it is unknown.
func (c *copyCheck) skip(m archive.Message, sum journal.Fingerprint, failed time.Time) string {
	if !c.resends {
		c.ledger.readBackTo(failed)
	}
	sum = c.ledger.restored.firstPrint(c.here, m, sum)

	for _, from := range c.ledger.taken[sum][c.passed[sum]:] {
		c.passed[sum]++
		movedHere := from.Verb == Move && from.To == c.here.Queue // then it is that message, and no copy
		if from.sameVHost(c.here) && from.Queue != c.here.Queue && !movedHere {
			return c.reason(from)
		}
	}

	c.own = append(c.own, sum)
	return ""
}

func (c *copyCheck) reason(from *Record) string {
	fate := fmt.Sprintf("was sent from queue %q", from.Queue)
	switch {
	case from.ID == "":
		fate = fmt.Sprintf("is sent from queue %q", from.Queue)
	case from.Verb == Move:
		fate = fmt.Sprintf("was moved from queue %q to queue %q", from.Queue, from.To)
	case from.Verb == Delete:
		fate = fmt.Sprintf("was deleted from queue %q", from.Queue)
	}

	how := fmt.Sprintf("%s with --accept %s", c.ledger.redriveAlone(c.here.Queue), source.RiskDuplicates)
	if from.Verb != Redrive {
		how = c.ledger.redriveAlone(c.here.Queue)
	}
	return fmt.Sprintf("a twin %s; %s sends such messages too", fate, how)
}

// redriveAlone names the action that skips only the twins of redriven messages.
func (l *copyLedger) redriveAlone(queue string) string {
	if l.skipSent {
		return fmt.Sprintf("a redrive of queue %q alone, without --skip-sent,", queue)
	}
	return fmt.Sprintf("a redrive of queue %q alone", queue)
}

// commit tells the queues that are read later what this one has planned.
func (c *copyCheck) commit() {
	if c == nil {
		return
	}
	for _, sum := range c.own {
		c.ledger.taken[sum] = append(c.ledger.taken[sum], c.here)
	}
}
