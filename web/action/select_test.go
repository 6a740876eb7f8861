package action

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/internal/actionplan"
)

// planOfPage plans to delete the matches among three dead letters, of which a page has stored the first two.
func planOfPage(t *testing.T, patterns, typed string, limit int) string {
	t.Helper()
	redaction, err := archive.ParseRedaction(patterns)
	must(t, err)
	filter, err := query.Compile(typed)
	must(t, err)

	origins := []string{"a", "b", "c"}
	explorer := archive.New(archive.Config{Redact: redaction, BodyLimit: 100})
	chosen := NewChosen(explorer)
	writer := explorer.Writer()
	for i := range uint64(2) {
		seq := storeDeadLetter(writer, i+1, origins[i])
		m, err := explorer.Snapshot().Get(seq)
		must(t, err)
		if filter.Match(m, nil, new(query.Scratch)) == query.Yes {
			chosen.Add(m)
		}
	}
	must(t, chosen.SelectedBy(actionplan.Selection{Filter: filter}))

	desk := &Desk{Journal: t.TempDir(), Borrow: func(context.Context, string, func() bool) (Broker, string, func(), error) {
		return &deadLetters{fakeBroker: fakeBroker{queue: origins}}, "dlq", func() {}, nil
	}}
	defer desk.Close()

	id, err := desk.Plan([]SourcePart{{Source: "dlq", Chosen: chosen}}, Request{Verb: Delete, Filter: filter, Limit: limit})
	must(t, err)
	job, _ := desk.Await(t.Context(), id, time.Minute, Planning)
	return strings.Join(job.Plan, "\n")
}

func TestSelector_SaysThatAFilterExcludesNothing(t *testing.T) {
	t.Parallel()
	const guess = "$body = 'a' OR $message_id LIKE 'id-%'"

	for name, c := range map[string]struct {
		patterns, filter string
		limit            int
		want             bool
	}{
		"all match":                     {filter: guess, want: true},
		"also after the limit":          {filter: guess, limit: 1, want: true},
		"one does not":                  {filter: "$body != 'c'"},
		"one after the limit does not":  {filter: "$body != 'c'", limit: 1},
		"a right guess of a hidden id":  {patterns: "$message_id", filter: guess},
		"the same guess, after a limit": {patterns: "$message_id", filter: guess, limit: 1},
	} {
		if plan := planOfPage(t, c.patterns, c.filter, c.limit); strings.Contains(plan, "excludes nothing") != c.want {
			t.Errorf("%s: want the remark: %t, got the plan\n%s", name, c.want, plan)
		}
	}
}
