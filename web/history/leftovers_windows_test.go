package history

import (
	"bufio"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/eventually"
	"github.com/headerglass/headerglass/web/programs"
)

// serve starts the headerglass.exe on PATH, and returns the URL of its page.
func serve(t *testing.T, args ...string) (site string, stop func()) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), programs.Need(t, "headerglass"), append(args, "--listen", "127.0.0.1:0")...) // #nosec G204 -- the test's
	output, err := cmd.StdoutPipe()
	must(t, err)
	cmd.Stderr = cmd.Stdout
	must(t, cmd.Start())

	stop = func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	}
	t.Cleanup(stop)

	for lines := bufio.NewScanner(output); lines.Scan(); t.Log(lines.Text()) {
		if address, found := strings.CutPrefix(lines.Text(), "headerglass: http://"); found {
			go func() { _, _ = io.Copy(io.Discard, output) }()
			return "http://" + address, stop
		}
	}
	t.Fatalf("headerglass %q ended without a URL", args)
	return "", nil
}

// awaitMessages waits until the page lists a message.
func awaitMessages(t *testing.T, site string) {
	t.Helper()
	eventually.True(t, time.Minute, site+" lists a message", func() bool {
		response, err := http.Get(site) // #nosec G107 -- started by the test
		must(t, err)
		defer func() { _ = response.Body.Close() }()

		page, err := io.ReadAll(response.Body)
		must(t, err)
		return strings.Contains(string(page), `href="/m/`)
	})
}

// startFull returns a history with the smallest limit that a user can give.
func startFull(t *testing.T, dir string) *started {
	t.Helper()
	cfg := as(source.Copy, 0)
	cfg.MaxBytes = MinMaxBytes
	return start(t, dir, cfg).fill(t)
}

func TestWindowsReplayBesideAFullHistory(t *testing.T) {
	dir := fresh(t)
	s := startFull(t, dir)
	opened := logs(t, dir)

	site, stop := serve(t, "replay", dir)
	awaitMessages(t, site)
	s.fill(t).wantFull(t, dir)

	stop()
	s.settle(t)
	wantNoLeftovers(t, dir, opened...)
}

func TestWindowsBackupBesideAFullHistory(t *testing.T) {
	dir := fresh(t)
	s := startSmall(t, &folder{path: dir}, as(source.Copy, 0)).fill(t)

	// The newest log is open for writing, which os.Open allows.
	held := append(logs(t, dir), filesLike(t, dir, "*"+sealedSuffix)[0])
	var backup []*os.File
	for _, path := range held {
		f, err := os.Open(filepath.Clean(path))
		must(t, err)
		t.Cleanup(func() { _ = f.Close() })
		backup = append(backup, f)
	}

	s.fill(t).fill(t).wantFull(t, dir)
	if got := filesLike(t, dir, "*"+markerSuffix); len(got) != len(held) {
		t.Errorf("got the markers %q, want one for each of %q", got, held)
	}

	for _, f := range backup {
		must(t, f.Close())
	}
	s.settle(t).wantFull(t, dir)
	wantNoLeftovers(t, dir, held...)
}

func TestWindowsDemoStoresAHistoryThatReplays(t *testing.T) {
	dir := fresh(t)
	site, stop := serve(t, "demo", "--single", "--history", dir)
	awaitMessages(t, site)
	stop()

	site, _ = serve(t, "replay", dir)
	awaitMessages(t, site)
}
