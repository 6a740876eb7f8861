package lake

import (
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"
)

// hold opens a file as a virus scanner does, which lets nobody rename or remove it.
func hold(t *testing.T, path string) (release func()) {
	t.Helper()
	f, err := os.Open(filepath.Clean(path))
	must(t, err)

	release = func() { _ = f.Close() }
	t.Cleanup(release)
	return release
}

// keeperWithRow returns a keeper whose unfinished file has the row "a".
func keeperWithRow(t *testing.T) *Keeper {
	t.Helper()
	k := openKeeper(t, Config{Dir: t.TempDir(), Archive: orders(), HistoryID: "h"})
	keyed(k.cfg.Archive.Writer(), "a", received)
	must(t, k.write(t.Context()))
	return k
}

func TestWindowsKeeperWaitsForFilesThatAreHeldForAMoment(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := keeperWithRow(t)
		time.AfterFunc(100*time.Millisecond, hold(t, k.open.name))
		time.AfterFunc(time.Second, hold(t, filepath.Join(k.dir, checkpointName)))

		must(t, k.finish())
		if got := rowKeys(t, k.cfg.Dir); got != "a" || !isGone(filepath.Join(k.dir, nextCheckpointName)) {
			t.Errorf("got the rows %q, want a, and the checkpoint under its name", got)
		}
	})
}

func TestWindowsHeldUnfinishedFileIsRemovedLater(t *testing.T) {
	for name, restart := range map[string]bool{"by the same keeper": false, "after a restart": true} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				k := keeperWithRow(t)
				held := k.open.name
				release := hold(t, held)

				refusal := k.finish()
				if refusal == nil {
					t.Fatal("a held file was renamed")
				}
				k.fail(refusal)

				if restart {
					must(t, k.Close())
					k = openKeeper(t, k.cfg)
				}
				must(t, k.write(t.Context()))
				release()
				must(t, k.finish())

				if got := rowKeys(t, k.cfg.Dir); got != "a" || !isGone(held) {
					t.Errorf("got the rows %q, want a, and %s removed", got, held)
				}
			})
		})
	}
}
