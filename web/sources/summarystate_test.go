package sources

import (
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
)

func TestTogether_LoadsWhileAnySourceDoes(t *testing.T) {
	peek := func(state source.State, unread uint64, trouble string) source.Status {
		return source.Status{Mode: source.Peek, State: state, Unread: unread, Error: trouble}
	}
	refused := peek(source.Stopped, 4, "refused")
	refused.Preflight.Verdict = source.Refuse
	states := map[string]struct {
		status source.Status
		loads  bool
	}{
		"connecting":   {peek(source.Connecting, 0, ""), true},
		"filling":      {peek(source.Consuming, 3, ""), true},
		"replaying":    {source.Status{Mode: source.Replay, State: source.Replaying}, true},
		"read":         {peek(source.Consuming, 0, ""), false},
		"window full":  {peek(source.WindowFull, 9, ""), false},
		"refused":      {refused, false},
		"reconnecting": {peek(source.Reconnecting, 2, "connection refused"), false},
		"behind drain": {source.Status{Mode: source.Drain, State: source.Consuming, Unread: 5}, false},
	}
	for first, a := range states {
		for second, b := range states {
			sum := together([]Named{{Name: "a", Status: a.status}, {Name: "b", Status: b.status}})
			if want := a.loads || b.loads; sum.Loading() != want {
				t.Errorf("%s and %s: loading is %t, want %t", first, second, !want, want)
			}
		}
	}
}
