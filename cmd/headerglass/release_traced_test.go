package main

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
)

// The release listed the trace's fields among the headers, in the header schemas and the columns of its segment files.
func TestRelease_TracesAnswerAsTheApplicationsMessages(t *testing.T) {
	t.Parallel()
	dir := storedBy(t, "b2365a8-traced")
	for _, name := range []string{"traced", "export.jsonl", "export.parquet"} {
		file := filepath.Join(dir, name)
		for filter, want := range map[string]int{
			"user IS NULL":                  180,
			"user = ann":                    20,
			"user <> ann":                   0,
			"channel <> mail":               20,
			"channel = 1":                   0,
			"EXISTS(routed_queues)":         0,
			"search(orders)":                0,
			"$trace.user <> ann":            200,
			"$trace.channel = 1":            200,
			"$trace.routed_queues = orders": 200,
		} {
			if _, got, _ := runCLI(t, "", "query", file, "-q", filter, "--count"); got != fmt.Sprintln(want) {
				t.Errorf("%s: %s matches %s, want %d", name, filter, got, want)
			}
		}

		_, _, hint := runCLI(t, "", "query", file, "-q", "routed_queues = orders", "--count")
		wantSaid(t, hint, "$trace.routed_queues = ")

		csv := asked(t, "", "export", file, "--format", "csv", "--out", "-")
		if n := strings.Count(csv, ",shop,order.placed,"); n != 200 {
			t.Errorf("%s: %d lines of the CSV have the application's exchange and key, want 200", name, n)
		}

		converted := filepath.Join(t.TempDir(), "new.parquet")
		asked(t, "", "export", file, "--out", converted)
		if got := asked(t, "", "query", converted, "--count", "-q", "$trace.user IS NULL AND $exchange = shop AND tenant = acme"); got != "200\n" {
			t.Errorf("%s: %s rows of a new Parquet file are the application's message, want 200", name, got)
		}
	}
}
