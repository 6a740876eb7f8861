package readcost

import (
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
)

func TestOf(t *testing.T) {
	warning := []source.Finding{{Risk: source.RiskSingleActive, Verdict: source.Warn, Known: true}}
	refusal := []source.Finding{{Risk: source.RiskRedeliveryCount, Verdict: source.Refuse, Known: true}}
	accepted := []source.Finding{{Risk: source.RiskRedeliveryCount, Verdict: source.Warn, Known: true, Accepted: true}}

	for name, c := range map[string]struct {
		Read
		want string // part of the reason; empty: free
	}{
		"nothing known against it":    {Read{}, ""},
		"beside a consumer":           {Read{Ordered: true, DeadLetters: true, InUse: true}, "in use"},
		"beside a poller":             {Read{Ordered: true, Polled: true}, "polled"},
		"a delay queue":               {Read{Ordered: true, DelayQueue: true}, "delay queue"},
		"a warning":                   {Read{Ordered: true, Findings: warning}, "single active"},
		"a warning on dead letters":   {Read{Ordered: true, Findings: warning, DeadLetters: true}, ""},
		"a refusal on dead letters":   {Read{Ordered: true, Findings: refusal, DeadLetters: true}, "counts as a delivery"},
		"an accepted risk":            {Read{Ordered: true, Findings: accepted, Counts: true}, ""},
		"the same for a further read": {After(&source.Status{Preflight: source.Preflight{Findings: accepted}}), "counts as a delivery"},
		"an unknown count":            {Read{MayCount: true}, "may count"},
		"a delay":                     {Read{Delays: true}, "starts the retry delay"},
		"an unknown delay":            {Read{MayDelay: true, DeadLetters: true}, "may start"},
		"priorities":                  {Read{Prioritized: true}, "higher priority"},
		"an early requeue":            {Read{PartlyRequeued: true}, "still held"},
		"unread messages ahead":       {Read{UnreadAhead: true, KeepsPlaces: true, DeadLetters: true}, "would mark"},
		"first jobs":                  {Read{JustFilled: true}, "polls"},
		"first dead letters":          {Read{JustFilled: true, DeadLetters: true}, ""},
		"both in a classic queue":     {Read{Prioritized: true, PartlyRequeued: true, KeepsPlaces: true}, ""},
	} {
		if got := Of(c.Read); got.Free() != (c.want == "") || !strings.Contains(got.Reason, c.want) {
			t.Errorf("%s: got %+v, want %q", name, got, c.want)
		}
	}
}

func TestPrecautions(t *testing.T) {
	for _, c := range []struct {
		Read
		want Precaution
	}{
		{Read{JustFilled: true}, Wait},
		{Read{Ordered: true, MayDelay: true, FirstUnmarked: true}, RequeueFirst},
		{Read{Ordered: true, MayDelay: true}, 0},
		{Read{Ordered: true, FirstUnmarked: true}, 0},
		{Read{Ordered: true, MayDelay: true, FirstUnmarked: true, DeadLetters: true}, 0},
	} {
		if got := Of(c.Read).Precaution; got != c.want {
			t.Errorf("%+v: got precaution %d, want %d", c.Read, got, c.want)
		}
	}
}

func TestAfter(t *testing.T) {
	for finding, want := range map[source.Finding]Read{
		{Risk: source.RiskSharedQueue, Known: true}:     {InUse: true},
		{Risk: source.RiskRedeliveryCount, Known: true}: {Counts: true},
		{Risk: source.RiskUnknownLimit}:                 {MayCount: true},
		{Risk: source.RiskDelayedRetry, Known: true}:    {Delays: true},
		{Risk: source.RiskDelayedRetry}:                 {MayDelay: true},
		{Risk: source.RiskFederated}:                    {},
	} {
		status := source.Status{Preflight: source.Preflight{Findings: []source.Finding{finding}}}
		if got, want := Of(After(&status)), Of(want); got != want {
			t.Errorf("%+v: got %+v, want %+v", finding, got, want)
		}
	}
}
