package main

import (
	"fmt"
	"html"
	"net/http"
	"regexp"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/eventually"
)

// noConsumerWords returns what the row of a queue says from "no consumer" on, with a warning in brackets.
func noConsumerWords(page, queue string) string {
	for row := range strings.SplitSeq(page, "<tr>") {
		if !strings.Contains(row, `name="queue" value="`+queue+`"`) {
			continue
		}

		row = strings.Replace(row, `<b class="flag">no consumer</b>`, "[no consumer]", 1)
		cell := regexp.MustCompile(`(?s)(\[?no consumer.*?)</t[dh]>`).FindStringSubmatch(row)
		if cell == nil {
			return ""
		}
		text := regexp.MustCompile(`<[^>]*>`).ReplaceAllString(cell[1], "")
		return strings.Join(strings.Fields(html.UnescapeString(text)), " ")
	}
	return "no row"
}

func TestNodeNoConsumerIsSaidOfEveryQueueThatLacksOne(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	into := func(queue string, ttl int32) amqp.Table {
		args := amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": queue}
		if ttl > 0 {
			args["x-message-ttl"] = ttl
		}
		return args
	}

	const day = 24 * 3600 * 1000
	queues := []struct {
		name string
		args amqp.Table
		want string
	}{
		{"billing", nil, ""},
		{"reports.dlq", nil, ""},
		{"orders.dlq", nil, ""},
		{"events", amqp.Table{"x-queue-type": "stream"}, ""},
		{"emails", nil, "[no consumer]"},
		{"orders", into("orders.dlq", 0), "[no consumer]"},
		{"notify.payment-failed", nil, "[no consumer] (only recorded failures count)"},
		{"reports", into("reports.dlq", day), "[no consumer] messages expire into reports.dlq after 24 hours"},
		{"emails.later", into("emails", day), "[no consumer] messages expire into emails after 24 hours"},
		{"reminders", into("billing", day), "no consumer · messages expire into billing after 24 hours"},
		{"reminders.first", into("reminders", day), "no consumer · messages expire into reminders after 24 hours"},
		{"billing.retry", into("billing", 0), "no consumer · messages may expire into billing"},
	}
	const each = 3
	var want string
	for _, q := range queues {
		a.fill(t, q.name, false, q.args, each)
		want += fmt.Sprintln(q.name, q.want)
	}
	a.subscribeIdly("billing", each)
	a.subscribeIdly("reports.dlq", each)

	site, end := startPicking(t, a.url, "--management", a.management)
	defer end()
	eventually.Equal(t, hangTimeout, "the words", func() (got string) {
		page := string(get(t, site+"/queues", http.StatusOK))
		for _, q := range queues {
			got += fmt.Sprintln(q.name, noConsumerWords(page, q.name))
		}
		return got
	}, want)
}
