package action

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"
)

func TestDesk_TwoOperators(t *testing.T) {
	for _, anonymous := range []bool{false, true} {
		brokers := map[string]*fakeBroker{"a": {queue: []string{"1"}}, "b": {queue: []string{"2", "3"}}}
		desk := &Desk{Journal: t.TempDir(), Borrow: func(_ context.Context, source string, _ func() bool) (Broker, string, func(), error) {
			return brokers[source], source, func() {}, nil
		}}
		t.Cleanup(desk.Close)

		await := func(id string) Job {
			job, _ := desk.Await(t.Context(), id, time.Minute, Planning, Running)
			return job
		}
		plan := func(source, user string) (string, error) {
			id, err := desk.Plan([]SourcePart{{Source: source}}, Request{Verb: Move, To: "target", User: user, Anonymous: anonymous})
			return await(id).ID, err
		}

		first, _ := plan("a", "first")
		beside, _ := plan("b", "second")
		if await(first).Stage != Planned || await(beside).Stage != Planned {
			t.Fatalf("plans on two queues do not both wait: %+v", desk.Jobs())
		}

		newer, err := plan("a", "second")
		if !anonymous {
			if !errors.Is(err, ErrBusy) || !strings.Contains(err.Error(), "by first") {
				t.Fatalf("got %v, want to be told who is acting", err)
			}
			newer, err = plan("a", "first")
		}
		if said := strings.Join(await(first).Report.Lines, "\n"); err != nil || !strings.Contains(said, "replaced") {
			t.Fatalf("%v; the earlier plan says %q", err, said)
		}

		if err := errors.Join(desk.Confirm(newer, "first", 0), desk.Confirm(beside, "second", 0)); err != nil {
			t.Fatal(err)
		}
		if a, b := await(newer).Queues[0], await(beside).Queues[0]; a.Done != 1 || b.Done != 2 || b.Planned != 2 {
			t.Errorf("got %+v and %+v, want 1 and 2 done", a, b)
		}
	}
}
