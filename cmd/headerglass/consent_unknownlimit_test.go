package main

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

func TestNodeCompatOneClickReadsAQuorumQueueOnce(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		hasAPI  bool
		waiting int
		click   string
	}{
		"an unknown limit":                          {false, 2, "accept-unknown-limit"},
		"an unknown limit before the first message": {false, 0, "accept-unknown-limit"},
		"a known limit before the first message":    {true, 0, "accept"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := startActing(t, sharedNode.Node(t))
			a.fill(t, "hello", false, amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int32(20)}, c.waiting)
			w, end := a.follow("--amqp", a.url, "--queue=hello", "--management", map[bool]string{false: "off", true: a.management}[c.hasAPI])

			if !a.freeRequeue {
				eventual(t, "the page offers the click", func() bool {
					return strings.Contains(string(get(t, w.site+"/", http.StatusOK)), `value="`+c.click+`"`)
				})
				if !c.hasAPI {
					wantRefused(t, w.site, url.Values{"do": {"accept"}, "source": {"hello"}})
				}
				for range 2 { // a double click
					w.post("/queues", url.Values{"do": {c.click}, "source": {"hello"}}, nil)
				}
			}

			sourcesWhen(t, w.site, "it has the waiting messages", func(s checkedSource) bool { return s.Stored == c.waiting })
			for i := range 3 {
				noError(t, a.ch.Publish("", "hello", false, false, amqp.Publishing{Headers: amqp.Table{"late": i}}))
				sourcesWhen(t, w.site, "it has the arrival", func(s checkedSource) bool { return s.Stored == c.waiting+i+1 })
			}
			end()

			a.untilWaiting(t, "hello", c.waiting+3)
			for range c.waiting + 3 {
				m, _, err := a.ch.Get("hello", true)
				noError(t, err)
				if count, _ := m.Headers["x-delivery-count"].(int64); count > 1 || (count == 0) != a.freeRequeue {
					t.Errorf("got the headers %v, want one delivery used, or none where a requeue is free", m.Headers)
				}
			}
		})
	}
}

func TestNodeCompatAClickBeforeTheFirstMessageStarvesNoPoller(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.queue("hello", amqp.Table{"x-queue-type": "quorum"})
	w, end := a.follow("--amqp", a.url, "--queue=hello", "--management", "off")
	defer end()

	if !a.freeRequeue {
		sourcesWhen(t, w.site, "it asks", func(s checkedSource) bool { return s.State == awaitingConsent })
		w.post("/queues", url.Values{"do": {"accept-unknown-limit"}, "source": {"hello"}}, nil)
	}
	sourcesWhen(t, w.site, "it follows the queue", func(s checkedSource) bool { return s.State == "consuming" })

	for job := range 4 {
		a.put("", "hello", job, job+1)
		time.Sleep(time.Second) // the poller's interval
		if m, found, err := a.ch.Get("hello", true); err != nil || !found || m.Redelivered {
			t.Fatalf("job %d: found %t, redelivered %t, %v", job, found, m.Redelivered, err)
		}
	}
}

// wantRefused posts a consent that does not name every risk.
func wantRefused(t *testing.T, site string, form url.Values) {
	t.Helper()
	form.Set("token", getJSON[struct{ Token string }](t, site+"/api/actions").Token)
	wantSaid(t, postForm(t, site+"/queues", form), "Could not check the delivery limit")
	sourcesWhen(t, site, "it still waits", func(s checkedSource) bool { return s.State == awaitingConsent && s.Stored == 0 })
}
