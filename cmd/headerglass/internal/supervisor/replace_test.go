package supervisor

import (
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/sources"
)

func TestOnlyUnwatchedSourcesAreReplaced(t *testing.T) {
	var seconds atomic.Int64
	set, err := sources.New(sources.Config{Growing: true, Now: func() time.Time { return time.Unix(seconds.Load(), 0) }})
	must(t, err)

	server := endpoint(t, "")
	s := New(Config{Memory: 64 << 20})
	defer s.Close()
	s.running = &run{ctx: t.Context(), fail: func() {}, set: set}

	var page web.Config
	must(t, s.ListQueues(&page, broker.Config{URL: server.URL()}, Picking{Allowed: true}))
	open := func(queues, want string) {
		t.Helper()
		for queue := range strings.FieldsSeq(queues) {
			server.Declare(queue)
			_, err := page.Pick.Open(web.Look{Queue: queue})
			must(t, err)
		}

		if got := strings.Join(set.Names(), " "); got != want {
			t.Fatalf("after opening %s, the sources are %s, want %s", queues, got, want)
		}
	}

	open("a b c d e", "a b c d e")

	seconds.Add(600)
	watched, err := set.Of("a")
	must(t, err)
	watched.MarkWatched()
	if got := page.Pick.Rules().Replaces; got != "b, c" {
		t.Errorf("the page announces that it closes %q, want b and c", got)
	}

	open("f", "a d e f")
}

func TestOnlyWhatCanBeReadAgainIsClosedBelowTheLimit(t *testing.T) {
	idle := source.Status{Mode: source.Peek, Stored: 5, Following: &source.Following{}}
	replaced := func(statuses ...source.Status) string {
		p := &picker{supervisor: &Supervisor{}}
		for i, status := range statuses {
			m := &member{}
			m.Name = strconv.Itoa(i)
			m.Status = func() source.Status { return status }
			p.supervisor.members = append(p.supervisor.members, m)
			p.opened = append(p.opened, m.Name)
		}
		return strings.Join(p.toReplace(), " ")
	}

	for name, change := range map[string]func(*source.Status){
		"copies":             func(s *source.Status) { s.Mode = source.Copy },
		"samples":            func(s *source.Status) { s.Sampling = &source.Sampling{} },
		"a counted delivery": func(s *source.Status) { s.RefreshCounts = true },
		"some have left":     func(s *source.Status) { s.Left = 1 },
		"it has shrunk":      func(s *source.Status) { s.Change.Removed = 1 },
		"nobody has looked":  func(s *source.Status) { s.Change.Unknown = true },
		"it was deleted":     func(s *source.Status) { s.Deleted = true },
		"it had a worker":    func(s *source.Status) { s.Following = &source.Following{InUse: "it had a consumer"} },
	} {
		costly := idle
		change(&costly)
		many := func(n int) []source.Status { return slices.Repeat([]source.Status{costly}, n) }

		for _, c := range []struct {
			open []source.Status
			want string
		}{
			{many(4), ""},
			{append(many(3), idle), "3"},
			{many(63), ""},
			{append(many(63), idle), "63"},
			{many(64), "0"},
		} {
			if got := replaced(c.open...); got != c.want {
				t.Errorf("%s: with %d open, it closes %q, want %q", name, len(c.open), got, c.want)
			}
		}
	}
}
