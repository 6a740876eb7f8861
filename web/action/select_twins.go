package action

import (
	"fmt"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/web/action/internal/journal"
)

// Twins checks the dead letters of one virtual host that the bindings mark as copies.
//
// The bindings say where a dead letter would go today. Its home queue may be newer than it, or a consumer may have
// emptied that queue. So a message is known to be a copy only if its twin was seen, in a queue or in the journal.
// One goroutine uses a Twins at a time.
type Twins struct {
	journal, vhost string

	seen     map[journal.Fingerprint]string // the queue that the journal has it from, or "" for a home queue
	read     map[string]bool                // ids of the actions in seen
	presumed map[string]*presumedCopies     // by queue
	backlogs map[string]Backlog             // by queue
}

type presumedCopies struct {
	counts map[journal.Fingerprint]int
	oldest time.Time // of their failures; zero if one has no time

	// A queue that is not read has surplus more messages than its homes.
	homes   []string
	surplus int
}

// NewTwins takes the journal's directory, which may be empty.
func NewTwins(journalDir, vhost string) *Twins {
	return &Twins{
		journal: journalDir, vhost: vhost,
		seen: map[journal.Fingerprint]string{}, read: map[string]bool{}, presumed: map[string]*presumedCopies{},
		backlogs: map[string]Backlog{},
	}
}

// SetBacklog exempts the copies that have reached a queue after it was counted: today's bindings have routed them to
// their home too. Each message of that queue must then have its position, from 1, as its sequence number.
func (t *Twins) SetBacklog(queue string, b Backlog) { t.backlogs[queue] = b }

// AddAtHome records a dead letter that counts where it is.
func (t *Twins) AddAtHome(m archive.Message) { t.seen[journal.FingerprintOf(m)] = "" }

// AddCopy records a dead letter of a queue that is not its home. failed is zero if it is unknown.
func (t *Twins) AddCopy(queue string, m archive.Message, failed time.Time) {
	if t.backlogs[queue].arrivedLater(m, failed) {
		return
	}

	p := t.presumed[queue]
	if p == nil || p.counts == nil {
		p = &presumedCopies{counts: map[journal.Fingerprint]int{}, oldest: failed}
		t.presumed[queue] = p
	}

	p.counts[journal.FingerprintOf(m)]++
	if failed.Before(p.oldest) {
		p.oldest = failed
	}
}

// AddUnread records a queue of copies that is not read, so that only its depth can be compared.
func (t *Twins) AddUnread(queue string, homes []string, surplus int) {
	t.presumed[queue] = &presumedCopies{homes: homes, surplus: surplus}
}

// Forget removes the copies of a queue.
func (t *Twins) Forget(queue string) { delete(t.presumed, queue) }

// Unmatched returns a sentence for each queue with presumed copies whose twins were not seen.
func (t *Twins) Unmatched() (notes []string) {
	var records []Record
	for queue, p := range t.presumed {
		if t.match(queue, p) <= 0 {
			continue
		}
		if records == nil && t.journal != "" {
			records, _ = List(t.journal) // what cannot be read proves nothing
		}

		takenFromHomes := t.readJournal(records, p)
		if n := t.match(queue, p) - takenFromHomes; n > 0 {
			notes = append(notes, fmt.Sprintf("No twin was seen, in a queue or in the journal, for %s of queue %q. "+
				"%s skipped all the same, because the bindings give %s another home queue.",
				plural.Of(n, "message"), queue, plural.Verb(n, "It is", "They are"), plural.Verb(n, "it", "them")))
		}
	}

	slices.Sort(notes)
	return notes
}

// match drops the copies whose twins are known, and returns how many remain.
func (t *Twins) match(queue string, p *presumedCopies) int {
	remaining := p.surplus
	for sum, n := range p.counts {
		if from, seen := t.seen[sum]; seen && from != queue {
			delete(p.counts, sum)
		} else {
			remaining += n
		}
	}
	return remaining
}

// readJournal reads only the actions that can have seen these failures, because a journal grows without end.
func (t *Twins) readJournal(records []Record, p *presumedCopies) (takenFromHomes int) {
	for _, r := range records {
		if r.VHost != t.vhost {
			continue
		}

		result := r.ownResult()
		if result != nil && slices.Contains(p.homes, r.Queue) {
			takenFromHomes += max(0, result.Done-r.restored()) // the depth of a home has what was restored
		}
		if len(p.counts) == 0 || t.read[r.ID] || r.predates(p.oldest) {
			continue
		}

		t.read[r.ID] = result != nil || r.Finished // a running action will log more
		onDisk(t.journal).EachTaken(r.ID, func(taken journal.Taken) {
			if _, seen := t.seen[taken.Print]; !seen {
				t.seen[taken.Print] = r.Queue
			}
		})
	}
	return takenFromHomes
}
