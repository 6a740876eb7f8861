package answer

import (
	"bufio"
	"context"
	"encoding/gob"
	"errors"
	"io"
	"time"

	"github.com/klauspost/compress/s2"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/sources"
)

// replay keeps the batches of a queue in a spool, because explaining reads them three times and a queue is read once.
type replay struct {
	spool      Spool
	compressor *s2.Writer
	encoder    *gob.Encoder
	origins    []archive.Origin // of the queues, in the order in which they were read
	dialect    *fieldtable.Dialect
	// err is the first failure. It costs the explanations, and not the groups.
	err error
}

type replayedMessage struct {
	Delivery wire.Delivery
	Received int64
	Body     []byte
	Removed  []archive.Span
	Origin   int // an index into origins
}

const maxReplayBytes = 2 << 30

var errReplayFull = errors.New("the messages take more than 2 GiB in the temporary directory")

func (r *replay) add(ctx context.Context, v sources.View) {
	if r.encoder == nil {
		r.compressor = s2.NewWriter(&r.spool, s2.WriterConcurrency(1), s2.WriterBlockSize(256<<10))
		r.encoder = gob.NewEncoder(r.compressor)
	}
	if r.err != nil {
		return
	}
	if origin := v.Archives()[0].Origin(); len(r.origins) == 0 || r.origins[len(r.origins)-1].Source != origin.Source {
		r.origins, r.dialect = append(r.origins, *origin), v.Dialects()[0]
	}
	var next replayedMessage
	r.err = v.EachStored(ctx, sources.Query{}, func(m archive.Message) error {
		next = replayedMessage{m.Delivery(), m.ReceivedUnixNano(), m.Body(), m.Redactions(), len(r.origins) - 1}
		return r.encoder.Encode(&next)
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
	if r.err == nil {
		r.err = r.compressor.Flush()
	}
	if r.err != nil {
		return r.err
	}
	var batch sources.Batch
	decoder := gob.NewDecoder(bufio.NewReaderSize(s2.NewReader(r.spool.reader(), s2.ReaderMaxBlockSize(256<<10)), 64<<10))
	var m replayedMessage
	for {
		// gob leaves out zero values, and reuses the memory of slices.
		m = replayedMessage{Delivery: wire.Delivery{Header: m.Delivery.Header[:0]}, Body: m.Body[:0]}
		err := decoder.Decode(&m)
		ended := errors.Is(err, io.EOF)
		if err == nil && batch.Origin.Source != r.origins[m.Origin].Source {
			err = visitBatch(&batch, r.dialect, visit)
			batch = sources.Batch{Origin: r.origins[m.Origin]}
		}
		if err == nil {
			_, err = batch.Put(m.Delivery, time.Unix(0, m.Received), m.Body, m.Removed)
		}
		if ended || (err == nil && batch.Full()) {
			err = visitBatch(&batch, r.dialect, visit)
		}
		if ended || err != nil {
			return err
		}
	}
}

func visitBatch(batch *sources.Batch, d *fieldtable.Dialect, visit func(sources.View) error) error {
	v, ok, err := batch.Take(d)
	if !ok {
		return err
	}
	return visit(v)
}
