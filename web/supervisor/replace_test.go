package supervisor

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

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
	must(t, s.ListQueues(&page, broker.Config{URL: server.URL()}, true))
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
