package main

import (
	"context"
	"io"
)

// checkSiege besieges an explorer for half a minute, without a history and with one. It runs alone
// and without the race detector, since it measures. A machine that is busy with something else
// spoils what it measures, never for the better, so the better of two runs counts.
func checkSiege(ctx context.Context, out io.Writer) error {
	for _, kept := range []string{"memory", "history"} {
		siege := []string{"test", "-tags", "siege", "-count", "1", "-timeout", "5m", "-run", "^TestSiege$/" + kept}
		siege = append(siege, "-v", "./cmd/headerglass")
		err := run(ctx, out, []string{requireEnv}, "go", siege...)
		if err != nil && ctx.Err() == nil {
			err = run(ctx, out, []string{requireEnv}, "go", siege...)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
