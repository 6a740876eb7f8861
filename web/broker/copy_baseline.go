package broker

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// CopyBaseline copies or traces the arrivals of cfg.Queue into cfg.Archive, until it has source.BaselineMessages or
// source.BaselineTime is over. It never reads the queue itself. Of cfg it takes only these two and the access to the
// broker. progress is called several times a second, and last with the result.
func CopyBaseline(ctx context.Context, cfg Config, progress func(source.Baseline)) {
	result := source.Baseline{Queue: cfg.Queue, Running: true}
	err := copyArrivals(ctx, cfg, func(copied uint64) {
		result.Copied = copied
		progress(result)
	})

	result.Running = false
	if err != nil {
		result.Error = err.Error()
	}
	progress(result)
}

func copyArrivals(ctx context.Context, cfg Config, progress func(copied uint64)) (err error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	writer := &limitedWriter{Writer: cfg.Archive.Writer(), full: stop}
	consumer, err := New(baselineConfig(cfg, writer))
	if err != nil {
		return err
	}

	following := &source.Following{}
	ended := make(chan error, 1)
	go func() { ended <- consumer.Run(ctx) }()
	for {
		select {
		case err := <-ended:
			progress(writer.stored.Load())
			if err == nil && following.Bypass != nil && writer.stored.Load() == 0 {
				return errors.New(bypassNote(following))
			}
			return err
		case <-time.After(whileReading):
		}

		s := consumer.Status()
		if s.Following != nil && ctx.Err() == nil { // a copy that is ending has removed its bindings
			following = s.Following
		}
		// Without the management API, only waiting can show whether tracing is on.
		uncopied := following.Bypass != nil && s.Copying != nil && s.Copying.Bindings == 0
		if uncopied && (following.Tracing.Obstacle != "" || consumer.Routing() != nil) {
			stop()
		}
		if s.State.Ready() && time.Since(s.Since) >= source.BaselineTime {
			stop()
		}
		progress(writer.stored.Load())
	}
}

func baselineConfig(cfg Config, writer Writer) Config {
	cfg.Mode = source.Copy
	cfg.Writer = writer
	cfg.ExitOnError = true
	cfg.traceSuffices = true

	cfg.Exchange = ""
	cfg.Bindings = nil
	cfg.StreamFilters = nil
	cfg.Adaptive = false
	cfg.Snapshot = false
	cfg.Shared = nil
	cfg.History = nil
	cfg.Accept = nil // those risks were accepted for another queue
	return cfg
}

// limitedWriter drops what arrives after source.BaselineMessages.
type limitedWriter struct {
	Writer
	stored atomic.Uint64
	full   func()
}

func (w *limitedWriter) Commit() uint64 {
	if w.stored.Load() >= source.BaselineMessages {
		w.Abort()
		return 0
	}

	seq := w.Writer.Commit()
	if w.stored.Add(1) == source.BaselineMessages {
		w.full()
	}
	return seq
}
