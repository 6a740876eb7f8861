package action

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
)

// withoutQueue has dead letters, and lacks the target "gone".
type withoutQueue struct{ deadLetters }

func (b *withoutQueue) Target(ctx context.Context, queue string) (Target, error) {
	target, err := b.deadLetters.Target(ctx, queue)
	target.Missing = queue == "gone"
	return target, err
}

func positionsOf(rows []archive.Message) (positions []uint64) {
	for _, m := range rows {
		positions = append(positions, m.Seq())
	}
	return positions
}

func TestPlanRows_AreTheFirstTenThatGo(t *testing.T) {
	repeat := func(origins string, n int) []string { return slices.Repeat(strings.Fields(origins), n) }
	for name, c := range map[string]struct {
		origins []string
		filter  string
		limit   int
		want    []uint64
	}{
		"fewer than ten":         {origins: repeat("a", 3), want: []uint64{1, 2, 3}},
		"in the queue's order":   {origins: repeat("b a", 20), want: []uint64{1, 2, 3, 4, 5, 6, 7, 8, 9, 10}},
		"only matches":           {origins: repeat("a b", 3), filter: "$failure.queue = b", want: []uint64{2, 4, 6}},
		"only up to the limit":   {origins: repeat("a", 20), limit: 2, want: []uint64{1, 2}},
		"none that cannot go":    {origins: repeat("gone a", 3), want: []uint64{2, 4, 6}},
		"after many that cannot": {origins: append(repeat("gone", 2*maxSpareRows), "a"), want: []uint64{2*maxSpareRows + 1}},
		"nothing to do":          {origins: repeat("gone", 3)},
	} {
		t.Run(name, func(t *testing.T) {
			filter, err := query.Compile(c.filter)
			if err != nil {
				t.Fatal(err)
			}

			var got []uint64
			b := &withoutQueue{deadLetters{fakeBroker: fakeBroker{queue: c.origins}}}
			_, err = Run(t.Context(), Request{
				Verb: Redrive, Broker: b, Queue: "dlq", Journal: t.TempDir(), Filter: filter, Limit: c.limit, DryRun: true,
				Confirm: func(_ context.Context, p *Plan) error {
					got = positionsOf(p.Rows)
					return nil
				},
			})
			if err != nil || !slices.Equal(got, c.want) {
				t.Errorf("got %v and error %v, want %v", got, err, c.want)
			}
		})
	}
}

func TestPlanRows_ShowNoMoreThanTheList(t *testing.T) {
	for _, c := range []struct {
		patterns  string
		bodyLimit int
		id, body  string
	}{
		{"", 100, "id-1", "orders"},
		{"$message_id", 100, "****", "orders"},
		{"$body", 100, "id-1", ""},
		{"", 3, "id-1", "ord"},
		{"", -1, "id-1", ""},
	} {
		t.Run(fmt.Sprint(c.patterns, c.bodyLimit), func(t *testing.T) {
			redaction, err := archive.ParseRedaction(c.patterns)
			if err != nil {
				t.Fatal(err)
			}

			explorer := archive.New(archive.Config{Redact: redaction, BodyLimit: c.bodyLimit})
			seq := storeDeadLetter(explorer.Writer(), 1, "orders")
			m, err := explorer.Snapshot().Get(seq)
			if err != nil {
				t.Fatal(err)
			}
			chosen := NewChosen(explorer)
			chosen.Add(m)

			b := &deadLetters{fakeBroker: fakeBroker{queue: []string{"orders"}}}
			desk := &Desk{Journal: t.TempDir(), Borrow: func(context.Context, string, func() bool) (Broker, string, func(), error) {
				return b, "dlq", func() {}, nil
			}}
			defer desk.Close()

			run := func(r Request) Job {
				id, err := desk.Plan([]SourcePart{{Source: "dlq", Chosen: r.Chosen, ID: r.ID}}, r)
				if err != nil {
					t.Fatal(err)
				}
				job, _ := desk.Await(t.Context(), id, time.Minute, Planning)
				if len(job.Rows) != 1 {
					t.Fatalf("%s has %d rows, want 1: %q", r.Verb, len(job.Rows), job.Plan)
				}

				shownID, _ := job.Rows[0].Header().Property("message_id")
				if string(shownID.Raw) != c.id || string(job.Rows[0].Body()) != c.body {
					t.Errorf("%s shows %q and %q, want %q and %q", r.Verb, shownID.Raw, job.Rows[0].Body(), c.id, c.body)
				}

				if err := desk.Confirm(id, "", 1); err != nil {
					t.Fatal(err)
				}
				job, _ = desk.Await(t.Context(), id, time.Minute, Running)
				return job
			}
			deleted := run(Request{Verb: Delete, Chosen: chosen})
			run(Request{Verb: Restore, ID: deleted.Report.ID})
		})
	}
}
