package action

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/web/action/internal/journal"
)

func TestRun_PublishesAgainWhatAnInterruptedRunHasPublished(t *testing.T) {
	b, journal := &fakeBroker{queue: []string{"a", "twin", "twin", "b", "c"}, losesAcks: true}, t.TempDir()
	move := Request{Verb: Move, To: "target"}
	if report, err := b.run(t, journal, move); err == nil || report.Done != 0 {
		t.Fatalf("the lost connection is not reported: %+v", report)
	}
	b.losesAcks = false
	report, err := b.run(t, journal, move)
	if got := strings.Join(b.sent, " "); err != nil || got != "a a twin twin b c" || len(b.queue) != 0 {
		t.Errorf("sent %s, left %q, %v", got, b.queue, err)
	}
	if said := strings.Join(report.Lines, "\n"); !strings.Contains(said, "may have published these too: #1\n") {
		t.Error(said)
	}
	b.sent = nil
	if _, err := b.run(t, journal, Request{Verb: Restore, ID: "last"}); err != nil || len(b.sent) != 5 {
		t.Errorf("restored %q, %v", b.sent, err)
	}
}

func TestRun_TheJournalIsAheadOfEveryAck(t *testing.T) {
	b, journal := &fakeBroker{queue: []string{"a", "b"}}, t.TempDir()
	b.beforeAck = func() {
		r, err := Find(journal, "last")
		if done, _, _ := Counts(journal, r.ID); err != nil || done != 2 {
			t.Errorf("%d are in the journal, %v", done, err)
		}
	}
	if report, err := b.run(t, journal, Request{Verb: Delete}); err != nil || report.Done != 2 {
		t.Errorf("%+v, %v", report, err)
	}
}

func TestChosen_RefusesWhatATruncatedCopyCannotTellApart(t *testing.T) {
	shown := archive.New(archive.Config{BodyLimit: 4})
	w := shown.Writer()
	w.Begin(new(delivery("same-2")), time.Now())
	w.Body([]byte("same-2"))
	seq := w.Commit()
	m, err := shown.Snapshot().Get(seq)
	if err != nil {
		t.Fatal(err)
	}
	chosen := NewChosen(shown)
	chosen.Add(m)
	b := &fakeBroker{queue: []string{"same-1", "same-2"}}
	if report, err := b.run(t, t.TempDir(), Request{Verb: Delete, Chosen: chosen}); err != nil || report.Failed != 1 || len(b.queue) != 2 {
		t.Errorf("%+v, left %q, %v", report, b.queue, err)
	}
}

var writeJournal = flag.String("write-journal", "", "write a journal of the current format to this directory")

// Every later release must restore what this format has stored.
func TestJournal_Format1IsRestored(t *testing.T) {
	if *writeJournal != "" {
		_, _ = (&fakeBroker{queue: []string{"a", "b"}}).run(t, *writeJournal, Request{Verb: Delete})
	}
	copied := func(file, old, new string) string {
		journal := t.TempDir()
		if err := os.CopyFS(journal, os.DirFS("testdata/journal-1")); err != nil {
			t.Fatal(err)
		}
		names, _ := filepath.Glob(filepath.Join(journal, "*", file))
		text, err := os.ReadFile(names[0])
		if err != nil || os.WriteFile(names[0], []byte(strings.Replace(string(text), old, new, 1)), 0o600) != nil { // #nosec G703 -- a temporary file
			t.Fatal("cannot change", file)
		}
		return journal
	}
	for want, journal := range map[string]string{
		"a b":           copied(journal.StatesFile, "2 done.\n", "2 done.\n1 rest"),
		"is damaged":    copied(journal.OriginalsFile, `"Yg=="`, `"Yw=="`),
		"newer version": copied(journal.RecordFile, `"format": 1`, `"format": 2`),
	} {
		b := new(fakeBroker)
		_, err := b.run(t, journal, Request{Verb: Restore, ID: "last"})
		if got := strings.Join(b.sent, " "); (err == nil && got != want) || (err != nil && (got != "" || !strings.Contains(err.Error(), want))) {
			t.Errorf("sent %q, %v, want %s", got, err, want)
		}
	}
}
