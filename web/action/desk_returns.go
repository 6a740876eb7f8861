package action

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/sources"
)

// mostRemembered bounds the messages that a Desk remembers of its earlier redrives. The latest is always remembered.
const mostRemembered = 200_000

// Returns is what has become of a redrive, as far as the explorer has seen. Finding that out reads no queue.
type Returns struct {
	// CameBack counts its messages that are or were in one of its queues again. Doubtful more may be.
	CameBack, Doubtful int
	// Unstored of CameBack were counted by the redrive itself, or before their queue was opened again, and were not found since.
	Unstored int
	// Others counts the remaining messages of those queues. Unread of them may have arrived since, and are not stored.
	Others, Unread int
	// Incomplete says that arrivals may have been missed besides those.
	Incomplete bool
	// LookedAt is when the queues were last known to be so. It is zero if one of them is not open any more.
	LookedAt time.Time
	// Queues has those that are open.
	Queues []QueueReturns
	// Causes are the ids of those with which the messages had failed before.
	Causes []string
	// Elsewhere names other queues that a second failure goes to, and Dropped says that one would reach none.
	Elsewhere []string
	Dropped   bool
}

// QueueReturns is the stored messages of one source that have come back.
type QueueReturns struct {
	Source string
	View   sources.View
	// Seqs are their numbers in ascending order. Left of them are not in the queue any more.
	Seqs []uint64
	Left int
}

// returnWatch goes through the messages that the explorer stores, each once.
type returnWatch struct {
	sent *sentRecord

	mu         sync.Mutex
	recognizer *recognizer
	stayed     map[uint64]int32 // that have not been met yet
	queues     map[string]*watchedQueue
	doubtful   int
	saved      map[string]int // the counts that the journal has, by its ids
}

type watchedQueue struct {
	ordinal int // of the source
	after   uint64
	seqs    []uint64
}

// Returns looks for the messages of an ended redrive. open returns the view of a source, unless that is closed. The
// result is nil for any other job, and for a redrive that is no longer remembered.
func (d *Desk) Returns(ctx context.Context, id string, open func(source string) (sources.View, bool)) (*Returns, error) {
	d.mu.Lock()
	j := d.find(id)
	if j == nil || j.Stage != Ended || j.watch == nil {
		d.mu.Unlock()
		return nil, nil //nolint:nilnil // most jobs have none
	}
	ended := j.Job
	w := j.watch
	later := d.redrivesAfter(j)
	d.mu.Unlock()

	var views []QueueReturns
	for _, name := range ended.Sources {
		if v, ok := open(name); ok {
			views = append(views, QueueReturns{Source: name, View: v})
		}
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	look := returnLook{returnWatch: w, later: later, restored: sync.OnceValue(func() bool { return d.restored(&ended) })}
	r, err := look.at(ctx, views)
	if len(views) < len(ended.Sources) {
		r.Incomplete = true
		r.LookedAt = time.Time{}
	}
	r.Elsewhere = j.censor.names(r.Elsewhere)
	d.saveFigures(&ended, w)
	return r, err
}

// saveFigures lets the counts outlast the explorer. An entry that a restore has locked gets its count at the next look.
func (d *Desk) saveFigures(j *Job, w *returnWatch) {
	for i, id := range j.Report.Entries {
		count := w.sent.cameBack[j.Sources[i]]
		if id != "" && count > w.saved[id] && saveCameBack(onDisk(d.Journal), id, count) == nil {
			w.saved[id] = count
		}
	}
}

// redrivesAfter returns a recognizer for each redrive that has begun later.
func (d *Desk) redrivesAfter(j *job) (later []*recognizer) {
	for _, other := range d.jobs {
		if other.watch != nil && other.watch.sent.began.After(j.watch.sent.began) {
			later = append(later, newRecognizer(other.watch.sent))
		}
	}
	return later
}

// restored asks the journal, since a command may have done it.
func (d *Desk) restored(j *Job) bool {
	return slices.ContainsFunc(j.Report.Entries, func(id string) bool {
		_, putBack, _ := Counts(d.Journal, id) // without its log it cannot be restored
		return id != "" && putBack > 0
	})
}

// remember is called with the lock held, when a job has ended.
func (d *Desk) remember(ended *job, sent *sentRecord) {
	if sent == nil || len(sent.signatures) == 0 {
		return
	}
	sent.shadow = sources.Batch{}
	ended.watch = &returnWatch{sent: sent, saved: map[string]int{}}

	total := 0
	for _, j := range slices.Backward(d.jobs) {
		if j.watch == nil {
			continue
		}
		total += len(j.watch.sent.signatures) + len(j.watch.sent.stayed)
		if total > mostRemembered && j != ended {
			j.watch = nil
			j.Forgotten = true
		}
	}
}

// returnLook brings a returnWatch up to date.
type returnLook struct {
	*returnWatch
	later    []*recognizer
	restored func() bool
}

func (l *returnLook) at(ctx context.Context, queues []QueueReturns) (*Returns, error) {
	reopened := slices.ContainsFunc(queues, func(q QueueReturns) bool {
		return l.queues[q.Source] != nil && l.queues[q.Source].ordinal != q.View.Ordinal()
	})
	if l.recognizer == nil || reopened { // its messages have new numbers
		l.recognizer = newRecognizer(l.sent)
		l.stayed = maps.Clone(l.sent.stayed)
		l.queues = map[string]*watchedQueue{}
		l.doubtful = 0
	}

	r := &Returns{Queues: queues, Causes: l.sent.causes, Elsewhere: l.sent.elsewhere, Dropped: l.sent.dropped}
	for i := range queues {
		q := &queues[i]
		r.Elsewhere = slices.DeleteFunc(slices.Clone(r.Elsewhere), func(name string) bool { return name == q.View.Status().Queue })
		if err := l.readNew(ctx, q); err != nil {
			return r, err
		}
		if err := r.addQueue(ctx, q, l.sent.counts[q.Source]); err != nil {
			return r, err
		}
	}

	for name, q := range l.queues {
		l.sent.cameBack[name] = max(l.sent.cameBack[name], len(q.seqs))
		r.Unstored -= len(q.seqs)
	}
	for _, count := range l.sent.cameBack {
		r.CameBack += count
		r.Unstored += count
	}
	for _, unmet := range l.stayed {
		r.Unread = max(r.Unread-int(unmet), 0)
	}
	r.Doubtful = min(l.doubtful, len(l.sent.signatures)-r.CameBack)
	return r, nil
}

func (l *returnLook) readNew(ctx context.Context, q *QueueReturns) error {
	watched := l.queues[q.Source]
	if watched == nil {
		watched = &watchedQueue{ordinal: q.View.Ordinal()}
		l.queues[q.Source] = watched
	}

	in := &preparer{Request: &Request{Verb: Redrive, Queue: q.View.Status().Queue, Dialect: q.View.Dialect()}}
	err := eachFrom(ctx, q.View, watched.after+1, "", func(m archive.Message) {
		watched.after = m.Seq()
		switch l.judge(in, m) {
		case returned:
			watched.seqs = append(watched.seqs, m.Seq())
		case doubtful:
			l.doubtful++
		case stranger:
		}
	})

	// Another request may have had a newer view.
	end, _ := slices.BinarySearch(watched.seqs, q.View.End()[0]+1)
	q.Seqs = watched.seqs[:end:end]
	return err
}

func (l *returnLook) judge(in *preparer, m archive.Message) kinship {
	old := m.Received().Before(l.sent.began)
	if old && m.Left() {
		return stranger
	}
	// The explorer may read a message that has stayed only now, as when the redrive has made room in its window.
	if l.meetsStayer(m) || old {
		return stranger
	}

	a := in.arrivalOf(m)
	l.recognizer.restored = l.restored()
	for _, later := range l.later { // it may have sent an equal message
		if is, _ := later.judge(&a); is == returned && m.Received().After(later.sent.began) {
			if is, _ = l.recognizer.judge(&a); is == returned {
				return doubtful
			}
			return stranger
		}
	}
	return l.recognizer.take(&a)
}

func (l *returnLook) meetsStayer(m archive.Message) bool {
	if len(l.stayed) == 0 {
		return false
	}

	checksum := checksumOf(m)
	unmet := l.stayed[checksum]
	if unmet > 1 {
		l.stayed[checksum]--
	} else {
		delete(l.stayed, checksum)
	}
	return unmet > 0
}

// addQueue adds the other messages of a queue, and what is unknown about it.
func (r *Returns) addQueue(ctx context.Context, q *QueueReturns, atEnd queueCount) (err error) {
	s := q.View.Status()
	if len(q.Seqs) > 0 && s.Left > 0 {
		err = eachFrom(ctx, q.View, q.Seqs[0], "$left = true", func(m archive.Message) {
			if _, cameBack := slices.BinarySearch(q.Seqs, m.Seq()); cameBack {
				q.Left++
			}
		})
	}

	depth, unread := contentOf(&s, atEnd)
	r.Unread += unread
	r.Others += max(depth-(len(q.Seqs)-q.Left), 0)
	r.Incomplete = r.Incomplete || mayHaveMissed(&s)

	lookedAt := cmp.Or(s.ObservedAt, s.Pass.At, s.Since)
	if r.LookedAt.IsZero() || lookedAt.Before(r.LookedAt) {
		r.LookedAt = lookedAt
	}
	return err
}

// contentOf returns how many messages the queue of a source has, and how many of those are not stored.
func contentOf(s *source.Status, atEnd queueCount) (depth, unread int) {
	stored := max(asInt(s.Kept.Messages)-asInt(s.Left), 0)
	counted := asInt(s.Ready + s.Held + s.HeldElsewhere)
	if s.ObservedAt.Before(atEnd.at) {
		counted = atEnd.ready
	}

	// The stored messages can be too many, where some have left unnoticed. Otherwise it is the count that lags.
	u := s.Unseen()
	depth = max(counted, stored)
	if (s.Following != nil && s.Following.InUse != "") || u.Change.Removed > 0 || u.Change.Replaced {
		depth = counted
	}
	return depth, max(asInt(u.Queued+u.HeldElsewhere+u.Change.Added), depth-stored)
}

// mayHaveMissed reports whether a source may lack arrivals that it cannot count.
func mayHaveMissed(s *source.Status) bool {
	u := s.Unseen()
	counted := source.Unseen{Queued: u.Queued, Depth: u.Depth, HeldElsewhere: u.HeldElsewhere, Scanning: u.Scanning}
	counted.Change = source.Change{Added: u.Change.Added, Removed: u.Change.Removed}
	return u != counted || s.Error != "" || s.Resumable
}

func asInt(count uint64) int { return int(count) } // #nosec G115 -- a number of messages

// eachFrom calls do for the stored messages from a number on that meet a condition.
func eachFrom(ctx context.Context, v sources.View, seq uint64, condition string, do func(archive.Message)) error {
	filter, err := query.Compile(query.Conjoin(fmt.Sprintf("$seq >= %d", seq), condition))
	if err != nil || seq > v.End()[0] {
		return err
	}
	return v.EachStored(ctx, sources.Query{Filter: filter}, func(m archive.Message) error {
		do(m)
		return nil
	})
}
