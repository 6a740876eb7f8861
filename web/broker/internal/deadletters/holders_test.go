package deadletters

import (
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/internal/routing"
)

func TestHowLongABusyQueueIsCounted(t *testing.T) {
	const dlq = "orders.dlq"
	model := routing.New(routing.Facts{Queues: []routing.Queue{{Name: "orders"}, {Name: dlq}}})
	wired := Wiring{Model: model, Roles: model.Roles()}

	for name, tc := range map[string]struct {
		counted source.Queue
		listed  int64
		holders Holders
		want    time.Duration
	}{
		"idle":                        {source.Queue{Name: dlq, Type: "classic", Ready: 5}, 5, Holders{}, 0},
		"empty":                       {source.Queue{Name: dlq, Type: "classic"}, 0, Holders{}, 0},
		"being requeued":              {source.Queue{Name: dlq, Type: "classic"}, 5, Holders{}, RequeueTime},
		"all held by a newcomer":      {source.Queue{Name: dlq, Type: "classic", Consumers: 1}, 5, Holders{}, ReportTime},
		"held by headerglass":         {source.Queue{Name: dlq, Type: "classic", Consumers: 1}, 5, Holders{dlq: Headerglass}, ReportTime},
		"no statistics":               {source.Queue{Name: dlq, Type: "classic", Consumers: 1}, 5, nil, PassTime},
		"an application's backlog":    {source.Queue{Name: dlq, Type: "classic", Consumers: 1, Ready: 5}, 5, Holders{dlq: Application}, PassTime},
		"consumed and empty":          {source.Queue{Name: dlq, Type: "classic", Consumers: 1}, 0, Holders{}, 0},
		"a quorum queue's count lags": {source.Queue{Name: dlq, Type: "quorum", Consumers: 1}, 0, Holders{}, ReportTime},
		"an application keeps up":     {source.Queue{Name: dlq, Type: "quorum", Consumers: 1}, 0, Holders{dlq: Application}, 0},
		"a work queue":                {source.Queue{Name: "orders", Type: "classic", Consumers: 1, Ready: 5}, 5, Holders{}, 0},
	} {
		listed := source.Queue{Ready: tc.listed}
		var waited time.Duration
		for wired.MayBeReread(tc.counted, listed) && tc.holders.WorthWaiting(tc.counted, waited) && waited < time.Minute {
			waited += time.Second
		}
		if waited != tc.want {
			t.Errorf("%s: counted for %s, want %s", name, waited, tc.want)
		}
	}
}
