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

func TestGroupsAreBounded(t *testing.T) {
	var g Groups
	for i := range 1000 {
		g.Add("m", fmt.Sprint(i))
	}
	if rest := g.List[len(g.List)-1]; g.Total != 1000 || rest.Count != 1000-maxReasons || len(rest.Examples) != MaxExamples {
		t.Errorf("got %d in all, and last %+v", g.Total, rest)
	}
}
