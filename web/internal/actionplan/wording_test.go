package actionplan

import (
	"fmt"
	"strings"
	"testing"
)

func TestSummaryGoesByTheKindOfAChange(t *testing.T) {
	for change, want := range map[Change]string{
		{Notable, "drop header CC"}:    "drop header CC (1 message)",
		{DropFailureHeader, "x-death"}: "The headers that record the failure are removed.",
		{Routine, "count"}:             "",
	} {
		q := Queue{Count: 1, Sends: []Send{{Target: "t", Count: 1}}, Changes: map[Change]int{change: 1}}
		if got := strings.Join(q.Summary("move"), "\n"); got != want {
			t.Errorf("%s: got %q, want %q", change, got, want)
		}
	}
}

func TestSummaryLeavesRoutesToTheDetails(t *testing.T) {
	q := Queue{
		Count:        6,
		Sends:        []Send{{"a", "one way", 1}, {"a", "another way", 2}, {"b", "one way", 3}},
		Warnings:     []string{"A remark.", "A loss."},
		RouteRemarks: []string{"A remark."},
	}

	want := `move 3 messages to queue "a"|move 3 messages to queue "b"|A loss.`
	if got := strings.Join(q.Summary("move"), "|"); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := strings.Join(q.Lines("move"), "|"); !strings.Contains(got, "another way") || !strings.HasSuffix(got, "A remark.|A loss.") {
		t.Errorf("the details lack a route or a warning: %q", got)
	}
}

func TestFailureHeadersAreOneLine(t *testing.T) {
	const deaths = "x-death x-first-death-exchange x-first-death-queue x-first-death-reason " +
		"x-last-death-exchange x-last-death-queue x-last-death-reason"

	for _, c := range []struct {
		headers string
		count   int
		want    string
	}{
		{"x-death", 5, "drop header x-death (5 messages)"},
		{"a b", 5, "drop failure headers a, b (at least 5 messages)"},
		{deaths, 849, "drop failure headers x-death, x-first-death-exchange and 5 more (849 messages)"},
	} {
		q := Queue{Count: 849, Changes: map[Change]int{{Notable, "drop header CC"}: 1}}
		for name := range strings.FieldsSeq(c.headers) {
			q.Changes[Change{DropFailureHeader, name}] = c.count
		}

		want := c.want + "\ndrop header CC (1 message)"
		if got := strings.Join(q.Lines("redrive")[1:], "\n"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestGroupsAreBounded(t *testing.T) {
	var g Groups
	for i := range 1000 {
		g.Add("m", fmt.Sprint(i))
	}
	if rest := g.List[len(g.List)-1]; g.Total != 1000 || rest.Count != 1000-maxReasons || len(rest.Examples) != MaxExamples {
		t.Errorf("got %d in all, and last %+v", g.Total, rest)
	}
}
