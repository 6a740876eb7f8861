package action

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/web/internal/actionplan"
)

// acksUnseen is why no trial passes without statistics: a queue has none ready while they lie in a prefetch buffer.
const acksUnseen = "only the management API shows whether a consumer has acknowledged a message, or just holds it"

// trialVerdict is the result of a trial, with what was seen.
type trialVerdict struct {
	result actionplan.TrialResult
	lines  []string
	// suspicious says that there was a sign of a failure, so that not even a person is offered the rest.
	suspicious bool
}

func (t *trial) verdict() trialVerdict {
	if back := t.samples.back(); back.Total > 0 {
		return trialVerdict{result: actionplan.CameBack, lines: append(back.Lines("of the trial came back"), t.samples.doubts()...)}
	}

	cannotTell := []string{fmt.Sprintf("The trial cannot tell whether its %s succeeded.", plural.Of(len(t.samples.sent), "message"))}
	if doubts := t.doubts(); len(doubts) > 0 {
		return trialVerdict{result: actionplan.CannotTell, lines: slices.Concat(cannotTell, doubts), suspicious: true}
	}
	if why := t.whyBlind(); why != "" {
		unnoticed := []string{"A failure could have gone unnoticed, since " + why + "."}
		return trialVerdict{result: actionplan.CannotTell, lines: slices.Concat(cannotTell, unnoticed, t.evidence())}
	}
	return trialVerdict{result: actionplan.NoneCameBack, lines: t.evidence()}
}

// doubts describes what may be a failure of the trial's messages, but may also be other traffic.
func (t *trial) doubts() []string {
	lines := t.samples.doubts()
	for _, queue := range t.failures {
		lines = append(lines, queue.doubts()...)
	}
	for _, queue := range t.retries {
		if queue.suspicious(time.Now(), t.trialWait()) {
			lines = append(lines, queue.describe()+" The trial's messages may be among them.")
		}
	}
	for _, target := range t.targets {
		lines = append(lines, target.doubts(t.trialWait())...)
	}
	return lines
}

func (t *trial) whyBlind() string {
	why := t.blind
	for _, target := range t.targets {
		if !target.hasAPI {
			why = cmp.Or(why, acksUnseen)
		} else if !target.proof.Collected() {
			why = cmp.Or(why, fmt.Sprintf("the management API gave no statistics of queue %q", target.name.queue))
		}
	}
	for _, queue := range t.retries {
		if queue.uncounted {
			why = cmp.Or(why, fmt.Sprintf("retry queue %s could not be counted", queue.label))
		}
	}
	return why
}

// evidence describes a trial in which nothing looked like a failure.
func (t *trial) evidence() []string {
	lines := []string{t.consumption()}
	for _, target := range t.targets {
		if target.proof.Collected() {
			lines = append(lines, target.describe())
		}
		if target.hidesRetries == yes {
			lines = append(lines, fmt.Sprintf("Queue %q hides requeued messages until their retry, so those also look taken.", target.name.queue))
		}
		if target.hidesRetries == unknown {
			lines = append(lines, fmt.Sprintf("If queue %q has a delayed retry, as a policy can set, requeued messages also look taken.",
				target.name.queue))
		}
	}
	for _, queue := range t.retries {
		if !queue.uncounted {
			lines = append(lines, queue.describe())
		}
	}
	return lines
}

func (t *trial) consumption() string {
	size := len(t.samples.sent)
	subject := fmt.Sprintf("The %s of the trial %s", plural.Of(size, "message"), plural.Verb(size, "was", "were"))
	switch {
	case slices.ContainsFunc(t.targets, func(w *targetWatch) bool { return !w.proof.Collected() }):
		return fmt.Sprintf("%s taken, and none came back within %s. That does not prove success.", subject, t.trialWait())
	case slices.ContainsFunc(t.targets, func(w *targetWatch) bool { return !w.proof.Drained() }):
		return fmt.Sprintf("%s delivered, by the broker's statistics, and none came back within %s. "+
			"The consumers have acknowledged enough messages, but may still hold these.", subject, t.trialWait())
	}
	return fmt.Sprintf("%s acknowledged, by the broker's statistics, and none came back within %s.", subject, t.trialWait())
}
