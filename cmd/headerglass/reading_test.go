package main

import (
	"bytes"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/web/capture"
)

// Elsewhere than on a terminal a line says every few seconds how far a file is read; one that is
// read at once has none.
func TestReadingSaysHowFarItIs(t *testing.T) {
	t.Parallel()
	line := `{"seq":9,"received":"2026-03-01T12:00:00.123456789Z","content_header_base64":"ADwAAAAAAAAAAAAAAAA="}` + "\n"
	file := strings.Repeat(line, 4000)
	synctest.Test(t, func(t *testing.T) {
		f, err := capture.New("orders.jsonl", strings.NewReader(file), int64(len(file)))
		if err != nil {
			t.Fatal(err)
		}
		var out bytes.Buffer
		end := watchReading(&out, f)
		time.Sleep(sayEvery + time.Millisecond) // the bubble's clock
		synctest.Wait()
		first := out.String()
		if !strings.HasPrefix(first, "orders.jsonl: 64 KiB of ") || !strings.HasSuffix(first, " read\n") {
			t.Errorf("said %q", first)
		}
		a := archive.New(archive.Config{MaxBytes: 1 << 20})
		if _, err := f.Read(t.Context(), capture.Config{Archive: a}); err != nil {
			t.Fatal(err)
		}
		end()
		end()
		if out.String() != first {
			t.Errorf("at the end it said %q", out.String())
		}
	})
}
