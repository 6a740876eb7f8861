package broker

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
)

// listedBroker is a management API whose queues all hold messages, and were polled half a minute ago.
func listedBroker(t *testing.T, queues int) (*Lister, *atomic.Int64) {
	t.Helper()
	type object = map[string]any
	samples := object{"samples": []object{{"sample": 9}, {"sample": 9}, {"sample": 8}}}

	var listed []object
	for i := range queues {
		listed = append(listed, object{
			"name": fmt.Sprint("q", i), "vhost": "shop", "type": "classic", "auto_delete": false, "consumers": 0, "messages_ready": 3,
			"head_message_timestamp": 1796119200,
			"message_stats":          object{"get": 9, "get_details": samples, "ack_details": samples},
		})
	}

	var requests atomic.Int64
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		var answer any = []object{}
		switch {
		case r.URL.Query().Has("page"):
			answer = object{"items": listed}
		case r.URL.Path == "/api/queues/shop":
			answer = listed
		case r.URL.Path == "/api/overview":
			answer = object{"rabbitmq_version": "4.2.5"}
		}
		if err := json.NewEncoder(w).Encode(answer); err != nil {
			t.Error(err)
		}
	}))
	t.Cleanup(api.Close)

	lister, err := NewLister(Config{URL: "amqp://" + deadAddress(t) + "/shop", ManagementURL: api.URL})
	must(t, err)
	return lister, &requests
}

func TestListOf5000QueuesTakesAFixedNumberOfRequests(t *testing.T) {
	// The queues, two kinds of policies, exchanges, bindings, the version, the samples and the cluster's name.
	const want = 8

	lister, requests := listedBroker(t, 5000)
	all, err := lister.DeadLetters(t.Context(), false)
	must(t, err)
	if len(all.Rest) != 5000 || requests.Load() != want {
		t.Fatalf("got %d queues with %d requests, want 5000 with %d", len(all.Rest), requests.Load(), want)
	}
	if last := all.Rest[4999]; last.FirstSent.Unix() != 1796119200 {
		t.Errorf("got %+v, want the time of its first message", last)
	}
}

func TestWorkerBetweenTwoPollsIsNotMissing(t *testing.T) {
	lister, _ := listedBroker(t, 2000)
	all, err := lister.DeadLetters(t.Context(), false)
	must(t, err)
	if q := all.Rest[0]; !q.Polled || q.Obstacle.Reason != "polled" {
		t.Errorf("got %+v, want a polled queue", q)
	}
}
