package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/eventually"
	"github.com/headerglass/headerglass/web/lake"
)

// lakeRows counts the rows of a lake, and their different bodies.
func lakeRows(t *testing.T, dir string) (rows, distinct int) {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(dir, "*", "*", "*", "*.parquet"))
	bodies := map[string]bool{}
	for _, name := range names {
		b, readErr := os.ReadFile(name) // #nosec G304 -- written by the test
		_, rowsErr := lake.ReadExport(t.Context(), strings.NewReader(string(b)), int64(len(b)), lake.ReadOptions{BodyLimit: 1 << 10}, func(r lake.Row) error {
			rows, bodies[string(r.Body)] = rows+1, true
			return nil
		})
		err = errors.Join(err, readErr, rowsErr)
	}
	if err != nil {
		t.Fatal(err)
	}
	return rows, len(bodies)
}

// enqueueNumbers publishes the numbers from from to to-1 as bodies.
func (p *publishing) enqueueNumbers(t *testing.T, queue string, from, to int) {
	t.Helper()
	for i := from; i < to; i++ {
		if err := p.ch.Publish("", queue, false, false, amqp.Publishing{Body: fmt.Append(nil, i)}); err != nil {
			t.Fatal(err)
		}
	}
}

func (p *publishing) awaitReadyIn(t *testing.T, queue string, n int) {
	t.Helper()
	eventually.Equal(t, time.Minute, fmt.Sprint(n, " messages are ready"), func() int {
		return p.waitingIn(t, queue)
	}, n)
}

func lakeAfterKill(t *testing.T, p *publishing) {
	if _, err := p.ch.QueueDeclare("drained", true, false, false, false, nil); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	serve := []string{"serve", "--amqp", p.url, "--queue", "drained", "--listen", "127.0.0.1:0", "--lake", dir}
	drain := append([]string{"serve", "--mode", "drain", "--history", filepath.Join(t.TempDir(), "h")}, serve[1:]...)
	drainAll := func(from, to int) *child {
		p.enqueueNumbers(t, "drained", from, to)
		p.awaitReadyIn(t, "drained", to-from)
		c := startChild(t, nil, drain...)
		eventually.True(t, time.Minute, "the last message is shown", func() bool {
			resp, err := c.insecure.Get(fmt.Sprint(c.site, "/m/", to, "/body.bin"))
			return err == nil && resp.Body.Close() == nil && resp.StatusCode == 200
		})
		return c
	}
	drainAll(0, 2000).end(t)
	killed := drainAll(2000, 3000)
	if code, _, errs := runCLI(t, "", serve...); code != exitUsage || !strings.Contains(errs, "in use by another") {
		t.Errorf("a second explorer on the lake: exit code %d: %s", code, errs)
	}
	_ = killed.cmd.Process.Kill()
	_ = killed.cmd.Wait()
	startChild(t, nil, drain...).end(t)
	if rows, distinct := lakeRows(t, dir); rows != 3000 || distinct != 3000 {
		t.Errorf("the lake has %d rows of %d messages, want 3000", rows, distinct)
	}
}

func lakeAfterPeeks(t *testing.T, p *publishing) {
	for kind, arguments := range map[string]amqp.Table{
		"classic": {"x-queue-type": "classic"},
		"quorum":  {"x-queue-type": "quorum", "x-delivery-limit": int32(100)},
	} {
		if _, err := p.ch.QueueDeclare(kind, true, false, false, false, arguments); err != nil {
			t.Fatal(err)
		}
		dir := t.TempDir()
		for n := 100; n <= 300; n += 100 {
			p.enqueueNumbers(t, kind, n-100, n)
			p.awaitReadyIn(t, kind, n)
			c := startChild(t, nil, "serve", "--amqp", p.url, "--queue", kind, "--listen", "127.0.0.1:0",
				"--lake", dir, "--accept-redelivery-count", "--management", p.management)
			awaitStored(t, c.site, uint64(n)) // #nosec G115 -- positive
			c.end(t)
			p.awaitReadyIn(t, kind, n)
			if rows, distinct := lakeRows(t, dir); rows != n || distinct != n {
				t.Errorf("%s: the lake has %d rows of %d messages, want %d", kind, rows, distinct, n)
			}
		}
	}
}
