package main

import (
	"maps"
	"path/filepath"
	"reflect"
	"testing"
)

// Three messages of Watermill were rejected in "work" and then in "work.dlq". The release redrove them from "parking" to
// "work.dlq", which gave them our headers as text. Its second redrive, to "work", put those headers into the journal.
func TestRelease_WatermillJournalOpensWhole(t *testing.T) {
	forReleasesSince(t, "fee19a8", watermillJournalOpensWhole)
}

func watermillJournalOpensWhole(t *testing.T, release string) {
	dir := storedBy(t, release)
	journal := filepath.Join(dir, "watermill")
	before := contentsOf(t, journal)

	if n := len(exportOf(t, journal)); n != 6 {
		t.Errorf("%d originals, want 6", n)
	}

	got := exportOf(t, journal, "--q", "type(x-headerglass-redrives) = longstr AND type(x-headerglass-deaths) = longstr")
	want := readJSONL(t, dir, "watermill-queues/work.dlq.jsonl")
	if len(got) != 3 || !reflect.DeepEqual(got, want) {
		t.Errorf("the originals with text headers are %q, want the 3 of %q", got, want)
	}

	if !maps.Equal(before, contentsOf(t, journal)) {
		t.Error("reading has changed the files")
	}
}

// The subtests take turns in the journal's virtual host.
func TestNodeReleasedWatermillHeadersAreRead(t *testing.T) {
	forReleasesSince(t, "fee19a8", releasedWatermillHeadersAreRead)
}

func releasedWatermillHeadersAreRead(t *testing.T, release string) {
	t.Run("left in a queue", func(t *testing.T) {
		p := openStoredPlan(t, release, "watermill")
		p.queue("work.dlq", nil)
		p.refill("work.dlq", 3)
		p.wantSecondWatermillRedrive()
	})
	t.Run("restored from the journal", func(t *testing.T) {
		p := openStoredPlan(t, release, "watermill")
		p.queue("work.dlq", nil)
		p.wantOutcome("work.dlq", "3 of 3 done")
		p.act(exitOK, "restore", p.actions["work.dlq"], "3 messages restored.")
		p.wantSecondWatermillRedrive()
	})
}

func (p storedPlan) wantSecondWatermillRedrive() {
	p.t.Helper()

	// With no dead-letter exchange and an empty journal, only the base64 in x-headerglass-deaths names the target.
	p.queue("work", nil)
	p.journal = filepath.Join(p.t.TempDir(), "journal")
	p.untilWaiting(p.t, "work.dlq", 3)
	p.act(exitOK, "redrive", "--queue|work.dlq|--all", "3 messages redriven.")

	for _, d := range p.expect("work", numbers(0, 3)) {
		if count := d.Headers["x-headerglass-redrives"]; count != "2" {
			p.t.Errorf(`message %s has the count %#v, want "2"`, d.Body, count)
		}
		for name, value := range d.Headers {
			if _, isText := value.(string); !isText {
				p.t.Errorf("message %s has %s = %#v, want text", d.Body, name, value)
			}
		}
	}
}
