package durable

import (
	"errors"
	"io/fs"
	"testing"
	"testing/synctest"
)

func TestRetryWhile(t *testing.T) {
	errHeld := errors.New("another program holds the file")
	const forever = 1000

	for name, tt := range map[string]struct {
		refusals  int
		then      error
		want      error
		wantCalls int
	}{
		"not held":          {0, nil, nil, 1},
		"held for a moment": {3, nil, nil, 4},
		"held for good":     {forever, nil, errHeld, 12},
		"another error":     {0, fs.ErrNotExist, fs.ErrNotExist, 1},
		"held, then gone":   {2, fs.ErrNotExist, fs.ErrNotExist, 3},
	} {
		synctest.Test(t, func(t *testing.T) {
			calls := 0
			err := retryWhile(func(err error) bool { return errors.Is(err, errHeld) }, func() error {
				calls++
				if calls <= tt.refusals {
					return errHeld
				}
				return tt.then
			})

			if !errors.Is(err, tt.want) || calls != tt.wantCalls {
				t.Errorf("%s: got %v after %d calls, want %v after %d", name, err, calls, tt.want, tt.wantCalls)
			}
		})
	}
}
