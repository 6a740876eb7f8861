package main

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// printedGroup is a line of query --failures.
type printedGroup struct {
	Count                                     int
	Type, Message, Site, Cause, Queue, Filter string
	Value                                     *string
}

// printedGroups runs query --failures, and checks that each group's filter selects its count.
func printedGroups(t *testing.T, source []string, flags ...string) (groups []printedGroup) {
	t.Helper()
	query := slices.Clip(append([]string{"query"}, source...))
	for line := range strings.Lines(asked(t, "", append(append(query, "--failures"), flags...)...)) {
		var g printedGroup
		if err := json.Unmarshal([]byte(line), &g); err != nil {
			t.Fatal(err)
		}
		if got := asked(t, "", append(query, "--count", "--q", g.Filter)...); got != strconv.Itoa(g.Count)+"\n" {
			t.Errorf("%s selects %s, want %d", g.Filter, got, g.Count)
		}
		groups = append(groups, g)
	}
	return groups
}

func TestCauses_OfRecordedDotnetMessages(t *testing.T) {
	t.Parallel()
	var got []string
	ids := map[string]map[string]bool{}
	for _, g := range printedGroups(t, []string{"testdata/dotnet/rebus.jsonl", "testdata/dotnet/easynetq-default.jsonl", "testdata/dotnet/masstransit.jsonl"}) {
		got = append(got, strings.Join([]string{strconv.Itoa(g.Count), g.Queue, g.Type, g.Message}, "|"))
		if ids[g.Cause] == nil {
			ids[g.Cause] = map[string]bool{}
		}
		ids[g.Cause][g.Queue] = true
	}
	want := []string{
		"3|rebus.billing|Shop.Data.SqlException|Execution Timeout Expired",
		"1|enq.default|System.InvalidOperationException|card declined for #",
		"1|enq.default|System.Net.Sockets.SocketException|Connection refused",
		"1|rebus.billing|Rebus.Exceptions.RebusApplicationException|no such customer",
		"1|rebus.billing|Shop.Data.SqlException|Cannot insert duplicate key #",
		"1|rebus.billing|System.InvalidOperationException|card declined",
		"1|rebus.billing|System.Net.Sockets.SocketException|Connection refused",
		"1|mt-billing|System.InvalidOperationException|card declined",
	}
	if !slices.Equal(got, want) || len(ids) != len(want)-1 { // the refused connection is one defect in two queues
		t.Errorf("got %d causes in\n%s\nwant %d in\n%s", len(ids), strings.Join(got, "\n"), len(want)-1, strings.Join(want, "\n"))
	}
}

func TestCauses_ByValue(t *testing.T) {
	t.Parallel()
	files := []string{"testdata/dotnet/rebus.jsonl", "testdata/dotnet/masstransit.jsonl"}
	groups := printedGroups(t, files, "--by", "rbs2-source-queue")
	if len(groups) != 2 || groups[0].Count != 7 || *groups[0].Value != "rebus.billing" || groups[1].Value != nil {
		t.Errorf("got %+v, want 7 of rebus.billing and then those without a value", groups)
	}
	for _, by := range []string{"$delivery_mode", "$failure.site", "$body.messageId"} {
		if len(printedGroups(t, files, "--by", by)) == 0 {
			t.Errorf("--by %s has no group", by)
		}
	}
	if code, _, said := runCLIWith(t, nil, "", "query", files[0], "--by", "a"); code != exitUsage || !strings.Contains(said, "needs --failures") {
		t.Errorf("--by alone exits with %d: %s", code, said)
	}
}
