package query

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"testing"
)

// sameInspections checks that the index gives the synopses that the messages give, and that the wanted ones are shown.
func sameInspections(t *testing.T, p Part) {
	t.Helper()
	for _, by := range []*Operand{nil, operand(t, "$failure.reason")} {
		causes, err := Parts{p}.Causes(t.Context(), by, Axis{}, 0)
		if err != nil {
			t.Fatal(err)
		}
		groups := slices.SortedFunc(maps.Keys(causes.Groups), Cause.Compare)
		groups = groups[:len(groups)-len(groups)/3] // some failures are in none

		plain := p
		plain.Request.plain = true
		got, want := inspections(t, p, by, groups), inspections(t, plain, by, groups)
		if len(got) != len(want) {
			t.Fatalf("%s by %v: %d messages, want %d", p.Filter, by, len(got), len(want))
		}
		for seq := range want {
			if got[seq] != want[seq] {
				t.Fatalf("%s by %v: message %d is %s, want %s", p.Filter, by, seq, got[seq], want[seq])
			}
		}
	}
}

// inspections describes each match, and wants every second one.
func inspections(t *testing.T, p Part, by *Operand, groups []Cause) map[uint64]string {
	t.Helper()
	var mu sync.Mutex
	described := map[uint64]string{}
	describe := func(s *Synopsis, more ...any) {
		mu.Lock()
		defer mu.Unlock()
		described[s.Seq] += fmt.Sprintf("%t %v %q %d %t %s;", s.Failed, s.Groups, s.Queue, s.Second, s.NoTime, more)
	}

	wanted := func(s *Synopsis) bool {
		describe(s)
		return s.Seq%2 == 0
	}
	visit := func(i *Inspection) {
		exchange, key := i.Route()
		describe(&i.Synopsis, exchange, key, i.TimeOf())
	}
	if err := (Parts{p}).Inspect(t.Context(), by, groups, wanted, func() func(*Inspection) { return visit }); err != nil {
		t.Fatal(err)
	}
	return described
}
