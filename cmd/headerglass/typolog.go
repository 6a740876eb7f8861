package main

import (
	"context"
	"log/slog"
	"slices"
	"sync/atomic"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// typoLog leaves out what would bury the reason that a typoWaiter has printed: progress, and the sources' reports of
// the same refusal. Other warnings pass, since a source may begin to read before the waiter has noticed.
type typoLog struct {
	slog.Handler
	waiting *atomic.Bool
}

// managementFailure is the context with which web/broker logs a failed request to the management API.
type managementFailure interface{ ManagementRequestFailed() }

func (h typoLog) Handle(ctx context.Context, r slog.Record) error {
	_, sameByAPI := ctx.(managementFailure) // the API refuses the same name or password
	buries := r.Level == slog.LevelInfo || sameByAPI
	r.Attrs(func(a slog.Attr) bool {
		buries = buries || (a.Key == "kind" && slices.Contains(typoKinds(), source.ErrorKind(a.Value.String())))
		return true
	})
	if buries && h.waiting.Load() {
		return nil
	}
	return h.Handler.Handle(ctx, r)
}

func (h typoLog) WithAttrs(attrs []slog.Attr) slog.Handler {
	return typoLog{h.Handler.WithAttrs(attrs), h.waiting}
}

func (h typoLog) WithGroup(name string) slog.Handler {
	return typoLog{h.Handler.WithGroup(name), h.waiting}
}
