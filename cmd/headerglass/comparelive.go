package main

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/answer"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// finishBesideLive finishes an answer with --compare-live.
func (c *queryCmd) finishBesideLive(ctx context.Context, stderr io.Writer, a *answer.Answer) error {
	meter := readMeter{w: unscrubbed(stderr), terminal: isTerminal(stderr), said: time.Now()}
	a.Live = &answer.LiveComparison{Config: c.config(ctx, stderr), Progress: func(copied, wanted uint64) {
		meter.say(fmt.Sprintf("%d of %d copied, for at most %s", copied, wanted, source.BaselineTime))
	}}

	err := a.FinishBatches(ctx)
	meter.clear()
	printNotes(stderr, a.Live.Notes)
	return err
}
