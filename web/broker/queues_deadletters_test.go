package broker

import (
	"testing"
)

func TestUnreadCopies_Since(t *testing.T) {
	t.Parallel()
	first := UnreadCopies{Depth: 10, Surplus: 2}

	for name, test := range map[string]struct{ depth, surplus, want int }{
		"the home's statistics lack five arrivals": {15, 7, 2},
		"the home has five arrivals":               {15, 2, 2},
		"the home was purged":                      {10, 10, 10},
		"the home was purged after five arrivals":  {15, 15, 10},
		"the copies were deleted":                  {8, 0, 0},
	} {
		later := UnreadCopies{Depth: test.depth, Surplus: test.surplus}
		if got := later.Since(first).Surplus; got != test.want {
			t.Errorf("%s: got a surplus of %d, want %d", name, got, test.want)
		}
	}
}

func TestTheCommandForCopiesQuotesItsNames(t *testing.T) {
	remedies := Remedies{SomeCopies: "send QUEUE where FILTER", AllCopies: "send QUEUE", OtherVHost: "in NAME"}
	for _, c := range []struct{ vhost, queue, origin, want string }{
		{"", "all.dlq", "pay", `send all.dlq where "x-death[0].queue = 'pay'"`},
		{"a b", "a;b", "", `send 'base64(YTti)' in 'a b'`},
		{"", "q", "$", `their filter is "x-death[0].queue = '$'"; send q where 'base64(eC1kZWF0aFswXS5xdWV1ZSA9ICckJw)'`},
	} {
		if got := remedies.forCopies(c.vhost, c.queue, c.origin); got != c.want {
			t.Errorf("got %s, want %s", got, c.want)
		}
	}
}
