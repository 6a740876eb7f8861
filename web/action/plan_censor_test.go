package action

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

func TestDeskHidesWhatTheExplorerRedacts(t *testing.T) {
	names := []string{"id-1", "id-2", "id-3", "secret.orders", "secret.refusing", "secret.waiting"}
	for patterns, shown := range map[string][]string{
		"":                    names,
		"authorization":       names,
		"$message_id":         names[3:],
		"x-death":             names[:3],
		"$message_id,queue":   nil,
		"$message_id,x-death": nil,
	} {
		t.Run(patterns, func(t *testing.T) {
			redaction, err := archive.ParseRedaction(patterns)
			if err != nil {
				t.Fatal(err)
			}
			b, explorer := &deadLetters{fakeBroker: fakeBroker{queue: names[3:]}}, archive.New(archive.Config{Redact: redaction})
			chosen, tag := NewChosen(explorer), uint64(0)
			for _, origin := range b.queue {
				tag++
				seq := storeDeadLetter(explorer.Writer(), tag, origin)
				m, _ := explorer.Snapshot().Get(seq)
				chosen.Add(m)
			}
			desk := &Desk{Journal: t.TempDir(), Borrow: func(context.Context, string, func() bool) (Broker, string, func(), error) {
				return b, "dlq", func() {}, nil
			}}
			defer desk.Close()
			var said []string
			run := func(r Request) Job {
				id, err := desk.Plan([]SourcePart{{Source: "dlq", Chosen: r.Chosen, ID: r.ID}}, r)
				if err != nil {
					t.Fatal(err)
				}
				desk.Await(t.Context(), id, time.Minute, Planning)
				if err := desk.Confirm(id, "", 0); err != nil {
					t.Fatal(err, desk.Jobs())
				}
				job, _ := desk.Await(t.Context(), id, time.Minute, Running)
				said = slices.Concat(said, job.Plan, job.Report.Lines, []string{job.Error})
				return job
			}
			redrive := run(Request{Verb: Redrive, Chosen: chosen})
			b.refuses = true // so that the report of the restore names its message
			run(Request{Verb: Restore, ID: redrive.Report.ID})
			text := strings.Join(said, "\n")
			for _, name := range names {
				if got, want := strings.Contains(text, name), slices.Contains(shown, name); got != want {
					t.Errorf("%s is shown: %v, want %v in\n%s", name, got, want, text)
				}
			}
			if redrive.Report.Done != 1 || !slices.Equal(b.sent, []string{"secret.orders"}) {
				t.Errorf("sent %q, want the message of secret.orders", b.sent)
			}
		})
	}
}
