package main

import (
	"context"
	"io"
	"log/slog"
	"slices"
	"strings"
	"sync"

	"github.com/headerglass/headerglass/web/broker"
)

// terminal is the standard error of an explorer that somebody has just started by hand. It prints plain sentences in place
// of the log, and none of them before the page's URL.
type terminal struct {
	out   io.Writer
	level slog.Level

	mu       sync.Mutex
	released bool
	held     []string
}

func (t *terminal) print(level slog.Level, line string) {
	if level < t.level {
		return
	}

	t.mu.Lock()
	defer t.mu.Unlock()
	if t.released {
		printLines(t.out, []string{line})
	} else {
		t.held = append(t.held, line)
	}
}

// release is called when the URL is printed, or when it is clear that none will be. t may be nil.
func (t *terminal) release() {
	if t == nil {
		return
	}

	t.mu.Lock()
	defer t.mu.Unlock()
	printLines(t.out, t.held)
	t.held = nil
	t.released = true
}

// terminalLog passes warnings on to a terminal, except those that its situations cover.
type terminalLog struct {
	to    *terminal
	attrs []slog.Attr
}

func (h terminalLog) Enabled(_ context.Context, level slog.Level) bool {
	return level >= slog.LevelWarn
}

func (h terminalLog) Handle(ctx context.Context, r slog.Record) error {
	if broker.RepeatsStatus(ctx) {
		return nil
	}

	var details []string
	r.AddAttrs(h.attrs...)
	for attr := range r.Attrs {
		details = append(details, attr.Key+": "+attr.Value.String())
	}

	line := "Warning: " + strings.TrimSuffix(r.Message, ".")
	if len(details) > 0 {
		line += " (" + strings.Join(details, "; ") + ")"
	}
	h.to.print(r.Level, line+".")
	return nil
}

func (h terminalLog) WithAttrs(attrs []slog.Attr) slog.Handler {
	return terminalLog{h.to, slices.Concat(h.attrs, attrs)}
}

func (h terminalLog) WithGroup(string) slog.Handler { return h }
