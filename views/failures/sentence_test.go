package failures

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
)

// A cause with an old backlog must not look new because a few later messages have a time.
func TestTheTimeOfAFewIsNotGivenForAll(t *testing.T) {
	now := time.Date(2027, 1, 4, 16, 54, 0, 0, time.UTC)
	c := clock{now, time.UTC}

	var cause CausePage
	cause.Timeline = query.Timeline{Count: 72, First: now, Last: now, NoTime: query.NoTime{Count: 69}}
	if got := fmt.Sprint(lead(&cause, c)); !strings.Contains(got, "Only 3 of these can be dated") || strings.Contains(got, "This failed at") {
		t.Errorf("got %s, want the time of 3 messages", got)
	}
	if got, want := c.when(&cause.Group, true), "last 16:54 today"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}

	page := Page{Groups: []Group{cause.Group}, Failed: 72, Matched: 72, Complete: true, NoTime: query.Count{Matched: 69}}
	if got, want := page.note(), "72 failed messages."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestATimeOfSendingIsNoTimeOfFailure(t *testing.T) {
	now := time.Date(2027, 1, 4, 4, 6, 0, 0, time.UTC)
	c := clock{now, time.UTC}

	for _, trend := range []Trend{{}, {New: true}, {New: true, Ended: true}, {Since: now}, {Since: now, Until: now}} {
		var cause CausePage
		cause.Timeline = query.Timeline{Count: 29, First: now, Last: now}
		cause.Trend = trend
		cause.TimesOf = query.TimesOfSending

		if got := fmt.Sprint(lead(&cause, c)); !strings.Contains(got, "sent at") || strings.Contains(got, "failed at") {
			t.Errorf("%+v: got %s, want the time of sending", trend, got)
		}
		if got := c.when(&cause.Group, true); !strings.Contains(got, "sent") {
			t.Errorf("%+v: got %q, want the time of sending", trend, got)
		}
	}
}

func TestALeadHasTheCountsOfItsExplanation(t *testing.T) {
	now := time.Date(2027, 1, 4, 4, 6, 0, 0, time.UTC)
	isNull := []Clause{{Path: "vat", Says: "is null"}}

	for want, g := range map[string]Group{
		"In 60 of the 70 messages of that time, vat is null. At other times, that holds for 2 of 30.": {
			Trend: Trend{Since: now}, Explained: Part{Count: 100, During: 70}, Explanations: []Explanation{{Clauses: isNull, Count: 62, During: 60}},
		},
		"In all 100 messages, vat is null.": {
			Trend: Trend{Since: now}, Explained: Part{Count: 100, During: 70}, Common: true,
			Explanations: []Explanation{{Clauses: isNull, Count: 100, During: 70, Blank: true}},
		},
		"In the only message, vat is null.": {
			Explained: Part{Count: 1}, Common: true, Explanations: []Explanation{{Clauses: isNull, Count: 1, Blank: true}},
		},
	} {
		g.Timeline = query.Timeline{Count: g.Explained.Count, First: now, Last: now}
		if got := lead(&CausePage{Group: g}, clock{now, time.UTC}).String(); !strings.HasSuffix(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
