package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/answer"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/sources"
)

// finishBesideLive finishes an answer with --compare-live.
func (c *queryCmd) finishBesideLive(ctx context.Context, std stdio, a *answer.Answer) error {
	meter := readMeter{w: unscrubbed(std.err), terminal: isTerminal(std.err), said: time.Now()}
	a.Live = &answer.LiveComparison{Config: c.config(ctx, std.err), Progress: func(copied, wanted uint64) {
		meter.say(fmt.Sprintf("%d of %d copied, for at most %s", copied, wanted, source.BaselineTime))
	}}
	a.Live.Redact = planRedaction(std)
	a.Live.Reread = func(visit func(context.Context, sources.View) error) error { return c.readAgain(ctx, std, visit) }

	err := a.FinishBatches(ctx)
	meter.clear()
	printNotes(std.err, a.Live.Notes)
	return err
}

// readAgain is a second read, which does not repeat the notes of the first.
func (c *queryCmd) readAgain(ctx context.Context, std stdio, visit func(context.Context, sources.View) error) error {
	if c.AcceptRedeliveryCount || len(c.Accept) > 0 {
		return errors.New("a risk was accepted for one read, so the dead letters were not read again")
	}

	std.err = io.Discard
	again := c.brokerSource
	covered, err := again.read(ctx, std, c.contract, false, visit)
	if err == nil && covered.Why != "" {
		return errors.New("not all dead letters were read again")
	}
	return err
}
