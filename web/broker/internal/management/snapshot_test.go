package management

import (
	"testing"
	"testing/synctest"
	"time"
)

// TestLoadOfPolling counts the requests to a mock of the API. Following 3 of 1,000 idle queues without the broker's
// statistics takes 148 requests a minute.
//
//	go test -run LoadOfPolling ./web/broker/internal/management
func TestLoadOfPolling(t *testing.T) {
	for _, tc := range []struct {
		name                      string
		queues, sources           int
		statistics                bool
		mostRequests, mostVisited int // in a minute
	}{
		{"three of many without statistics", 1000, 3, false, 150, 2300},
		{"three of many", 1000, 3, true, 90, 27_000},
		{"64 of many without statistics", 1000, 64, false, 90, 40_000},
		{"ten of few without statistics", 10, 10, false, 90, 2700},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				mock := &mockAPI{queues: tc.queues, statistics: tc.statistics}
				api := follow(t, mock.client(t, "v"), tc.sources)

				if got := mock.during(time.Minute); got.requests > tc.mostRequests || got.visited > tc.mostVisited {
					t.Errorf("got %+v, want at most %d requests and %d visited", got, tc.mostRequests, tc.mostVisited)
				}
				s := api.current()
				if q := s.Stats("q2"); q == nil || q.Unacked != 2 || s.Stats("private2") == nil {
					t.Errorf("got statistics %+v and %+v, want both, and 2 unacked", q, s.Stats("private2"))
				}
				if len(s.Bindings("q2")) != 1 || len(s.Bindings("private2")) != 1 {
					t.Errorf("got bindings %v and %v, want one each", s.Bindings("q2"), s.Bindings("private2"))
				}
			})
		})
	}
}

// A queue would otherwise seem to have had messages that its copy has missed.
func TestFirstStatisticsIncludeThePrivateQueue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mock := &mockAPI{queues: 1000}
		api := follow(t, mock.client(t, "v"), 3)

		mock.change(func() { mock.statistics = true })
		time.Sleep(PollEvery)
		if got := api.current().Stats("private0").Messages.IntoQueue; got != 7 {
			t.Errorf("got %d published, want 7", got)
		}
	})
}
