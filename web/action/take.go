package action

import (
	"cmp"
	"context"
	"errors"

	"github.com/headerglass/headerglass/web/internal/unacked"
)

// takeFromQueue is a redrive, a move or a delete.
func (x *execution) takeFromQueue(ctx context.Context) error {
	x.record = newRecord(&x.Request)
	// An error here is that of the connection, which Hold puts into better words.
	x.record.Cluster, _ = x.cluster(ctx)
	err := x.holdAndAct(ctx)
	if errors.Is(err, unacked.ErrChannelLimit) {
		err = x.holdAndAct(ctx)
	}
	return err
}

func (x *execution) holdAndAct(ctx context.Context) (err error) {
	if !x.DryRun {
		if x.entry, err = x.journal.stage(); err != nil {
			return err
		}
		defer x.entry.close()
	}
	var unmark func()
	unmark, x.contended = x.journal.markQueue(&x.record)
	defer unmark()
	earlier := x.journal.unfinished(&x.record)
	holding, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	s := newSelector(holding, x, earlier, stop)
	var count *recount // nil until the queue is read
	err = x.Broker.Hold(holding, x.Queue, s, func(ctx context.Context, held Held) error {
		plan, err := s.finish(ctx, held.Status())
		count = &recount{read: held.Status(), expiring: s.expiring}
		if err == nil {
			err = x.confirm(ctx, plan)
		}
		if err == nil && !x.DryRun && plan.Count > 0 {
			x.held, x.record.Continues = held, earlier.continued
			err = x.carryOut(ctx, plan)
		}
		if ctx.Err() == nil || stopped(context.Cause(ctx)) { // otherwise the messages may be back already
			count.whileHeld = x.depth(context.WithoutCancel(ctx), x.Queue)
		}
		return err
	})
	if count == nil {
		return err
	}
	count.intact = orderly(err) || x.acked == 0
	x.summarize()
	miscounted := x.countSource(context.WithoutCancel(ctx), count)
	if miscounted != nil && (err == nil || stopped(err)) {
		err = miscounted
	}
	return x.conclude(err, earlier)
}

func (x *execution) carryOut(ctx context.Context, p *Plan) error {
	x.record.Planned, x.record.Refused = p.Count, p.refused.lines("could not go")
	x.record.Skipped = x.skipped
	if x.only == nil {
		x.record.Skipped = p.skipped.lines("skipped")
		x.remarks = append(x.remarks, x.record.Skipped...)
	}
	if err := x.entry.begin(&x.record); err != nil {
		return err
	}
	x.report.ID = x.record.ID
	return x.sendAll(ctx, p)
}

// conclude records how the action has ended.
func (x *execution) conclude(err error, earlier *interrupted) error {
	var saveErr error
	// Unless it is certain what was published and removed, the next run has to name what it repeats.
	certain := len(x.unconfirmed)+len(x.unremoved) == 0 && orderly(err)
	if x.report.ID != "" {
		x.record.Finished, x.record.Runs = certain, append(x.record.Runs, x.result(err))
		saveErr = x.entry.save(&x.record)
	}
	if saveErr == nil && err == nil && certain && !x.DryRun && !x.report.Partial {
		saveErr = earlier.finish(x.journal)
	}
	return cmp.Or(err, saveErr)
}
