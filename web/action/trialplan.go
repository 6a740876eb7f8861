package action

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/headerglass/headerglass/fieldtable/plural"
)

// planTrial chooses the messages of the trial. Each target gets one as far as they last, and
// the others are spread evenly.
func planTrial(x *run, count int) *trial {
	t := &trial{x: x, size: min(x.Trial, count)}
	t.rest = count - t.size

	var targets []*trialTarget
	for _, q := range x.sending() {
		for _, to := range q.plan.targets {
			if len(to.items) > 0 {
				targets = append(targets, &trialTarget{*to, q})
			}
		}
	}

	shares := make([]int, len(targets))
	for range t.size {
		neediest := 0
		for i, to := range targets {
			if len(to.items)*shares[neediest] > len(targets[neediest].items)*shares[i] {
				neediest = i
			}
		}
		shares[neediest]++
	}
	for i, to := range targets {
		first := *to
		first.items = nil
		for n := range shares[i] {
			it := to.items[(2*n+1)*len(to.items)/(2*shares[i])]
			first.items, t.blind = append(first.items, it), cmp.Or(t.blind, it.blind)
		}
		if shares[i] == 0 {
			t.blind = cmp.Or(t.blind, fmt.Sprintf("the trial is too small to include queue %q", to.queue))
			continue
		}
		t.targets = append(t.targets, &first)
	}
	if slices.ContainsFunc(t.targets, func(to *trialTarget) bool { return !to.from.readWhole }) {
		t.blind = "the queue was not read whole or has other consumers, so what comes back may not be seen"
	}
	return t
}

// describe returns the trial's line in the plan.
func (t *trial) describe() string {
	x := t.x
	line := fmt.Sprintf("Trial: %s first, spread over the selection. ", plural.Of(t.size, "message"))
	if t.blind != "" {
		line += fmt.Sprintf("A failure could go unnoticed within %s, since %s. The trial therefore stops before the rest.", x.trialWait(), t.blind)
	} else if x.ConfirmRest {
		line += fmt.Sprintf("If consumers take them and none comes back within %s, you are asked about the rest.", x.trialWait())
	} else {
		line += fmt.Sprintf("If consumers take them and none comes back within %s, the rest follows.", x.trialWait())
	}
	return line
}

// blindness returns why a second failure of the message might not be back in the queue within the wait, or "".
func (x *preparer) blindness(ctx context.Context, out *outgoing) string {
	t := out.trail
	rejectedThere := slices.ContainsFunc(t.deaths, func(d death) bool { return d.rejected() && d.queue == out.queue })
	parked := t.parkedByFramework() && (!t.failure.NamesQueue() || t.failure.Queue == out.queue)
	if !rejectedThere && !parked && !slices.Contains(x.deadLettersTo(ctx, out.queue, t.published("", out.key)), x.Queue) {
		return fmt.Sprintf("neither a dead-letter exchange of queue %q nor a framework is known to bring failures here", out.queue)
	}
	retries, known := x.retryTime(ctx, t, out.queue)
	switch {
	case !known:
		return "its retries wait for a time that is not known"
	case retries >= x.trialWait():
		return fmt.Sprintf("its retries took %s", retries)
	}
	return ""
}

// retryTime returns how long the message has waited between its attempts the first time.
func (x *preparer) retryTime(ctx context.Context, t *trail, target string) (total time.Duration, known bool) {
	number := func(header string) uint64 {
		v, _ := t.headers.Get(header)
		n, _ := v.Uint64()
		text, _ := textIn(t.headers, header)
		parsed, _ := strconv.ParseUint(text, 10, 16)
		return min(max(n, parsed), 1<<10)
	}
	if number("MT-Redelivery-Count") > 0 || (isCeleryTask(t.headers) && number("retries") > 0) {
		return 0, false
	}
	// By default NServiceBus waits 10 seconds longer before each delayed retry.
	n := time.Duration(number("NServiceBus.Retries")) // #nosec G115 -- small
	total = 5 * n * (n + 1) * time.Second
	for _, d := range t.deaths {
		if d.reason != "expired" || d.queue == target {
			continue
		}
		wait := cmp.Or(d.expiration, x.deadLettering(ctx, d.queue).TTL, symfonyDelay(d.queue))
		if wait == 0 {
			return 0, false
		}
		total += min(wait, time.Hour) * time.Duration(min(max(d.count, 1), 1<<10)) // #nosec G115 -- small
	}
	return total, true
}

// symfonyDelay reads the name of a delay queue, which is gone soon after its use. A message records only its last
// delay, and by default each is twice as long as the one before.
func symfonyDelay(queue string) time.Duration {
	found := regexp.MustCompile(`^delay_.*_(\d{1,9})_retry$`).FindStringSubmatch(queue)
	if found == nil {
		return 0
	}
	ms, _ := strconv.Atoi(found[1])
	return 2 * time.Duration(ms) * time.Millisecond
}
