package broker

import (
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/routereport"
	"github.com/headerglass/headerglass/web/action"
)

// The messages are identical, so only the exchange tells which of those in flight a return is about.
func TestNodeCompatRouterSendsThroughSeveralExchanges(t *testing.T) {
	t.Parallel()
	const n = 90
	for name, tc := range map[string]struct {
		third string
		fates func(index int) routereport.Fate
		err   string
		left  int
		more  bool
	}{
		"one leads nowhere": {third: "amq.direct", left: 60, fates: func(index int) routereport.Fate {
			return []routereport.Fate{routereport.Confirmed, routereport.Confirmed, routereport.Returned}[index%3]
		}},
		"in shared writes": {third: "amq.direct", left: 60, more: true, fates: func(index int) routereport.Fate {
			return []routereport.Fate{routereport.Confirmed, routereport.Confirmed, routereport.Returned}[index%3]
		}},
		"one is missing": {third: "gone", err: `exchange "gone"`, left: 2, fates: func(index int) routereport.Fate {
			return []routereport.Fate{routereport.Confirmed, routereport.Confirmed, routereport.Unanswered, routereport.Unsent}[min(index, 3)]
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newClient(t)
			c.declare(t, "q", nil)
			router, err := NewRouter(Config{URL: c.node.URL(c.vhost)})
			must(t, err)
			defer router.Close()

			route := action.Route{Queue: "q", OwnExchange: true, InFlight: n, ExchangeOf: func(index int) (string, bool) {
				return []string{"", "", tc.third}[index%3], index%3 == 1
			}}
			m := action.Message{RoutingKey: []byte("q"), Header: []byte{1: 60, 12: 0x10, 14: 2}} // persistent, so confirms come late
			m.More = tc.more
			told := 0
			err = router.Send(t.Context(), route, slices.Values(slices.Repeat([]action.Message{m}, n)), func(o routereport.Outcome) {
				told++
				if want := tc.fates(o.Index); o.Fate != want {
					t.Errorf("got %+v, want fate %d", o, want)
				}
			})

			if told != n || (err == nil) != (tc.err == "") || (err != nil && !strings.Contains(err.Error(), tc.err)) {
				t.Errorf("got %d outcomes and error %v, want %d and %q", told, err, n, tc.err)
			}
			c.ready(t, "q", tc.left)
		})
	}
}
