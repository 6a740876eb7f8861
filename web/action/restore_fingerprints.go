package action

import (
	"bytes"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/web/action/internal/framework"
	"github.com/headerglass/headerglass/web/action/internal/journal"
)

// restoredPrints links restored messages to their copies in other queues. A restore publishes by the queue's name, so
// the message comes back with another fingerprint, while its copies keep the first one.
type restoredPrints []restoredInto

// restoredInto has the first fingerprints of what was restored into one queue, by those without the route.
type restoredInto struct {
	queue *Record
	first map[journal.Fingerprint]journal.Fingerprint
}

func printAcrossRestores(m archive.Message) journal.Fingerprint {
	if headers := headersOf(m); (framework.Message{Headers: headers}).NeedsTextHeaders() && headers.Valid() == nil {
		table, _ := m.HeaderTable()
		if restored := withOwnHeadersAsText(table); !bytes.Equal(restored, table) {
			m = new(preparer).withTable(m, restored)
		}
	}
	return journal.FingerprintWithoutRoute(m, "CC", "BCC", keyHeader)
}

// readRestoredPrints takes the records with the oldest first.
func readRestoredPrints(j journal.Journal, records []Record) (all restoredPrints) {
	for _, r := range records {
		if !slices.ContainsFunc(r.Runs, func(run Result) bool { return run.Verb == Restore }) {
			continue
		}

		first := all.into(&r)
		if first == nil {
			first = map[journal.Fingerprint]journal.Fingerprint{}
			all = append(all, restoredInto{&r, first})
		}

		j.EachTaken(r.ID, func(taken journal.Taken) {
			if !taken.Restored {
				return
			}
			if m, err := taken.Read(); err == nil {
				key := printAcrossRestores(m)
				if _, restoredBefore := first[key]; !restoredBefore {
					first[key] = taken.Print
				}
			}
		})
	}
	return all
}

// into returns nil if nothing was restored into the queue of that action.
func (all restoredPrints) into(r *Record) map[journal.Fingerprint]journal.Fingerprint {
	for _, one := range all {
		if one.queue.sameVHost(r) && one.queue.Queue == r.Queue {
			return one.first
		}
	}
	return nil
}

// firstPrint returns the fingerprint that a message of an action's queue had before any restore. sum is its present one.
func (all restoredPrints) firstPrint(r *Record, m archive.Message, sum journal.Fingerprint) journal.Fingerprint {
	restored := all.into(r)
	if len(restored) == 0 {
		return sum
	}

	if first, found := restored[printAcrossRestores(m)]; found {
		return first
	}
	return sum
}
