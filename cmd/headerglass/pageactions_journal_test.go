package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestPageCreatesItsJournalAtTheStart(t *testing.T) {
	t.Parallel()
	const complaint = "actions will be refused"
	logOfStart := func(journal string, flags ...string) string {
		// Nothing listens on port 1, and the journal must not wait for a broker.
		args := []string{"--amqp", "amqp://127.0.0.1:1/", "--queue", "q", "--listen", "127.0.0.1:0", "--journal", journal}
		page := startChild(t, nil, append(args, flags...)...)
		page.end(t)
		return page.log.String()
	}
	journal := filepath.Join(t.TempDir(), "state", "journal")

	logOfStart(journal)
	if _, err := os.Stat(journal); err == nil {
		t.Error("a page without actions has created a journal")
	}

	log := logOfStart(journal, "--allow-actions")
	if left, err := filepath.Glob(filepath.Join(journal, "*")); len(left) != 1 || strings.Contains(log, complaint) {
		t.Errorf("the journal has %q (%v), want only the directory of locks, and no complaint in %s", left, err, log)
	}

	inTheWay := filepath.Join(t.TempDir(), "file")
	writeFile(t, inTheWay, "")
	wantSaid(t, logOfStart(inTheWay, "--allow-actions"), complaint, "--journal DIR", "not a directory")
}
