package broker

import "testing"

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
