package broker

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker/internal/deadletters"
	"github.com/headerglass/headerglass/web/internal/routing"
)

const busyQueue = "orders.dlq"

// consumersAPI is the management API as a user without the tag monitoring sees it. It has the tags of the consumers of
// busyQueue, by who has logged in.
type consumersAPI struct {
	own, others []string
	failing     bool // the request for the queue
}

func (a consumersAPI) RoundTrip(r *http.Request) (*http.Response, error) {
	describe := func(tags []string) (list []map[string]any) {
		for _, tag := range tags {
			list = append(list, map[string]any{"consumer_tag": tag, "queue": map[string]any{"name": busyQueue}})
		}
		return list
	}

	w := httptest.NewRecorder()
	var resource any = map[string]any{"consumer_details": append(describe(a.own), describe(a.others)...)}
	if strings.HasPrefix(r.URL.Path, "/api/consumers/") {
		resource = describe(a.own)
	} else if a.failing {
		w.WriteHeader(http.StatusInternalServerError)
	}

	err := json.NewEncoder(w).Encode(resource)
	return w.Result(), err
}

func TestAwaitIdle_SeesTheConsumersOfOtherUsers(t *testing.T) {
	t.Parallel()
	explorer := []string{consumerTag}
	worker := []string{"worker"}

	for name, c := range map[string]struct {
		api        consumersAPI
		idle, held bool
	}{
		"it has left":                 {idle: true},
		"another user's worker":       {api: consumersAPI{others: worker}},
		"another user's explorer":     {api: consumersAPI{others: explorer}, held: true},
		"our explorer":                {api: consumersAPI{own: explorer}, held: true},
		"our explorer and the worker": {api: consumersAPI{own: explorer, others: worker}},
		"the API does not tell":       {api: consumersAPI{failing: true}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				lister, err := NewLister(Config{URL: "amqp://127.0.0.1:1/", ManagementURL: "http://127.0.0.1:1"})
				must(t, err)
				lister.api().HTTP.Transport = c.api

				listed := source.Queue{Name: busyQueue, Type: "classic", Ready: 5, Consumers: 1}
				model := routing.New(routing.Facts{Queues: []routing.Queue{{Name: busyQueue}}})
				host := deadletters.VHost{Name: "/", Queues: []source.Queue{listed}, Wiring: deadletters.Wiring{Model: model, Roles: model.Roles()}}
				counter := &depthCounter{backlogs: map[string]action.Backlog{}, refused: map[string]bool{busyQueue: true}}

				held := lister.awaitIdle(t.Context(), counter, &host, slices.Clone(host.Queues))[busyQueue]
				if idle := host.Queues[0].Consumers == 0; idle != c.idle || held != c.held {
					t.Errorf("got idle %t and held by headerglass %t, want %t and %t", idle, held, c.idle, c.held)
				}
			})
		})
	}
}
