package web

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// largeBroker has 5,000 queues, of which only the last holds messages.
type largeBroker struct {
	Overview
	listings int
}

func (*largeBroker) Management(context.Context) error { return nil }

func (*largeBroker) SourceOf(_, _ string) string { return "" }

func (b *largeBroker) DeadLetters(context.Context) (source.DeadLetters, error) {
	b.listings++
	all := source.DeadLetters{Others: map[string]int{"v0": 2500, "v1": 2500}}
	for i := range 5000 {
		all.Rest = append(all.Rest, source.QueueInVHost{Queue: source.Queue{Name: fmt.Sprint("q", i)}, VHost: fmt.Sprint("v", i%2)})
	}
	all.Rest[4999].Ready = 1
	return all, nil
}

func TestQueuePageOfALargeBroker(t *testing.T) {
	broker := &largeBroker{}
	f := picking(t, &fakePicker{})
	f.cfg.Overview = broker

	f.get("/dead-letters").want(http.StatusOK).wantText("500 of 5,000 are shown", ">q4999<", "no consumer", "counted")
	f.get("/queues?name=Q400").want(http.StatusOK).wantText("11 of 5,000 queues", ">q4000<", ">q4001<")
	for range 3 {
		f.get("/queues", "Headerglass-Refresh", "1").wantText(">q4999<")
	}
	if broker.listings != 2 {
		t.Errorf("got %d listings, want one for each of the 2 requests of a person", broker.listings)
	}
}

func TestQueuesAreSortedBeforeTheListIsCut(t *testing.T) {
	broker := &largeBroker{}
	f := picking(t, &fakePicker{})
	f.cfg.Overview = broker

	for sortby, first := range map[string]string{"": "q4999", "messages": "q0", "name": "q0", "name:desc": "q999", "use:desc": "q4999"} {
		page := f.get("/queues?sortby="+sortby, "Headerglass-Refresh", "1").want(http.StatusOK)
		_, rows, _ := strings.Cut(string(page.body), "<tbody>")
		if row, _, _ := strings.Cut(rows, "</tr>"); !strings.Contains(row, ">"+first+"<") {
			t.Errorf("sorted by %q, the first row is %s, want %s", sortby, row, first)
		}
	}
	if broker.listings != 1 {
		t.Errorf("got %d listings, want 1 for all orders", broker.listings)
	}

	f.get("/queues?name=q4&sortby=name").wantText(`href="/queues?name=q4&amp;sortby=name%3Adesc#other-queues-name"`)
	f.get("/queues?sortby=colour").want(http.StatusBadRequest)
}

func TestFailuresTabIsHiddenOnlyIfNothingHasFailed(t *testing.T) {
	status := source.Status{Name: "orders", Mode: source.Peek, State: source.WindowFull, ObservedAt: noon}
	f := newFixture(t, func(c *Config, _ *archive.Config) {
		c.Sources[0].Status = func() source.Status { return status }
	})
	expect := func(when string, want bool) {
		t.Helper()
		if got := !strings.Contains(string(f.get("/?view=list").body), `by cause" hidden`); got != want {
			t.Errorf("%s: the tab is shown: %t, want %t", when, got, want)
		}
	}
	addHealthy := func() {
		for range 300 {
			f.add(message{headers: table("tenant", "acme")})
		}
	}

	addHealthy()
	expect("all are healthy", false)

	status.Unread = 5
	expect("some are unread", true)

	status.Unread = 0
	f.add(message{headers: table("x-exception-message", "no", "x-exception-stacktrace", "java.lang.Error: no")})
	addHealthy()
	expect("one has failed", true)

	if n := f.FullDecodes(); n > 0 {
		t.Errorf("%d tables were decoded, want none", n)
	}
}

func TestAClickAsksOnlyWhereReadingHasACost(t *testing.T) {
	const opens = "/s/opened/"
	const asks = "/queues?look=orders.dlq"

	for name, tc := range map[string]struct {
		checked source.Preflight
		want    string
	}{
		"idle":         {source.Preflight{}, opens},
		"copied":       {source.Preflight{Consumers: 1, Copies: true}, opens},
		"not copied":   {source.Preflight{Consumers: 1}, opens},
		"a known risk": {source.Preflight{Findings: []source.Finding{{Verdict: source.Warn, Known: true}}}, asks},
		"refused":      {source.Preflight{Verdict: source.Refuse}, asks},
	} {
		t.Run(name, func(t *testing.T) {
			f := picking(t, &fakePicker{checked: tc.checked})
			f.pick(nil, "token", f.token, "do", "open-if-free", "queue", "orders.dlq").wantHeader("Location", tc.want)
		})
	}
}
