package broker

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/management"
)

func (r *running) untilStatus(t *testing.T, what string, ok func(source.Status) bool) (s source.Status) {
	t.Helper()
	defer func() {
		if t.Failed() {
			t.Logf("following %+v, unseen %+v", s.Following, s.Unseen())
			if f := r.follower; f != nil {
				f.mu.Lock()
				defer f.mu.Unlock()
				t.Logf("machine: %+v", *f.machine)
			}
		}
	}()
	until(t, what, func() bool {
		s = r.Status()
		return ok(s)
	})
	return s
}

// untilRead waits for the end of a read that brings the archive to n messages. The last message is stored a moment
// before the reader knows that there are no more, so untilStored is only for a test that looks at the archive.
func (r *running) untilRead(t *testing.T, n uint64) {
	t.Helper()
	r.untilStored(t, n)
	r.untilStatus(t, "the read has ended", func(s source.Status) bool { return !s.Loading() })
}

// untilComplete waits until n messages are stored, none is held, and none is said to be missing.
func (r *running) untilComplete(t *testing.T, n uint64) source.Status {
	t.Helper()
	return r.untilStatus(t, fmt.Sprint("complete with ", n), func(s source.Status) bool {
		return s.Stored == n && s.Held == 0 && s.State == source.Consuming && !s.Loading() && !s.Unseen().Any()
	})
}

func (r *running) untilInUse(t *testing.T) source.Status {
	t.Helper()
	return r.untilStatus(t, "in use", func(s source.Status) bool { return s.Following != nil && s.Following.InUse != "" })
}

// untilCounted waits for n further counts of a followed queue.
func (r *running) untilCounted(t *testing.T, n int) {
	t.Helper()
	for range n {
		before := r.Status().ObservedAt
		r.untilStatus(t, "another count", func(s source.Status) bool { return s.ObservedAt.After(before) })
	}
}

func (r *running) untilBindings(t *testing.T, n int) {
	t.Helper()
	r.untilStatus(t, fmt.Sprintf("%d bindings", n), func(s source.Status) bool { return s.Copying != nil && s.Copying.Bindings == n })
}

func (r *running) untilNote(t *testing.T, words string) {
	t.Helper()
	until(t, fmt.Sprintf("a note with %q", words), func() bool {
		return slices.ContainsFunc(r.Status().Notes, func(note string) bool { return strings.Contains(note, words) })
	})
}

func (r *running) copies() bool {
	s := r.Status()
	return s.Mode == source.Copy && s.State == source.Consuming
}

func (r *running) samples() bool {
	s := r.Status()
	return s.Mode == source.Peek && s.Sampling != nil && s.State == source.Consuming
}

// withStatistics waits until the broker reports the queue's statistics.
func (c *client) withStatistics(t *testing.T, queue string) {
	t.Helper()
	until(t, "the queue has statistics", func() bool {
		var q management.Queue
		return c.node.API(http.MethodGet, "queues/"+c.vhost+"/"+queue, nil, &q) == nil && q.Consumers != nil
	})
}
