package capture

import (
	"context"

	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/lake"
)

// readRows reads a Parquet file.
func readRows(ctx context.Context, f *File, s *streams, cfg Config) error {
	o := lake.ReadOptions{Path: f.name, BodyLimit: s.bodyLimit, Memory: cfg.PageMemory, FirstBodies: cfg.FirstBodies}
	about, err := lake.ReadExport(ctx, f.at, f.size, o, func(row lake.Row) error {
		if err := checkReceived(row.Received); err != nil {
			return err
		}
		if len(row.ContentHeader) > maxFrame {
			return errHeader
		}
		if err := checkAddress(row.Exchange, row.RoutingKey); err != nil {
			return err
		}
		var tag []byte
		if row.Reconstructed {
			tag = []byte(wire.ReconstructedTag)
		}
		s.record(recorded{source: recordedSource(row.Source), noTime: row.Waited}, &wire.Delivery{
			ConsumerTag: tag,
			Method:      row.Method,
			Exchange:    row.Exchange,
			RoutingKey:  row.RoutingKey,
			Redelivered: row.Redelivered,
			Header:      row.ContentHeader,
			BodySize:    row.BodySize,
		}, row.Received, row.Body[:min(len(row.Body), s.bodyLimit)], row.Removed)
		return nil
	})
	s.Partial = saysIncomplete(about.Text)
	s.writer.AddEmptySources(parseSourceNames([]byte(about.EmptySources)))
	if err != nil && ctx.Err() == nil {
		return &Error{Offset: -1, Err: err}
	}
	return err
}
