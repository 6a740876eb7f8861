package broker

import (
	"context"
	"sync/atomic"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// copyBaselineAmid starts and ends the copy of a live comparison while the applications work.
func copyBaselineAmid(t *testing.T, w *world, cfg Config) {
	const enough = 20
	ctx, stop := context.WithCancel(t.Context())
	defer stop()

	var result atomic.Pointer[source.Baseline]
	cfg.Archive = archive.New(archive.Config{})
	go CopyBaseline(ctx, cfg, func(b source.Baseline) {
		if b.Copied >= enough {
			stop()
		}
		if !b.Running {
			result.Store(&b)
		}
	})

	w.sendUntil(t, "the copy has ended", func() bool { return result.Load() != nil })
	if b := result.Load(); b.Error != "" || b.Copied < enough {
		t.Errorf("got %+v", b)
	}
}
