package sources

import (
	"slices"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
)

func TestTogether_SaysOfCopiesWhatEachQueueDoes(t *testing.T) {
	bypassed := &source.Following{Bypass: &source.Bypass{}}
	for name, c := range map[string]struct {
		following *source.Following
		copying   source.Copying
		partial   bool
	}{
		"all is copied":          {&source.Following{}, source.Copying{}, false},
		"some passed earlier":    {&source.Following{}, source.Copying{Missed: 3}, false},
		"some still pass":        {bypassed, source.Copying{Missed: 3}, true},
		"a binding is left out":  {&source.Following{}, source.Copying{Missed: 3, Skipped: 1}, true},
		"the copy has run over":  {&source.Following{}, source.Copying{Overflowed: true}, true},
		"an explicit copy lacks": {nil, source.Copying{Missed: 3}, true},
	} {
		one := source.Status{Mode: source.Copy, State: source.Consuming, Following: c.following, Copying: &c.copying}
		sum := together([]Named{{Name: "pricing.rpc", Status: one}, {Name: "other"}})

		noted := slices.Contains(sum.Notes, "Only a part of the traffic is copied of: pricing.rpc.")
		if noted != c.partial || sum.StillMisses() != c.partial || one.StillMisses() != c.partial {
			t.Errorf("%s: got the note %t, %t for all and %t for the queue, want %t", name, noted, sum.StillMisses(), one.StillMisses(), c.partial)
		}
		if sum.Unseen().Missed != one.Unseen().Missed {
			t.Errorf("%s: the coverage of all queues differs from that of the queue", name)
		}
	}
}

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
