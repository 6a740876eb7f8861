package main

import (
	"context"
	"io"
)

// checkSiege overloads an explorer for half a minute, without a history and with one. It runs alone
// and without the race detector, which multiplies the memory that the test bounds.
func checkSiege(ctx context.Context, out io.Writer) error {
	args := []string{"-tags", "siege", "-count", "1", "-timeout", "10m", "-run", "^TestSiege$", "./cmd/headerglass"}
	return goTest(ctx, out, []string{requireEnv}, args...)
}
