package supervisor

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/history"
	"github.com/headerglass/headerglass/web/sources"
)

// listing is a search whose queues a test sets.
type listing struct {
	queues  []string
	more    int // queues that match beside these
	fails   error
	deleted map[string]bool
}

func (l *listing) search() *Search {
	return &Search{
		What: `the pattern "q*"`,
		List: func(context.Context) (found source.Queues, _ error) {
			for _, name := range l.queues {
				found.List = append(found.List, source.Queue{Name: name})
			}
			found.Matching = len(found.List) + l.more
			return found, l.fails
		},
		Spec: func(q source.Queue) Spec {
			return Spec{
				Broker: &broker.Config{URL: "amqp://127.0.0.1:1/", Queue: q.Name},
				Status: func(s source.Status) source.Status {
					s.Kind = ""
					if l.deleted[q.Name] {
						s.Kind = broker.KindNotFound
					}
					return s
				},
			}
		},
	}
}

// TestFinder: what a search finds is read, once, as far as there is room; what is deleted stays
// until something else needs its place; and what it cannot do it says.
func TestFinder(t *testing.T) {
	l := &listing{deleted: map[string]bool{}}
	s := New(Config{Memory: 256 << 20})
	defer s.Close()
	set, err := sources.New(sources.Config{Growing: true, Now: time.Now})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.Start(Spec{Search: l.search()}); err != nil {
		t.Fatal(err)
	}
	s.running = &run{ctx: t.Context(), set: set} // as in Run, but the test steps the finder
	numbered := func(from, to int) (names []string) {
		for i := from; i < to; i++ {
			names = append(names, fmt.Sprintf("q%03d", i))
		}
		return names
	}
	second := history.Origin{Nodes: []string{"127.0.0.1:1"}, VHost: "/", Queue: "q a"}.Qualify("q-a")
	for _, step := range []struct {
		name    string
		queues  []string
		more    int
		fails   error
		deleted []string
		want    []string // sources
		says    string
		asked   bool
	}{
		{name: "nothing matches", says: `No queue matches the pattern "q*".`, asked: true},
		{name: "two match", queues: numbered(1, 3), want: numbered(1, 3), asked: true},
		{name: "one more", queues: numbered(0, 3), want: []string{"q001", "q002", "q000"}, asked: true},
		{
			name: "nobody answers", fails: errors.New("the API is away"), want: []string{"q001", "q002", "q000"},
			says: `Could not list the queues for the pattern "q*": the API is away.`,
		},
		{
			name: "two of one name", queues: append(numbered(0, 3), "q/a", "q a"),
			want: []string{"q001", "q002", "q000", "q-a", second}, asked: true,
		},
		{
			name: "a thousand", queues: numbered(0, 500), more: 500,
			want:  append([]string{"q001", "q002", "q000", "q-a", second}, numbered(3, 62)...),
			says:  `Of 1000 queues that match the pattern "q*", 62 are read: the limit is 64 sources.`,
			asked: true,
		},
		{
			name: "some are deleted", queues: numbered(3, 64), deleted: []string{"q001", "q000"},
			want: append([]string{"q002", "q-a", second}, numbered(3, 64)...), asked: true,
		},
	} {
		t.Run(step.name, func(t *testing.T) {
			l.queues = step.queues
			l.more = step.more
			l.fails = step.fails
			for _, name := range step.deleted {
				l.deleted[name] = true
			}
			if asked := s.finder.searchAll(t.Context()); asked != step.asked {
				t.Errorf("asked: %t", asked)
			}
			if want := step.fails != nil || step.more > 0; s.Incomplete() != want || s.Searching() {
				t.Errorf("incomplete: %t, want %t; searching: %t, want false", s.Incomplete(), want, s.Searching())
			}
			if got := set.Names(); !slices.Equal(got, step.want) {
				t.Errorf("sources are %v, want %v", got, step.want)
			}
			if got := strings.Join(s.Notes(), " "); got != step.says {
				t.Errorf("it says %s\nwant %s", got, step.says)
			}
		})
	}
	if n := s.pool.Len(); n != mostFound {
		t.Errorf("%d archives share the memory", n)
	}
}
