package capture

import (
	"context"
	"io"

	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/lake"
)

// readRows reads a Parquet file.
func readRows(ctx context.Context, r io.ReaderAt, size int64, s *streams) error {
	err := lake.Read(ctx, r, size, s.bodyLimit, func(row lake.Row) error {
		if err := checkReceived(row.Received); err != nil {
			return err
		}
		if len(row.ContentHeader) > maxFrame {
			return errHeader
		}
		s.record(&wire.Delivery{
			Method:      row.Method,
			Exchange:    row.Exchange,
			RoutingKey:  row.RoutingKey,
			Redelivered: row.Redelivered,
			Header:      row.ContentHeader,
			BodySize:    row.BodySize,
		}, row.Received, row.Body[:min(len(row.Body), s.bodyLimit)], row.Removed)
		return nil
	})
	if err != nil && ctx.Err() == nil {
		return &Error{Offset: -1, Err: err}
	}
	return err
}
