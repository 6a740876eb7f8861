package action

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/action/internal/framework"
	"github.com/headerglass/headerglass/web/action/internal/journal"
)

const (
	// maxEarlierMessages is the count after which no older redrive is read, because a journal grows without end.
	maxEarlierMessages = 100_000
	// maxParkings limits what is kept for a body or an id that many messages share.
	maxParkings = 32
)

type digest = [sha256.Size]byte

// earlierRedrives tells a message that has failed again from one that has only inherited its headers. It reads the
// journal as far back as a question needs. A nil *earlierRedrives knows nothing.
type earlierRedrives struct {
	journal     journal.Journal
	records     func() []Record // of this virtual host, the oldest first
	relocations func() relocations
	queues      map[string]*redrivenFromQueue
}

// redrivenFromQueue is what the redrives from one queue have taken.
type redrivenFromQueue struct {
	all     *earlierRedrives
	targets []string
	unread  []Record // the oldest first
	read    int      // messages

	failures    map[digest][]earlierFailure // by marks
	bodies      map[digest]bool
	ids, causes map[string]bool

	contents map[digest]bool     // by contentMarks
	topics   map[digest][]string // Watermill's, by marks
}

// earlierFailure is how a message was parked before it was redriven.
type earlierFailure struct {
	parking
	// namedTarget says that it already had a header with the name of its target, which others can then inherit.
	namedTarget bool
	// byBroker says that it was dead-lettered, which does not show how its consumer parks a message.
	byBroker bool
}

// newEarlierRedrives reads here only at the first question, when the broker has told its name.
func newEarlierRedrives(j journal.Journal, here *Record) *earlierRedrives {
	e := &earlierRedrives{journal: j, queues: map[string]*redrivenFromQueue{}}
	e.records = sync.OnceValue(func() []Record {
		records, _ := listRecords(j) // what cannot be read proves nothing
		return slices.DeleteFunc(records, func(r Record) bool { return !r.sameVHost(here) })
	})
	e.relocations = sync.OnceValue(func() relocations { return readRelocations(j, e.records(), here.Queue) })
	return e
}

func (e *earlierRedrives) parkingOf(m archive.Message, queue string) parking {
	if e == nil {
		return parkingIn(queue, m)
	}
	return e.relocations().parkingOf(m, queue)
}

func (e *earlierRedrives) from(queue string) *redrivenFromQueue {
	if e == nil {
		return &redrivenFromQueue{}
	}
	if q := e.queues[queue]; q != nil {
		return q
	}

	q := &redrivenFromQueue{
		all:      e,
		failures: map[digest][]earlierFailure{}, bodies: map[digest]bool{}, ids: map[string]bool{}, causes: map[string]bool{},
		contents: map[digest]bool{}, topics: map[digest][]string{},
	}
	for _, r := range e.records() {
		if r.Verb == Redrive && r.Queue == queue {
			q.unread = append(q.unread, r)
			q.targets = appendNew(q.targets, r.Targets...)
		}
	}

	e.queues[queue] = q
	return q
}

// find returns the failures of the messages that have one of the marks. It stops at one that was parked the same way.
func (q *redrivenFromQueue) find(marks []digest, at parking, d *fieldtable.Dialect) (found []earlierFailure) {
	q.readUntil(d, func() bool {
		found = nil
		for _, mark := range marks {
			found = append(found, q.failures[mark]...)
		}
		return parkedSameWay(found, at)
	})
	return found
}

// hasContent reports whether a message had one of these content marks.
func (q *redrivenFromQueue) hasContent(marks []digest, d *fieldtable.Dialect) bool {
	return q.readUntil(d, func() bool {
		return slices.ContainsFunc(marks, func(mark digest) bool { return q.contents[mark] })
	})
}

// findTopics returns the topics on which the messages with one of the marks were poisoned. It stops at the wanted one.
func (q *redrivenFromQueue) findTopics(marks []digest, wanted string, d *fieldtable.Dialect) (topics []string) {
	q.readUntil(d, func() bool {
		for _, mark := range marks {
			topics = appendNew(topics, q.topics[mark]...)
		}
		return slices.Contains(topics, wanted)
	})
	return topics
}

// readUntil reads ever older redrives until found is true, and reports whether it has become so.
func (q *redrivenFromQueue) readUntil(d *fieldtable.Dialect, found func() bool) bool {
	for !found() {
		if len(q.unread) == 0 || q.read >= maxEarlierMessages {
			return false
		}
		q.readNewest(d)
	}
	return true
}

func parkedSameWay(earlier []earlierFailure, at parking) bool {
	return slices.ContainsFunc(earlier, func(f earlierFailure) bool { return f.sameWay(at) })
}

// isUnlike reports whether no message had this id, and at least two of the body, the id and the cause are new. It is
// asked after find has found nothing.
func (q *redrivenFromQueue) isUnlike(now failureDescription) bool {
	newBody := !q.bodies[now.body]
	newCause := !q.causes[now.cause]

	switch {
	case q.read == 0, len(q.unread) > 0:
		return false
	case now.messageID == "":
		return newBody && newCause
	}
	return !q.ids[now.messageID] && (newBody || newCause)
}

func (q *redrivenFromQueue) readNewest(d *fieldtable.Dialect) {
	newest := q.unread[len(q.unread)-1]
	q.unread = q.unread[:len(q.unread)-1]

	q.all.journal.EachTaken(newest.ID, func(taken journal.Taken) {
		if original, err := taken.Read(); err == nil {
			q.add(original, newest.Queue, taken.Target(), d)
		}
	})
}

func (q *redrivenFromQueue) add(m archive.Message, queue, target string, d *fieldtable.Dialect) {
	then := describeFailure(m, d)
	q.read++
	q.bodies[then.body] = true
	q.ids[then.messageID] = true
	q.causes[then.cause] = true
	for _, mark := range then.contentMarks(target) {
		q.contents[mark] = true
	}

	// The broker may have dead-lettered it from the queue in which it was parked.
	parkings := []parking{q.all.parkingOf(m, queue)}
	for _, death := range readDeaths(headersOf(m), "x-death") {
		parkings = append(parkings, death.parking())
	}

	named := namesQueue(headersOf(m), target)
	for _, mark := range then.marks(target) {
		if then.topic != "" && len(q.topics[mark]) < maxParkings {
			q.topics[mark] = appendNew(q.topics[mark], then.topic)
		}
		for _, at := range parkings {
			if f := (earlierFailure{at, named, then.byBroker}); len(q.failures[mark]) < maxParkings && !slices.Contains(q.failures[mark], f) {
				q.failures[mark] = append(q.failures[mark], f)
			}
		}
	}
}

// namesQueue reports whether a header that is neither the broker's nor ours has a queue's name.
func namesQueue(headers fieldtable.Table, queue string) bool {
	for scan := headers.Scan(); scan.Next(); {
		name := string(scan.Name())
		brokers := name == "x-death" || strings.HasPrefix(name, "x-first-death-") || strings.HasPrefix(name, "x-last-death-")
		if !brokers && !addedByRedrive(name) && bytes.Contains(scan.Value().Encoded(), []byte(queue)) {
			return true
		}
	}
	return false
}

type failureDescription struct {
	body                   digest
	hasBody, byBroker      bool
	messageID, frameworkID string
	cause, key             string
	topic                  string // Watermill's
}

func describeFailure(m archive.Message, d *fieldtable.Dialect) (described failureDescription) {
	if f := query.FailureOf(m, d); f != nil {
		described.cause = f.Cause
		described.byBroker = !framework.Message{Failure: f}.Parked()
	}

	id, _ := m.Header().Property("message_id")
	described.messageID = string(id.Raw)
	if id, ok := (framework.Message{Headers: headersOf(m)}).ID(); ok {
		described.frameworkID = id
	}

	described.body = sha256.Sum256(m.Body())
	described.hasBody = len(m.Body()) > 0
	described.key = string(m.RoutingKey())
	described.topic = framework.Message{Headers: headersOf(m)}.PoisonedTopic()
	return described
}

// marks returns what a message that was redriven to a target is recognized by. Any one of them is enough. An empty
// body or id identifies nothing, since any service can send one. Such a message must also match in cause and key.
func (f failureDescription) marks(target string) (marks []digest) {
	add := func(parts ...string) { marks = append(marks, markOf(target, parts...)) }

	add("whole", string(f.body[:]), f.messageID, f.cause, f.key)
	if f.hasBody {
		add("body", string(f.body[:]))
	}
	for _, id := range []string{f.messageID, f.frameworkID} {
		if id != "" {
			add("id", id)
		}
	}
	return marks
}

// contentMarks returns a mark for the body and one for the cause. They include the target: once a failure of shipping
// has been redriven to shipping, its cause must not make the next one pass for a failure of orders.
func (f failureDescription) contentMarks(target string) []digest {
	return []digest{markOf(target, "body", string(f.body[:])), markOf(target, "cause", f.cause)}
}

func markOf(target string, parts ...string) digest {
	return sha256.Sum256(fmt.Appendf(nil, "%q %q", target, parts))
}
