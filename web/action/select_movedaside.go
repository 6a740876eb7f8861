package action

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/action/internal/journal"
)

// movedAside has the messages that an operator has moved into a queue, with the action that did it. A scheduled
// redrive of all dead letters must not undo that decision.
type movedAside map[failureIdentity]*Record

// failureIdentity survives a move, which changes a message's route and may change its headers. A second failure of
// the message has another.
type failureIdentity struct {
	body             [sha256.Size]byte
	messageID, queue string
	failed           int64
}

func failureIdentityOf(m archive.Message) failureIdentity {
	id, _ := m.Header().Property("message_id")
	identity := failureIdentity{body: sha256.Sum256(m.Body()), messageID: string(id.Raw)}
	if f := query.FailureOf(m, nil); f != nil {
		identity.queue = f.Queue
		identity.failed = f.Time.Unix()
	}
	return identity
}

// readMovedAside leaves out a message whose first move was out of this queue: it has been brought back.
func readMovedAside(j journal.Journal, moves []Record, here *Record) movedAside {
	moves = slices.DeleteFunc(slices.Clone(moves), func(r Record) bool {
		return !r.sameVHost(here) || (r.To != here.Queue && r.Queue != here.Queue)
	})
	if !slices.ContainsFunc(moves, func(r Record) bool { return r.To == here.Queue }) {
		return nil
	}

	moved := movedAside{}
	for _, r := range slices.Backward(moves) {
		j.EachMaybeDone(r.ID, func(m archive.Message) {
			if r.To == here.Queue {
				moved[failureIdentityOf(m)] = &r
			} else {
				delete(moved, failureIdentityOf(m))
			}
		})
	}
	return moved
}

// skip returns why a message stays, or "".
func (moved movedAside) skip(m archive.Message, ledger *copyLedger) string {
	if len(moved) == 0 {
		return ""
	}

	by := moved[failureIdentityOf(m)]
	if by == nil {
		return ""
	}
	return fmt.Sprintf("it was moved here from queue %q by action %s; %s sends it", by.Queue, by.ID, ledger.redriveAlone(by.To))
}
