// Package sources holds the places that messages come from, and reads what is kept of them: pages,
// neighbours and ranges of messages, what they add up to, and the names of their headers. Whoever
// shows messages asks here and touches no archive.
//
// A question is asked of a [View]: of all sources together, whose messages are in the order of
// their receipt, or of one. A [Position] is a place in either.
package sources

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/budget"
	"github.com/headerglass/headerglass/web/internal/openpages"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// Source is one place that messages come from: a queue, an exchange, a stream, files.
type Source struct {
	// Name is what addresses call it, see [Name]. It may be empty where there is one source only.
	Name    string
	Archive *archive.Archive
	// Status is what the source is doing; the figures of Kept are filled in here. Nil: nothing is
	// known.
	Status func() source.Status
	// Passage is how a message passed through a relay, nil where that is not known. Nil: it is no
	// relay.
	Passage func(seq uint64) *source.Passage
	// LookOn has more of a queue looked at, see source.Status.More. Nil: nothing can.
	LookOn func() error
	// Peek carries out what source.Status.Scan offers. Nil: nothing is offered.
	Peek func(source.PeekAction) error
	// Widen takes the step of source.Status.CopyOffer. It is nil if the source is not a broker.
	Widen func(source.CopyRequest) error
	// Routing is broker.Consumer.Routing. It is nil if the source is not a broker.
	Routing func() routing.Loader
	// Timeline is broker.Consumer.Timeline. It is nil unless the source copies messages as they are published.
	Timeline *routing.Timeline
	// FailedIn is action.FailedIn at the broker of the source. It may be nil.
	FailedIn func(archive.Message) []string
	// Bodies has more of bodies than the archive. Nil: nobody has.
	Bodies Bodies
	// Unlisted says that its queue is in another virtual host or at another broker than the queues
	// that the page lists, so that a listed queue of the same name is not this source.
	Unlisted bool
	// Place is what the source reads, without the cluster's name. It is zero for files and the relay.
	Place source.Place
	// Ephemeral says that the broker has another address in each run, so that links cannot name it.
	Ephemeral bool
	// OfQueue is set if a queue or stream of a broker is read or copied.
	OfQueue bool
	// Appeared says that its queue was absent or empty when the explorer started.
	Appeared bool
	// Baselines is nil unless the source is in a virtual host whose queues may be opened.
	Baselines Baselines
	// Skipper may be nil, and then every message counts.
	Skipper Skipper
	// Dialect returns the dialect that reads this source's field tables unless a request or the
	// configuration names one. It is called for every query, from any goroutine, because the result
	// may change once the broker has said which product it is. Nil: the source has none of its own.
	Dialect func() *fieldtable.Dialect
}

// Key names a message. Sequence numbers are a source's own. Source is empty where there is one
// source only.
type Key struct {
	Source string
	Seq    uint64
}

// Config is what a Set reads, and how much of it at once.
type Config struct {
	// Sources are those at the start, at least one unless others may come.
	Sources []Source
	// Growing: others may come, so that messages are named by their source from the start.
	Growing bool
	// Notes are plain sentences about the sources together. Nil: there is nothing to say.
	Notes func() []string
	// Incomplete reports whether sources may be missing, because a search for them has failed. It may be nil.
	Incomplete func() bool
	// Searching reports whether a search for sources has not succeeded yet. The sources are not ready then. It may be nil.
	Searching func() bool
	// ListsVHosts reports whether the page covers more virtual hosts than those of the sources. It may be nil.
	ListsVHosts func() bool
	// Taken returns, by cause, the earliest $time of the messages that actions took from the queues of a view. It may be nil.
	Taken func(View) map[string]time.Time
	// Queries bounds how many questions are answered at once.
	Queries *budget.Limiter
	// Budget is how long one page is looked for. 0: that of query.PageRequest.
	Budget time.Duration
	// Now is the clock.
	Now func() time.Time
	// WholeBodies is up to how many octets a body is completed from Bodies for a file.
	WholeBodies uint64
}

// Set is the sources that an explorer shows. It is safe for concurrent use.
type Set struct {
	Config
	all   *query.Filter // matches every message
	names names         // of all sources together

	// explaining lets one request explain at a time, since each has a sample in memory.
	explaining chan struct{}
	insights   *lru.Cache[[sha256.Size]byte, []Insight] // the latest results of Explain
	// origins were looked up for copies of live traffic, so that no page has to ask the broker.
	origins      *lru.Cache[originKey, Origin]
	lastFailures atomic.Pointer[keyedFailures]

	// members is replaced as a whole, in the order in which they were added.
	members atomic.Pointer[[]*member]
	mu      sync.Mutex
	added   int // guarded by mu; sources ever
}

// member is a source with what the set knows of it.
type member struct {
	Source
	ordinal int // among all that were ever added: where its number stands in a position
	names   names

	watchedUntil atomic.Pointer[time.Time] // nil: never
	pages        openpages.Set
}

// The errors of a Set.
var (
	ErrNoSource = errors.New("sources: no source of this name")
	errNone     = errors.New("sources: no source")
)

// New returns the set of cfg.
func New(cfg Config) (*Set, error) {
	all, err := query.Compile("")
	if err != nil {
		return nil, err
	}
	s := &Set{Config: cfg, all: all, names: newNames(cfg.Now)}
	s.members.Store(&[]*member{})
	s.explaining = make(chan struct{}, 1)
	s.insights = newCache[[sha256.Size]byte, []Insight](mostCachedInsights)
	s.origins = newCache[originKey, Origin](mostOrigins)
	if len(cfg.Sources) == 0 && !cfg.Growing {
		return nil, errNone
	}
	s.Config.Growing = cfg.Growing || len(cfg.Sources) > 1
	for _, one := range cfg.Sources {
		if err := s.Add(one); err != nil {
			return nil, err
		}
	}
	return s, nil
}

// Add takes a source in. Its name must be that of no other.
func (s *Set) Add(one Source) error {
	if one.Archive == nil {
		return errors.New("sources: no archive")
	}
	if one.Status == nil {
		one.Status = func() source.Status { return source.Status{} }
	}
	if s.Several() && one.Name != Name(one.Name) {
		return fmt.Errorf("%q is not a valid source name: use letters, digits and -._ only", one.Name)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	var list []*member
	for _, other := range *s.members.Load() {
		if other.Name == one.Name {
			return fmt.Errorf("two sources are named %s", one.Name)
		}
		list = append(list, other)
	}
	list = append(list, &member{Source: one, ordinal: s.added, names: newNames(s.Now)})
	s.added++
	s.members.Store(&list)
	return nil
}

// Remove takes a source out. What is being read of it can be read to the end.
func (s *Set) Remove(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var list []*member
	for _, other := range *s.members.Load() {
		if other.Name != name {
			list = append(list, other)
		}
	}
	s.members.Store(&list)
}

// Several reports whether messages are named by their source: there are several, or may be.
func (s *Set) Several() bool { return s.Growing }

// All are the sources, in the order in which they were added.
func (s *Set) All() []Source {
	var list []Source
	for _, m := range *s.members.Load() {
		list = append(list, m.Source)
	}
	return list
}

// Names are those of the sources, in the order in which they were added.
func (s *Set) Names() []string {
	var list []string
	for _, m := range *s.members.Load() {
		list = append(list, m.Name)
	}
	return list
}

// LookOn has more looked at of what a source reads; the only one needs no name. Its errors are
// plain sentences.
func (s *Set) LookOn(name string) error {
	all, err := *s.members.Load(), errors.New("no source of this name can read further")
	for _, m := range all {
		switch status := m.Status(); {
		case m.LookOn == nil:
		case m.Name == name || name == "" && len(all) == 1:
			return m.LookOn()
		case name == "" && status.Refreshable() && !status.RefreshCounts:
			if m.LookOn() == nil {
				err = nil
			}
		}
	}
	return err
}

// Peek passes a request to a source that peeks, or without a name to all that take it. Its errors are
// plain sentences.
func (s *Set) Peek(name string, action source.PeekAction) error {
	if action == source.Refresh {
		return s.refresh(name)
	}
	// These can mark a worker's messages or change routing, and the page names that cost for one source at a time.
	costs := slices.Contains([]source.PeekAction{source.ReadBacklog, source.MarkUnused, source.AcceptCopy, source.AcceptUnknownLimit}, action)
	if costs && name == "" && len(s.Names()) > 1 {
		return errors.New("choose one source")
	}
	err := errors.New("no source of this name peeks")
	for _, m := range *s.members.Load() {
		if (m.Name == name || name == "") && m.Peek != nil {
			if refused := m.Peek(action); err != nil {
				err = refused
			}
		}
	}
	return err
}

// Widen has the copy of an exchange bind what a page asks for; the only source needs no name. Its errors are plain
// sentences.
func (s *Set) Widen(name string, request source.CopyRequest) error {
	all := *s.members.Load()
	for _, m := range all {
		if m.Widen != nil && (m.Name == name || (name == "" && len(all) == 1)) {
			return m.Widen(request)
		}
	}
	return errors.New("choose one source that copies an exchange")
}

// Queues are the listed queues that are read, with the name of the source that reads each.
func (s *Set) Queues() map[string]string {
	by := make(map[string]string)
	for _, m := range *s.members.Load() {
		if from := m.Archive.Origin(); from != nil && from.Queue != "" && !m.Unlisted {
			by[from.Queue] = m.Name
		}
	}
	return by
}

// Room is memory for clones of messages, in bytes.
type Room interface {
	Take(n int64) error
	Give(n int64)
}

// EvictedBytes is how much memory of messages was ever evicted, of all sources.
func (s *Set) EvictedBytes() (n int64) {
	for _, m := range *s.members.Load() {
		n += m.Archive.EvictedBytes()
	}
	return n
}
