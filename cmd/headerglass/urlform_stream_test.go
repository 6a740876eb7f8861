package main

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

func TestNodeURLFormOpensAStreamOnItsOwnClock(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	sent := time.Now().Add(-time.Hour).UTC()
	a.queue("events", amqp.Table{"x-queue-type": "stream"})
	a.put("", "events", 0, 20, func(m *amqp.Publishing) { m.Timestamp = sent })

	for _, management := range []string{a.management, "off"} {
		site, end := startPicking(t, a.url, "events", "--management", management)
		awaitRead(t, site, 20)

		// The time menu sends the clock that the page has chosen.
		page := string(get(t, site+"/?view=list", http.StatusOK))
		if !strings.Contains(page, `<option value="event" selected>`) {
			t.Errorf("--management %s: the page shows the time of reading, want that of publishing", management)
		}

		around := url.Values{"time": {"event"}, "from": {sent.Add(-time.Minute).Format(time.DateTime)}, "to": {sent.Add(time.Minute).Format(time.DateTime)}}
		if rows := strings.Count(string(get(t, site+"/?"+around.Encode(), http.StatusOK)), "<tr data-seq="); rows != 20 {
			t.Errorf("--management %s: got %d rows in the range, want 20", management, rows)
		}
		end()
	}
}
