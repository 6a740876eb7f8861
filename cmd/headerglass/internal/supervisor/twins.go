package supervisor

import (
	"slices"
	"sync"
	"time"

	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker"
)

// twinsValidFor limits how often the pages of an explorer list the journal.
const twinsValidFor = 2 * time.Second

// twinCheck looks for the twins of the copies that a search for dead-letter queues leaves out.
type twinCheck struct {
	mu        sync.Mutex
	byVHost   map[string]*action.Twins // nil before the first search
	unread    []broker.UnreadCopies    // as each was first found
	added     map[*member]twinCursor
	notes     []string
	checkedAt time.Time
}

// twinCursor is the last message of a source that was added, and how many had left its queue then.
type twinCursor struct {
	last, left uint64
	position   uint64 // of that message among those that the queue has had since the source was started
}

// twinsIn needs s.twins.mu.
func (s *Supervisor) twinsIn(vhost string) *action.Twins {
	if s.twins.byVHost[vhost] == nil {
		s.twins.byVHost[vhost] = action.NewTwins(s.cfg.Journal, vhost)
	}
	return s.twins.byVHost[vhost]
}

// checkTwins is called with the result of each search.
func (s *Supervisor) checkTwins(unread []broker.UnreadCopies) {
	c := &s.twins
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.byVHost == nil {
		c.byVHost = map[string]*action.Twins{}
		c.added = map[*member]twinCursor{}
	}

	for _, q := range c.unread {
		s.twinsIn(q.VHost).Forget(q.Queue)
	}

	earlier := c.unread
	c.unread = nil
	for _, q := range unread {
		first := q
		if i := slices.IndexFunc(earlier, func(e broker.UnreadCopies) bool { return e.VHost == q.VHost && e.Queue == q.Queue }); i >= 0 {
			first = earlier[i]
		}
		s.twinsIn(q.VHost).AddUnread(q.Queue, q.Homes, q.Since(first).Surplus)
		c.unread = append(c.unread, first)
	}
}

// unmatchedCopies returns a sentence for each queue whose copies may be the only record of their failures.
func (s *Supervisor) unmatchedCopies() []string {
	members := slices.DeleteFunc(slices.Clone(s.all()), func(m *member) bool { return m.skipper.rule.Load() == nil })

	c := &s.twins
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.byVHost == nil {
		return nil
	}

	changed := false
	if slices.ContainsFunc(members, func(m *member) bool { return len(m.skipper.Skipped()) > 0 }) {
		for _, m := range members {
			if m.Status().Loading() { // it may have the twins
				return c.notes
			}
			changed = s.addToTwins(m) || changed
		}
	}
	if !changed && time.Since(c.checkedAt) < twinsValidFor {
		return c.notes
	}

	for m := range c.added {
		if !slices.Contains(members, m) {
			s.twinsIn(m.Status().VHost).Forget(m.spec.Broker.Queue)
			delete(c.added, m)
		}
	}

	c.notes = nil
	for _, twins := range c.byVHost {
		c.notes = append(c.notes, twins.Unmatched()...)
	}
	slices.Sort(c.notes)
	c.checkedAt = time.Now()
	return c.notes
}

// addToTwins adds the new messages of a source, or all again if some have left. It needs s.twins.mu.
func (s *Supervisor) addToTwins(of *member) (changed bool) {
	status, snap := of.Status(), of.Archive.Snapshot()
	before := s.twins.added[of]
	now := twinCursor{last: snap.Last(), left: status.Left, position: before.position}

	twins := s.twinsIn(status.VHost)
	twins.SetBacklog(of.spec.Broker.Queue, of.spec.backlog)
	if before.left != now.left {
		twins.Forget(of.spec.Broker.Queue)
		before.last = 0
		now.position = 0
	}

	for seq := max(before.last+1, snap.First()); seq <= snap.Last(); seq++ {
		m, err := snap.Get(seq)
		if err != nil {
			continue
		}

		onlyInHistory := m.Left() && m.Received().Before(of.spec.backlog.Counted)
		if !onlyInHistory {
			now.position++
		}
		of.skipper.rule.Load().AddTo(twins, m.As(now.position, m.Origin()))
	}

	s.twins.added[of] = now
	return before != now
}
