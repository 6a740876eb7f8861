package broker

import (
	"context"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/action"
)

func TestNodeCompatEqualDeadLettersAreSentOnce(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "pay", amqp.Table{"x-dead-letter-exchange": "amq.fanout"})
	for queue, kind := range map[string]string{"a": "classic", "b": "quorum", "c": "classic"} {
		c.declare(t, queue, amqp.Table{"x-queue-type": kind})
		must(t, c.QueueBind(queue, "", "amq.fanout", false, nil))
	}

	c.publish(t, "", "pay", 0, 2)
	c.publish(t, "", "pay", 0, 2) // twins
	for range 4 {
		d, _, err := c.Get("pay", false)
		must(t, err)
		must(t, d.Reject(false))
	}
	for _, queue := range []string{"a", "b", "c"} {
		c.ready(t, queue, 4)
	}

	var plan string
	request := action.Request{Verb: action.Redrive, Journal: t.TempDir(), Confirm: func(_ context.Context, p *action.Plan) error {
		plan = strings.Join(p.Lines, "\n")
		return nil
	}}
	cfg := Config{URL: c.url(), Accept: countingRisks()}

	for _, step := range []struct {
		queues      string
		limit, want int
		says        string
	}{
		{"a b c", 1, 1, ""},
		{"a b c", 0, 3, `is sent from queue "a"`},
		{"c b a", 0, 0, `was sent from queue "a"`},
	} {
		var parts []action.Part
		for queue := range strings.FieldsSeq(step.queues) {
			parts = append(parts, action.Part{Name: queue, Open: func(context.Context) (action.Broker, string, error) {
				return newRouter(t, cfg), queue, nil
			}})
		}

		request.Limit = step.limit
		report, err := action.RunAll(t.Context(), request, parts)
		if err != nil || report.Done != step.want || report.Failed > 0 || !strings.Contains(plan, step.says) {
			t.Fatalf("%+v: got %+v, %v after\n%s", step, report, err, plan)
		}
	}
	for queue, want := range map[string]int{"pay": 4, "a": 0, "b": 4, "c": 4} {
		c.ready(t, queue, want)
	}
	if last, err := action.Find(request.Journal, "last"); err != nil || !strings.Contains(strings.Join(last.Skipped, ""), `queue "c"`) {
		t.Errorf("the journal does not name the copies: %+v, %v", last, err)
	}

	request.Broker, request.Queue = newRouter(t, cfg), "c"
	if report, err := action.Run(t.Context(), request); err != nil || report.Done != 0 {
		t.Errorf("named alone: got %+v, %v, want none sent", report, err)
	}

	cfg.Accept = append(cfg.Accept, source.RiskDuplicates)
	request.Broker = newRouter(t, cfg)
	if report, err := action.Run(t.Context(), request); err != nil || report.Done != 4 {
		t.Errorf("with duplicates accepted: got %+v, %v, want 4 sent", report, err)
	}
}
