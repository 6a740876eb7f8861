package main

import (
	"context"
	"sync/atomic"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker"
)

// redriveDeadLetters carries out redrive --dead-letters.
func redriveDeadLetters(ctx context.Context, std stdio, cfg broker.Config, r action.Request) (action.Report, error) {
	cfg.AwaitIdle = true
	found, err := findDeadLetterQueues(ctx, std.err, cfg)
	if err != nil {
		return action.Report{}, err
	}

	twins := found.newTwins(cfg, r.Journal)
	var parts []action.Part
	var guessed atomic.Int64
	for _, q := range found.list {
		rule := found.rules[q.Name]
		parts = append(parts, action.Part{Name: q.Name, Open: opener(cfg, q.Name), Leave: func(m archive.Message) string {
			rule.AddTo(twins, m)
			why := rule.Leave(m)
			if why == broker.OnlyGuessed {
				guessed.Add(1)
			}
			return why
		}})
	}

	r.SkipSent = false // only homes send, and what was deleted elsewhere was a copy

	var unmatched []string
	confirm := r.Confirm
	r.Confirm = func(ctx context.Context, p *action.Plan) error {
		if r.Limit == 0 || p.Count < r.Limit { // else the twins may be beyond the limit
			unmatched = twins.Unmatched()
			printNotes(std.err, unmatched)
		}
		return confirm(ctx, p)
	}

	report, err := action.RunAll(ctx, r, parts)
	report.Partial = report.Partial || found.incomplete || len(unmatched) > 0
	if n := int(guessed.Load()); n > 0 {
		report.Failed += n // query counts them, so a script must not take the job for done
		report.Lines = append(report.Lines, "The exit code is 1, because "+plural.Of(n, "message")+" that may have failed "+
			plural.Verb(n, "stays", "stay")+". If they are events, leave their queue out, as with -q '$queue != NAME'.")
	}
	return report, err
}
