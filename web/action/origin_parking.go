package action

import (
	"crypto/sha256"
	"slices"
	"strings"
	"unicode"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/web/action/internal/journal"
)

// parking is the queue in which a failed message was put, and the exchange and key that it came with. Two services
// that forward a message unchanged differ in nothing else.
type parking struct {
	queue, exchange, key string
	// rerouted says that an action has published the message, so that exchange tells nothing.
	rerouted bool
}

func parkingIn(queue string, m archive.Message) parking {
	at := parking{queue: queue, exchange: string(m.Exchange()), key: string(m.RoutingKey())}
	byBCC := at.exchange == "" && at.key != queue
	at.rerouted = byBCC || strings.HasPrefix(at.exchange, ownExchangePrefix)
	return at
}

func (d death) parking() parking { return parking{queue: d.queue, exchange: d.exchange, key: d.key} }

// sameWay reports whether one service may have parked in both ways.
func (at parking) sameWay(other parking) bool {
	sameExchange := at.exchange == other.exchange || at.rerouted || other.rerouted
	return at.queue == other.queue && sameExchange && slices.Equal(keyWords(at.key), keyWords(other.key))
}

// differsInEndOfKey is true for orders.invalid and orders.timeout: one service may end its key with the kind of error.
func (at parking) differsInEndOfKey(other parking) bool {
	at.key, _, _ = strings.Cut(at.key, ".")
	other.key, _, _ = strings.Cut(other.key, ".")
	return at.sameWay(other)
}

// keyWords leaves out what one service changes from failure to failure: a count, as in retry.2, and a prefix that it
// adds each time, as in error.error.order.
func keyWords(key string) []string {
	isCount := func(word string) bool { return len(word) == 1 && unicode.IsDigit(rune(word[0])) }
	return slices.Compact(slices.DeleteFunc(strings.Split(key, "."), isCount))
}

// relocations has the first parking of the messages that an operator has sent on to another queue, such as a quarantine.
type relocations map[relocated][]parking

// relocated identifies one failure of a message in the queue that it was sent to.
type relocated struct {
	queue, id, cause string
	body             [sha256.Size]byte
	redrives         int64
}

func relocatedTo(queue string, m archive.Message) relocated {
	f := describeFailure(m, nil)
	return relocated{queue: queue, id: f.messageID, cause: f.cause, body: f.body, redrives: redrivesIn(headersOf(m))}
}

// readRelocations takes the records with the oldest first. It skips those whose target no action reads.
func readRelocations(j journal.Journal, records []Record, reading string) relocations {
	read := map[string]bool{reading: true}
	for _, r := range records {
		read[r.Queue] = true
	}

	all := relocations{}
	for _, r := range records {
		if r.To == "" || !read[r.To] {
			continue
		}

		j.EachMaybeDone(r.ID, func(m archive.Message) {
			arrival := relocatedTo(r.To, m)
			if r.Verb == Redrive {
				arrival.redrives++
			}
			if first := all.parkingOf(m, r.Queue); len(all[arrival]) < maxParkings && !slices.Contains(all[arrival], first) {
				all[arrival] = append(all[arrival], first)
			}
		})
	}
	return all
}

// parkingOf returns where a message that is in a queue was put when it failed.
func (all relocations) parkingOf(m archive.Message, queue string) parking {
	here := parkingIn(queue, m)
	if len(all) == 0 {
		return here
	}

	firsts := all[relocatedTo(queue, m)]
	if len(firsts) > 1 { // equal messages were parked in several ways, and a move keeps the key
		firsts = slices.DeleteFunc(slices.Clone(firsts), func(first parking) bool { return first.key != here.key })
	}
	if len(firsts) == 1 {
		return firsts[0]
	}
	return here
}
