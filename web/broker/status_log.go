package broker

import (
	"context"
	"log/slog"
)

// statusContext marks a log record that repeats the source's status. An attribute would be printed.
type statusContext struct{ context.Context }

// RepeatsStatus reports whether a handler got ctx with a record that says only what [Consumer.Status] says too.
func RepeatsStatus(ctx context.Context) bool {
	_, marked := ctx.(statusContext)
	return marked
}

// statusHandler marks every record. Its logger must not be derived further, which would lose the mark.
type statusHandler struct{ slog.Handler }

func (h statusHandler) Handle(ctx context.Context, r slog.Record) error {
	return h.Handler.Handle(statusContext{ctx}, r)
}

func statusLog(log *slog.Logger) *slog.Logger { return slog.New(statusHandler{log.Handler()}) }
