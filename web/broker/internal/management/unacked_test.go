package management

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestOnlyExpensiveUnackedCountsAreReused(t *testing.T) {
	for _, tc := range []struct {
		queues   int
		version3 bool
		requests int
	}{
		{1000, true, 4},
		{1000, false, 12},
		{10, true, 24},
	} {
		synctest.Test(t, func(t *testing.T) {
			mock := &mockAPI{queues: tc.queues, version3: tc.version3}
			client := mock.client(t, "v")
			for range time.Minute / PollEvery {
				if unacked := client.UnackedLately(t.Context(), "q0"); unacked == nil || *unacked != 2 {
					t.Fatalf("%+v: got %v, want 2 unacked", tc, unacked)
				}
				time.Sleep(PollEvery)
			}
			if got := mock.counts.requests; got != tc.requests {
				t.Errorf("%+v: got %d requests in a minute", tc, got)
			}
		})
	}
}
