package main

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/eventually"
)

// findByPattern reads the queues of a pattern. One is deleted, which is a state of its source.
func findByPattern(t *testing.T, p *publishing) {
	for _, name := range []string{"find.a", "find.b", "find-c", "refind.d"} {
		if _, err := p.ch.QueueDeclare(name, true, false, false, false, nil); err != nil {
			t.Fatal(err)
		}
		if err := p.ch.PublishWithContext(t.Context(), "", name, false, false, amqp.Publishing{}); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := p.ch.QueueDeclare("find.own", false, false, true, false, nil); err != nil {
		t.Fatal(err)
	}
	site, end := startPicking(t, "--amqp", p.url, "--management", p.management, "--queue", "find.*", "--queue", "nothing?")
	eventually.Equal(t, hangTimeout, "two queues are found and read", func() string { return states(t, site) }, "find.a consuming 1, find.b consuming 1")
	status := string(get(t, site+"/api/status", http.StatusOK))
	if says := `No queue matches the pattern \"nothing?\".`; !strings.Contains(status, says) {
		t.Errorf("%s is not in %s", says, status)
	}
	if _, err := p.ch.QueueDelete("find.b", false, false, false); err != nil {
		t.Fatal(err)
	}
	eventually.Equal(t, hangTimeout, "one has ended", func() string { return states(t, site) }, "find.a consuming 1, find.b ended 1")
	get(t, site+"/s/find.b/m/1", http.StatusOK)
	get(t, site+"/readyz", http.StatusOK)
	end()
	eventually.Equal(t, hangTimeout, "the message is in the queue", func() int { return p.waitingIn(t, "find.a") }, 1)
}

// states are the sources of an explorer with what each is doing and how many messages it has.
func states(t *testing.T, site string) string {
	t.Helper()
	var all []string
	for _, s := range getJSON[struct {
		Sources []struct {
			Name, State string
			Stored      int
		}
	}](t, site+"/api/sources").Sources {
		all = append(all, fmt.Sprint(s.Name, " ", s.State, " ", s.Stored))
	}
	return strings.Join(all, ", ")
}

// shareSuperStream has three explorers read a super stream of six partitions: each message is read
// by one of them. One asks for no bindings and goes by the names of the partitions.
func shareSuperStream(t *testing.T, p *publishing) {
	const partitions, messages = 6, 60
	err := p.ch.ExchangeDeclare("invoices", "direct", true, false, false, false, amqp.Table{"x-super-stream": true})
	if err != nil {
		t.Fatal(err)
	}
	for i := range partitions {
		name := fmt.Sprint("invoices-", i)
		_, err := p.ch.QueueDeclare(name, true, false, false, false, amqp.Table{"x-queue-type": "stream"})
		if err == nil {
			err = p.ch.QueueBind(name, fmt.Sprint(i), "invoices", false, amqp.Table{"x-stream-partition-order": int32(i)})
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	for i := range messages {
		err := p.ch.PublishWithContext(t.Context(), "invoices", fmt.Sprint(i%partitions), true, false,
			amqp.Publishing{DeliveryMode: amqp.Persistent, MessageId: fmt.Sprint(i)})
		if err != nil {
			t.Fatal(err)
		}
	}
	var sites []string
	for part := range 3 {
		args := []string{"--amqp", p.url, "--super-stream", "invoices", "--share", fmt.Sprint(part+1, "/3"), "--offset", "first"}
		if part < 2 {
			args = append(args, "--management", p.management)
		}
		site, end := startPicking(t, args...)
		defer end()
		sites = append(sites, site)
	}
	read := map[string]int{}
	for part, site := range sites {
		eventual(t, "two partitions are read", func() bool {
			return states(t, site) == fmt.Sprintf("invoices-%d consuming 10, invoices-%d consuming 10", part, part+3)
		})
		for _, m := range getJSON[struct {
			Messages []struct {
				Columns struct {
					ID string `json:"$message_id"`
				}
			}
		}](t, site+"/api/messages?limit=100&cols=$message_id").Messages {
			read[m.Columns.ID]++
		}
	}
	if once := slices.Max(slices.Collect(maps.Values(read))) == 1; len(read) != messages || !once {
		t.Errorf("%d of %d messages were read, each once: %t", len(read), messages, once)
	}
}
