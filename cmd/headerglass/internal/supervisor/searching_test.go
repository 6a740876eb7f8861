package supervisor

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/sources"
)

// steppedSearches returns a supervisor whose rounds the test runs, and its set.
func steppedSearches(t *testing.T, searches ...*Search) (*Supervisor, *sources.Set) {
	t.Helper()
	s := New(Config{Memory: 8 << 20})
	t.Cleanup(s.Close)
	for _, search := range searches {
		_, err := s.Start(Spec{Search: search})
		must(t, err)
	}

	set, err := sources.New(sources.Config{Growing: true, Now: time.Now, Incomplete: s.Incomplete, Searching: s.Searching})
	must(t, err)
	s.running = &run{ctx: t.Context(), set: set}
	return s, set
}

func expectOutcome(t *testing.T, when string, v sources.View, ready, complete bool) {
	t.Helper()
	why := v.CoverageOf(sources.Query{}).Why
	if v.Ready() != ready || (why == "") != complete {
		t.Errorf("%s: ready is %t and the shortfall %q, want ready %t and complete %t", when, v.Ready(), why, ready, complete)
	}
}

func TestSearching_EndsWhenEverySearchHasSucceeded(t *testing.T) {
	away := errors.New("the API is away")
	first := &listing{fails: away}
	second := &listing{}
	s, set := steppedSearches(t, first.search(), second.search())
	expectOutcome(t, "before the first round", set.View(), false, false)

	s.finder.searchAll(t.Context())
	early := set.View()
	expectOutcome(t, "one of two has failed", early, false, false)

	first.fails = nil
	s.finder.searchAll(t.Context())
	expectOutcome(t, "both have found nothing", set.View(), true, true)
	expectOutcome(t, "a view that was taken earlier", early, false, false)

	second.fails = away
	s.finder.searchAll(t.Context())
	expectOutcome(t, "a later round has failed", set.View(), true, false)
}

func TestSearching_LeavesAChosenSourceAlone(t *testing.T) {
	found := &listing{queues: []string{"q"}}
	failing := &listing{fails: errors.New("the API is away")}
	s, set := steppedSearches(t, found.search(), failing.search())
	s.finder.searchAll(t.Context())

	chosen, err := set.Of("q")
	must(t, err)
	if all, one := set.View().Status().Unseen().Unlisted, chosen.Status().Unseen().Unlisted; !all || one {
		t.Errorf("queues are missing among all sources: %t, want true; in the chosen one: %t, want false", all, one)
	}
}

// refusingAPI is a management API without queues, which refuses the paths that have a text in them.
type refusingAPI struct{ refused atomic.Pointer[string] }

func (a *refusingAPI) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if strings.Contains(r.URL.Path, *a.refused.Load()) {
		http.Error(w, `{"error":"not_authorised"}`, http.StatusForbidden)
		return
	}
	_, _ = w.Write([]byte("[]"))
}

func (a *refusingAPI) search(t *testing.T, refused string) *Search {
	a.refused.Store(&refused)
	server := httptest.NewServer(a)
	t.Cleanup(server.Close)

	base := broker.Config{URL: endpoint(t, "test").URL(), ManagementURL: server.URL}
	return DeadLetterSearch(base, func(cfg broker.Config) Spec { return Spec{Broker: &cfg} })
}

func TestSearching_OneSearchForDeadLettersDoesNotHideAnother(t *testing.T) {
	var refusing, working refusingAPI
	s, set := steppedSearches(t, refusing.search(t, "/api/queues"), working.search(t, "nothing"))
	s.finder.searchAll(t.Context())
	expectOutcome(t, "the first is refused", set.View(), false, false)

	refusing.refused.Store(new("nothing"))
	s.finder.searchAll(t.Context())
	expectOutcome(t, "neither is refused", set.View(), true, true)
}
