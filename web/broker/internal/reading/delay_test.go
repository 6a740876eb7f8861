package reading

import (
	"testing"
	"time"
)

// requeueWith repeats the last count until the Requeue has ended. The first is that while the message is held.
func requeueWith(check *DelayCheck, counts []Count) *Requeue {
	if len(counts) == 0 {
		return &Requeue{}
	}

	now := time.Unix(1e9, 0)
	r := check.Begin(now, counts[0])
	for i := 1; !r.Ended(now, counts[min(i, len(counts)-1)]); i++ {
		now = now.Add(10 * time.Millisecond)
	}
	return r
}

func TestDelayCheck(t *testing.T) {
	held := Count{Ready: 9, Consumers: 1}
	shared := Count{Ready: 9, Consumers: 2}

	for name, c := range map[string]struct {
		counts []Count
		// requeues is how many unmarked first messages are requeued, and missing the verdict on the last.
		requeues int
		missing  bool
	}{
		"it stays away":              {[]Count{held, held, {Ready: 9}}, 1, true},
		"others arrive later":        {[]Count{held, {Ready: 9}, {Ready: 12}}, 1, true},
		"arrivals make up for it":    {[]Count{held, {Ready: 10}}, 3, true},
		"no count is allowed":        {nil, 3, true},
		"a poller takes few jobs":    {[]Count{held, {Ready: 9}, {Ready: 8}}, 3, true},
		"it takes them fast":         {[]Count{held, {Ready: 9}, {Ready: 5}, {Ready: 1}}, 1, false},
		"a publisher hides a poller": {[]Count{held, {Ready: 10}, {Ready: 9}}, 2, false},
		"or one that holds a job":    {[]Count{held, {Ready: 10}, {Ready: 10, Consumers: 1}}, 2, false},
		"beside a stuck worker":      {[]Count{shared, {Ready: 9, Consumers: 1}}, 2, true},
		"back beside a worker":       {[]Count{shared, {Ready: 9, Consumers: 1}, {Ready: 10, Consumers: 1}}, 1, false},
	} {
		var check DelayCheck
		requeues, missing := 0, false
		for !missing && check.Requeues(FirstMessage{}, Work) {
			requeues++
			missing = check.Missing(requeueWith(&check, c.counts))
		}
		if requeues != c.requeues || missing != c.missing {
			t.Errorf("%s: got %d requeues and missing %t, want %d and %t", name, requeues, missing, c.requeues, c.missing)
		}
	}
}

func TestDelayCheckEndsWhenTheMessageIsBack(t *testing.T) {
	var check DelayCheck
	held := Count{Ready: 9, Consumers: 1}
	if check.Missing(requeueWith(&check, []Count{held, held, {Ready: 10}})) {
		t.Fatal("a count that overtook the requeue was believed")
	}
	if check.Requeues(FirstMessage{Marked: true}, Work) || check.Requeues(FirstMessage{}, Work) {
		t.Error("the check goes on, want it to be over")
	}
}

func TestDelayCheckSparesDeadLettersAndMarkedMessages(t *testing.T) {
	for _, c := range []struct {
		first FirstMessage
		role  Role
		want  bool
	}{
		{FirstMessage{Marked: true}, Work, false},
		{FirstMessage{}, DeadLetters, false},
		{FirstMessage{Failed: true, AtRest: true}, Work, false},
		{FirstMessage{Failed: true}, MaybeDeadLetters, false},
		{FirstMessage{}, MaybeDeadLetters, true},
		{FirstMessage{Failed: true}, Work, true},
	} {
		if got := new(DelayCheck).Requeues(c.first, c.role); got != c.want {
			t.Errorf("%+v in role %d: got %t, want %t", c.first, c.role, got, c.want)
		}
	}
}
