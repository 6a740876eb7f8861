package answer

import (
	"context"
	"errors"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/sources"
)

// replay keeps the batches of a queue, because explaining reads them three times and a queue is read once.
type replay struct {
	spill[replayedMessage]
	origins []archive.Origin // of the batches that were kept
	dialect *fieldtable.Dialect
	// err is the first failure. It costs the explanations, and not the groups.
	err error
}

type replayedMessage struct {
	Delivery wire.Delivery
	Received int64
	Body     []byte
	Removed  []archive.Span
	NoTime   bool
	Batch    int // an index into origins
}

const maxReplayBytes = 2 << 30

var errReplayFull = errors.New("the messages take more than 2 GiB in the temporary directory")

func (r *replay) keep(ctx context.Context, v sources.View) {
	if r.err != nil {
		return
	}

	r.origins = append(r.origins, *v.Archives()[0].Origin())
	r.dialect = v.Dialects()[0]
	r.err = v.EachStored(ctx, sources.Query{}, func(m archive.Message) error {
		noTime := m.Origin().NoTime(m.Seq())
		return r.add(&replayedMessage{m.Delivery(), m.ReceivedUnixNano(), m.Body(), m.Redactions(), noTime, len(r.origins) - 1})
	})
	if r.spool.size > maxReplayBytes {
		r.err = errReplayFull
	}
	if r.err != nil {
		r.spool.discard()
	}
}

// batches shows the messages again.
func (r *replay) batches(visit func(sources.View) error) error {
	if r.err != nil {
		return r.err
	}

	var batch sources.Batch
	err := r.each(func(m *replayedMessage) error {
		if origin := &r.origins[m.Batch]; origin.Source != batch.Origin.Source {
			if err := visitBatch(&batch, r.dialect, visit); err != nil {
				return err
			}
			batch = sources.Batch{Origin: *origin}
		}
		if _, err := batch.Put(m.Delivery, time.Unix(0, m.Received), m.Body, m.Removed); err != nil {
			return err
		}
		if m.NoTime {
			batch.MarkNoTime()
		}

		if !batch.Full() {
			return nil
		}
		return visitBatch(&batch, r.dialect, visit)
	})
	if err != nil {
		return err
	}
	return visitBatch(&batch, r.dialect, visit)
}

func visitBatch(batch *sources.Batch, d *fieldtable.Dialect, visit func(sources.View) error) error {
	v, ok, err := batch.Take(d)
	if !ok {
		return err
	}
	return visit(v)
}
