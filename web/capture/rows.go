package capture

import (
	"cmp"
	"context"

	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/lake"
)

// readRows reads a Parquet file. Decoding it takes as long as recording its rows, so another goroutine does that.
func readRows(ctx context.Context, f *File, s *streams, cfg Config) error {
	o := lake.ReadOptions{Path: f.name, BodyLimit: s.bodyLimit, Memory: cfg.PageMemory, FirstBodies: cfg.FirstBodies}
	b := rowBatcher{full: make(chan []lake.Row), recorded: make(chan []lake.Row, 2)}
	var about lake.About
	var err error
	go func() {
		defer close(b.full)
		about, err = lake.ReadExport(ctx, f.at, f.size, o, b.add)
		b.full <- b.rows
	}()

	for rows := range b.full {
		for i := 0; i < len(rows) && ctx.Err() == nil; i++ {
			s.recordRow(&rows[i])
		}
		clear(rows)
		b.recorded <- rows[:0]
	}

	s.Partial = saysIncomplete(about.Text)
	s.writer.AddEmptySources(parseSourceNames([]byte(about.EmptySources)))
	if err != nil && ctx.Err() == nil {
		return &Error{Offset: -1, Err: err}
	}
	return cmp.Or(ctx.Err(), err)
}

// rowBatcher hands rows to the recorder. There are two batches: one is filled while the other is recorded.
type rowBatcher struct {
	full, recorded chan []lake.Row
	rows           []lake.Row
	size           int
	sent           bool
}

func (b *rowBatcher) add(row lake.Row) error {
	const rowBytes = 256 // beside its header and body

	if err := checkRow(&row); err != nil {
		return err
	}
	b.rows = append(b.rows, row)
	if b.size += rowBytes + len(row.ContentHeader) + len(row.Body); b.size < batchBytes {
		return nil
	}

	b.full <- b.rows
	b.rows = nil
	if b.sent {
		b.rows = <-b.recorded
	}
	b.size = 0
	b.sent = true
	return nil
}

func checkRow(row *lake.Row) error {
	if err := checkReceived(row.Received); err != nil {
		return err
	}
	if len(row.ContentHeader) > maxFrame {
		return errHeader
	}
	return checkAddress(row.Exchange, row.RoutingKey)
}

func (s *streams) recordRow(row *lake.Row) {
	s.record(recorded{source: recordedSource(row.Source), noTime: row.Waited}, &wire.Delivery{
		ConsumerTag: []byte(row.ConsumerTag),
		Method:      row.Method,
		Exchange:    row.Exchange,
		RoutingKey:  row.RoutingKey,
		Redelivered: row.Redelivered,
		Header:      row.ContentHeader,
		BodySize:    row.BodySize,
	}, row.Received, row.Body[:min(len(row.Body), s.bodyLimit)], row.Removed)
}
