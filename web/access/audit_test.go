package access

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestStrangersCannotFillTheAuditLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "audit")
		a, err := OpenAudit(path, slog.New(slog.DiscardHandler))
		for i := 0; err == nil && i < 1001; i++ {
			if i == 1000 {
				time.Sleep(time.Minute)
			}
			if err = a.Write(Entry{Event: EventRefusal, Path: strings.Repeat("\n", 5000)}); err == nil {
				err = a.Write(Entry{Event: EventLogin, User: "ann", By: ByPassword})
			}
		}
		text, _ := os.ReadFile(filepath.Clean(path))
		if lines := strings.Count(string(text), "\n"); err != nil || lines != 602 || len(text) > 700*lines ||
			!strings.HasSuffix(string(text), `"omitted":400}`+"\n") {
			t.Errorf("%d lines of %d bytes, %v", lines, len(text), err)
		}
	})
}
