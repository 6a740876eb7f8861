package reading

import (
	"testing"
	"time"
)

func TestOpeningUse(t *testing.T) {
	collected := func(s Statistics) Statistics {
		s.Answered = true
		s.Collected = true
		return s
	}
	subscribed := Count{Ready: 5, Consumers: 1}
	worker := collected(Statistics{WorkerNodes: []string{"a"}})
	polling := collected(Statistics{EmptyGets: 40, EmptyGetsEver: 400})
	stopped := collected(Statistics{EmptyGetsEver: 400, SinceGet: time.Minute})
	acked := collected(Statistics{RecentAck: true, SinceGet: time.Minute})
	const ackedSign = "messages were acknowledged in the minute before it was opened"
	const heldSign = "another client held messages unacked when it was opened"

	for name, c := range map[string]struct {
		Opening
		want Use
	}{
		"unused":              {Opening{Statistics: collected(Statistics{})}, Use{}},
		"unused, without API": {Opening{}, Use{}},
		"a subscriber":        {Opening{Count: subscribed, Statistics: worker}, Use{Sign: subscribedSign}},
		"a poller":            {Opening{Statistics: polling}, Use{Sign: pollerSign}},
		"a stopped poller":    {Opening{Statistics: stopped}, Use{Sign: pastPollerSign}},
		"recent acks":         {Opening{Statistics: acked}, Use{Sign: ackedSign}},
		"our own acks":        {Opening{Statistics: collected(Statistics{RecentAck: true, OwnAction: true})}, Use{}},
		"a person, long ago":  {Opening{Statistics: collected(Statistics{EmptyGets: 1, SinceGet: 40 * time.Second})}, Use{}},

		"a visitor":                {Opening{Count: subscribed}, Use{Sign: subscribedSign, Passing: true}},
		"a visitor that stays":     {Opening{Count: subscribed, Waited: 4 * time.Second}, Use{Sign: subscribedSign}},
		"one that may get a name":  {Opening{Count: subscribed, Statistics: collected(Statistics{}), Waited: 4 * time.Second}, Use{Sign: subscribedSign, Passing: true}},
		"one that has got no name": {Opening{Count: subscribed, Statistics: collected(Statistics{}), Waited: 8 * time.Second}, Use{Sign: subscribedSign}},
		"another headerglass":      {Opening{Count: subscribed, Statistics: collected(Statistics{ListsHeaderglass: true, Unacked: 3})}, Use{}},
		"a requeue in progress":    {Opening{Statistics: collected(Statistics{Unacked: 3})}, Use{Sign: heldSign, Passing: true}},
		"a client that holds on":   {Opening{Statistics: collected(Statistics{Unacked: 3}), Waited: 4 * time.Second}, Use{Sign: heldSign}},

		"dead letters with a subscriber": {Opening{Role: DeadLetters, Count: subscribed, Statistics: worker}, Use{Sign: subscribedSign}},
		"dead letters with a visitor":    {Opening{Role: DeadLetters, Count: subscribed}, Use{}},
		"dead letters with a poller":     {Opening{Role: DeadLetters, Statistics: polling}, Use{}},
		"dead letters after a redrive":   {Opening{Role: DeadLetters, Statistics: acked}, Use{}},

		"an ambiguous name, polled":      {Opening{Role: MaybeDeadLetters, Statistics: polling}, Use{Sign: pollerSign}},
		"an ambiguous name, polled once": {Opening{Role: MaybeDeadLetters, Statistics: stopped}, Use{Sign: pastPollerSign, UnlessFailed: true}},
		"an ambiguous name, visited":     {Opening{Role: MaybeDeadLetters, Count: subscribed}, Use{Sign: subscribedSign, UnlessFailed: true}},
	} {
		if got := c.Use(time.Unix(1e9, 0)); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func TestAFailureRefutesTheSignsOfARedrive(t *testing.T) {
	use := Use{Sign: pastPollerSign, UnlessFailed: true}
	if got := use.After(FirstMessage{Publisher: Symfony, Failed: true, AtRest: true}); got != "" {
		t.Errorf("after a failure: got %q, want no sign", got)
	}
	if got := use.After(FirstMessage{}); got == "" {
		t.Error("after an ordinary message: got no sign")
	}
}
