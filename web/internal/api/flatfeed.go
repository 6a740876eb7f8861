package api

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/web/budget"
	"github.com/headerglass/headerglass/web/export"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/sources"
)

// FlatFeed sends each match of a request after a position as one flat JSON object.
type FlatFeed struct {
	API     *API
	Request params.Request
	After   sources.Position
	Share   *budget.Share
	// Allowed returns an error once the client's login is no longer valid.
	Allowed func() error
}

// flatFeedPause lets arrivals gather, so that a flood costs one scan for many messages.
const flatFeedPause = 20 * time.Millisecond

// Run sends until ctx is done or something fails.
func (f *FlatFeed) Run(ctx context.Context, send func([]byte) error) error {
	req := &f.Request
	flat := export.Flat{Columns: req.Query.Columns, Paths: req.Columns}
	write := func(m archive.Message) error {
		f.API.FullDecodes.Add(1)
		return send(flat.Append(nil, m, req.DialectOf(m)))
	}
	for {
		if err := f.awaitArrivals(ctx); err != nil {
			return err
		}
		end := req.View.Now().End()
		lost, err := f.sendUpTo(ctx, end, write)
		if err == nil && lost > 0 {
			err = send(fmt.Appendf(nil, `{"gap":{"count":%d,"reason":"evicted"}}`, lost))
		}
		if err != nil {
			return err
		}
		f.After = end
		time.Sleep(flatFeedPause)
	}
}

// sendUpTo returns at most how many of the messages were evicted before their turn.
func (f *FlatFeed) sendUpTo(ctx context.Context, end sources.Position, write func(archive.Message) error) (uint64, error) {
	v, q := f.Request.View, f.Request.Query
	err := v.EachIn(ctx, q, sources.Range{From: f.After, To: end, Count: 1}, f, write)
	now := v.Now()
	return now.EvictedAfter(f.After) - now.EvictedAfter(end), err
}

func (f *FlatFeed) awaitArrivals(ctx context.Context) error {
	for {
		if err := errors.Join(ctx.Err(), f.Allowed()); err != nil {
			return err
		}
		second, cancel := context.WithTimeout(ctx, time.Second)
		err := archive.WaitAny(second, f.Request.View.Archives(), f.After)
		cancel()
		if err == nil {
			return nil
		}
	}
}

// flatCopies is how often a message is in memory while it is sent: itself, and its JSON.
const flatCopies = 4

// Take implements sources.Room.
func (f *FlatFeed) Take(n int64) error {
	if !f.Share.TryGrow(flatCopies * n) {
		return budget.ErrFull
	}
	return nil
}

// Give implements sources.Room.
func (f *FlatFeed) Give(n int64) { f.Share.Shrink(flatCopies * n) }
