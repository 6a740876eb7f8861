package readcost

import (
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// wantReason takes part of the reason, or "" for none.
func wantReason(t *testing.T, name, got, want string) {
	t.Helper()
	if (got == "") != (want == "") || !strings.Contains(got, want) {
		t.Errorf("%s: got %q, want %q", name, got, want)
	}
}

func TestFurtherReadsOfADescribedQueue(t *testing.T) {
	for finding, want := range map[source.Finding]string{
		{Risk: source.RiskSharedQueue, Known: true}:                     "in use",
		{Risk: source.RiskRedeliveryCount, Known: true}:                 "counts as a delivery",
		{Risk: source.RiskRedeliveryCount, Known: true, Accepted: true}: "counts as a delivery",
		{Risk: source.RiskUnknownLimit}:                                 "may count",
		{Risk: source.RiskDelayedRetry, Known: true}:                    "starts the retry delay",
		{Risk: source.RiskDelayedRetry}:                                 "may start",
		{Risk: source.RiskFederated}:                                    "",
	} {
		q := Describe(&source.Status{Preflight: source.Preflight{Findings: []source.Finding{finding}}})
		again := q.Rereading(func() bool { return false })

		wantReason(t, string(finding.Risk), again.Reason, want)
		if spends := want == "counts as a delivery"; again.Spends != spends {
			t.Errorf("%+v: got Spends %t, want %t", finding, again.Spends, spends)
		}
		if on := q.ReadingOn(false, false); on != again {
			t.Errorf("%+v: reading on costs %+v, but rereading %+v", finding, on, again)
		}
	}
}

func TestNothingIsFreeInAQueueThatNobodyHasDescribed(t *testing.T) {
	if (Queue{}).ReadingOn(false, false).Free() {
		t.Error("got a free read, want a cost")
	}
}

func TestOnlyAClassicQueueIsKnownToKeepItsOrder(t *testing.T) {
	for kind, want := range map[string]struct{ priorities, earlyRequeue string }{
		"classic": {},
		"quorum":  {"higher priority", "still held"},
		"":        {"higher priority", "still held"},
	} {
		q := Queue{Type: kind, InUse: routing.No, Counts: routing.No, Delays: routing.No}

		wantReason(t, kind+", priorities", q.Rereading(func() bool { return true }).Reason, want.priorities)
		wantReason(t, kind+", an early requeue", q.ReadingOn(true, false).Reason, want.earlyRequeue)
		wantReason(t, kind+", unread messages ahead", q.ReadingOn(false, true).Reason, "would mark")
	}
}

func TestObstacleTo(t *testing.T) {
	warning := []source.Finding{{Risk: source.RiskSingleActive, Verdict: source.Warn, Known: true}}
	refusal := []source.Finding{{Risk: source.RiskRedeliveryCount, Verdict: source.Refuse, Known: true}}
	accepted := []source.Finding{{Risk: source.RiskRedeliveryCount, Verdict: source.Warn, Known: true, Accepted: true}}

	for name, c := range map[string]struct {
		queue    source.Queue
		findings []source.Finding
		want     string
	}{
		"nothing known against it":  {},
		"beside a consumer":         {source.Queue{HoldsDeadLetters: true, Consumers: 1}, nil, "in use"},
		"beside a poller":           {source.Queue{Polled: true}, nil, "polled"},
		"a delay queue":             {source.Queue{Delays: true}, nil, "delay queue"},
		"a warning":                 {source.Queue{}, warning, "single active"},
		"a warning on dead letters": {source.Queue{HoldsDeadLetters: true}, warning, ""},
		"a refusal on dead letters": {source.Queue{HoldsDeadLetters: true}, refusal, "counts as a delivery"},
		"an accepted risk":          {source.Queue{}, accepted, ""},
	} {
		wantReason(t, name, ObstacleTo(&c.queue, source.Preflight{Findings: c.findings}).Reason, c.want)
	}
}
