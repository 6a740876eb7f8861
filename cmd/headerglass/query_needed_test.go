package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/testtier"
)

func TestALimitStopsReadingASingleFile(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	dir := t.TempDir()
	lines := strings.Repeat(demoLines(1, 500, 0), 9)
	whole := writeFile(t, filepath.Join(dir, "whole.jsonl"), lines)
	damaged := writeFile(t, filepath.Join(dir, "damaged.jsonl"), lines+"{")

	for _, format := range []string{"parquet", "zip", "pcapng"} {
		asked(t, "", "export", whole, "--out", whole+"."+format)
	}
	for _, filter := range []string{"", "$seq > 1500"} {
		for _, file := range []string{whole + ".parquet", whole + ".zip", whole + ".pcapng", whole} {
			all := strings.SplitAfter(asked(t, "", "query", file, "--format", "csv", "-q", filter), "\n")
			want := strings.Join(all[:6], "")
			if file == whole {
				file = damaged
			}
			if got := asked(t, "", "query", file, "--format", "csv", "-q", filter, "--limit", "5"); got != want {
				t.Errorf("%s, filter %q: got\n%swant\n%s", file, filter, got, want)
			}
		}
	}

	for _, needsAll := range [][]string{{"--sort", "$size"}, {"--top", "$size"}, {"--failures"}, {"-q", "$seq > 4498"}, {whole}} {
		code, _, said := runCLIWith(t, nil, "", append([]string{"query", "--limit", "5", damaged}, needsAll...)...)
		if code == exitOK || !strings.Contains(said, "line 4501") {
			t.Errorf("%q: got exit code %d and %q, want the damage", needsAll, code, said)
		}
	}
}

func TestParquetAnswersAsJSONLinesDoes(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	inBodies, err := os.ReadFile("testdata/dotnet/easynetq-default.jsonl")
	noError(t, err)
	const withoutBody = `{"properties":{},"payload":"","payload_encoding":"string"}`
	dir := t.TempDir()
	rows, lines := filepath.Join(dir, "a.parquet"), filepath.Join(dir, "a.jsonl")
	asked(t, string(inBodies)+demoLines(1, 200, 0)+string(inBodies)+withoutBody, "export", "-", "--out", rows)
	asked(t, "", "export", rows, "--out", lines)

	questions := [][]string{
		{"--count", "-q", "search('Exception')"}, {"--count", "-q", "anywhere('Exception')"}, {"--count", "-q", "NOT ($body LIKE '%Exception%')"},
		{"--count", "-q", "Exception = 'x'"}, {"--count", "--to", "2026-12-31"}, {"--format", "csv"},
		{"--format", "csv", "--cols", "$body.Queue"}, {"--format", "csv", "--sort", "$failure.queue"}, {"--failures"},
	}
	properties, _ := query.Complete(archive.Snapshot{}, "$", 1, 1000)
	if len(properties) < 30 {
		t.Fatalf("got %d properties, want all", len(properties))
	}
	for _, p := range properties {
		questions = append(questions, []string{"--top", p.Name})
	}
	for _, question := range questions {
		got := fmt.Sprint(runCLIWith(t, nil, "", append([]string{"query", rows}, question...)...))
		want := fmt.Sprint(runCLIWith(t, nil, "", append([]string{"query", lines}, question...)...))
		if got = strings.ReplaceAll(got, "a.parquet", "a.jsonl"); got != want {
			t.Errorf("%q: got\n%.600s\nwant\n%.600s", question, got, want)
		}
	}
}

func TestACountDoesNotReadTheBodiesOfParquet(t *testing.T) {
	t.Parallel()
	rows := filepath.Join(t.TempDir(), "a.parquet")
	content := []byte(asked(t, strings.Repeat(demoLines(1, 500, 0), 40), "export", "-", "--format", "parquet", "--out", "-"))

	f, err := parquet.OpenFile(strings.NewReader(string(content)), int64(len(content)))
	noError(t, err)
	groups := f.Metadata().RowGroups
	chunk := groups[len(groups)-1].Columns[f.Root().Column("body").Index()].MetaData
	content[chunk.DataPageOffset+chunk.TotalCompressedSize-1] ^= 0xff
	writeFile(t, rows, string(content))

	if got := asked(t, "", "query", rows, "--count", "-q", "$seq > 5"); got != "19995\n" {
		t.Errorf("got %q, want 19995", got)
	}
	if code, _, said := runCLIWith(t, nil, "", "query", rows, "--count", "-q", "$body LIKE '%x%'"); !strings.Contains(said, "column body") {
		t.Errorf("got exit code %d and %q, want the damage in the last body", code, said)
	}
}
