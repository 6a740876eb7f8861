package main

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/encode"
)

// recordedLine is a message of an export.jsonl whose source is this JSON value.
func recordedLine(source, body string) string {
	return `{"source":` + source + "," + line("key", body, func(*encode.Encoder) {})[1:]
}

func TestRecordedSourcesSurviveEveryConversion(t *testing.T) {
	t.Parallel()
	p := &publishing{dir: t.TempDir()}
	file := p.file(t, "backup.jsonl", []byte(recordedLine(`"orders"`, "a")+recordedLine(`"billing"`, "b")+recordedLine(`"orders"`, "c")))

	for _, next := range []string{"1.zip", "2.parquet", "3.jsonl", ""} {
		for filter, want := range map[string]string{
			"$queue = orders": "2", "$queue = billing": "1", "$queue IS NULL": "0", "$source = orders": "0",
			"$source = '" + filepath.Base(file) + "'": "3",
		} {
			if got := strings.TrimSpace(asked(t, "", "query", file, "--count", "-q", filter)); got != want {
				t.Errorf("%s in %s: got %s, want %s", filter, file, got, want)
			}
		}
		wantSaid(t, asked(t, "", "publish", "--exchange", "shop", "--dry-run", file),
			`2 messages recorded for "orders"`, `1 message recorded for "billing"`, "use --to QUEUE")

		if next != "" {
			next = filepath.Join(p.dir, next)
			asked(t, "", "export", file, "--out", next)
			file = next
		}
	}
}

func TestAMessageWithoutARecordedSourceHasNoQueue(t *testing.T) {
	t.Parallel()
	p := &publishing{dir: t.TempDir()}
	plain := line("key", "d", func(*encode.Encoder) {})
	file := p.file(t, "backup.jsonl", []byte(recordedLine(`"orders"`, "a")+recordedLine("7", "b")+recordedLine("null", "c")+plain))

	if got := strings.TrimSpace(asked(t, "", "query", file, "--count", "-q", "$queue IS NULL")); got != "3" {
		t.Errorf("got %s messages without $queue, want 3", got)
	}
	if plan := asked(t, "", "publish", "--exchange", "shop", "--dry-run", file); strings.Contains(plan, "--to") {
		t.Errorf("got %s, want no warning for one name", plan)
	}
}

func TestRecordedFor(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("q", 100)

	for _, tc := range []struct {
		queue, recorded, existing string
		taken                     int
		refusal                   string
	}{
		{queue: "a", recorded: ",", taken: 2},
		{queue: "a", recorded: "b,b,", taken: 3},
		{queue: "a", recorded: "a,b,a,", taken: 2},
		{queue: "a:b", recorded: "a-b,c", taken: 1},
		{queue: "a", recorded: "a,a-2", existing: "a-2", taken: 1},
		{queue: "a-2", recorded: "a,a-2", taken: 1},
		{queue: "a", recorded: "b,c", refusal: "none is recorded"},
		{queue: "a:b", recorded: "a-b,a-b-2", refusal: "ambiguous"},
		{queue: "a-b", recorded: "a-b,a-b-2", refusal: "ambiguous"},
		{queue: "a:b", recorded: "a-b,c", existing: "a-b", refusal: "ambiguous"},
		{queue: "a", recorded: "a,a-0123abcd", refusal: "ambiguous"},
		{queue: long, recorded: long + "," + long[:91] + "-0123abcd", refusal: "ambiguous"},
	} {
		var all []parcel
		for name := range strings.SplitSeq(tc.recorded, ",") {
			all = append(all, parcel{source: name})
		}

		taken, _, err := recordedFor(tc.queue, all, nil, func(queue string) bool { return slices.Contains([]string{tc.queue, tc.existing}, queue) })
		if len(taken) != tc.taken || (err != nil) != (tc.refusal != "") || (err != nil && !strings.Contains(err.Error(), tc.refusal)) {
			t.Errorf("%+v: got %d messages and the error %v", tc, len(taken), err)
		}
	}
}
