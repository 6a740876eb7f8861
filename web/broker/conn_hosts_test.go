package broker

import (
	"fmt"
	"net/http"
	"net/url"
	"sync/atomic"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/broker/internal/management"
)

// connections counts those of the virtual host, without the client's own.
func (c *client) connections(t *testing.T) int {
	t.Helper()
	var listed []struct{}
	must(t, c.node.API(http.MethodGet, "vhosts/"+c.vhost+"/connections", nil, &listed))
	return len(listed) - 1
}

// openInUse follows so many queues, each with a consumer and a binding of its own.
func (c *client) openInUse(t *testing.T, cfg Config, queues int) (sources []*running) {
	t.Helper()
	for i := range queues {
		name := fmt.Sprint("orders.", i)
		c.declare(t, name, nil)
		must(t, c.QueueBind(name, name, "amq.direct", false, nil))
		deliveries, err := c.Consume(name, "", true, false, false, false, nil)
		must(t, err)
		go discard(deliveries)
	}
	for i := range queues {
		cfg.Queue = fmt.Sprint("orders.", i)
		sources = append(sources, run(t, cfg))
	}
	return sources
}

func TestNodeRequestsAndConnectionsOfManyQueues(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	type explorer struct {
		queues, mostRequests, mostConnections int

		*client
		sources         []*running
		requests, polls *atomic.Int64
		counted, polled int64
	}
	explorers := []*explorer{
		{queues: 1, mostRequests: 90, mostConnections: 2},
		{queues: 10, mostRequests: 150, mostConnections: 3},
		{queues: 64, mostRequests: 300, mostConnections: 4},
	}
	for _, x := range explorers {
		x.client = &client{node: node.Node(t), vhost: fmt.Sprint("many-queues-", x.queues)}
		x.node.Do(t, http.MethodPut, "vhosts/"+x.vhost, map[string]any{})
		t.Cleanup(func() { x.node.Do(t, http.MethodDelete, "vhosts/"+x.vhost, nil) })
		x.connect(t)

		cfg := Config{URL: x.url(), Adaptive: true, Asks: true, Hosts: &Hosts{}}
		cfg.ManagementURL, x.requests, x.polls = x.countedAPI(t)
		x.sources = x.openInUse(t, cfg, x.queues)
	}
	for _, x := range explorers {
		for i, r := range x.sources {
			r.untilBindings(t, 1)
			sent := x.publish(t, "amq.direct", r.cfg.Queue, i, 2)
			r.untilStored(t, 2)
			sameMessages(t, r.cfg.Queue, r.bodies(), sent)
		}
	}
	for _, x := range explorers {
		for _, r := range x.sources {
			until(t, "the opening is over", func() bool { return !r.follower.view().WantsExchanges })
		}
	}

	// From just before a poll, so that each of a minute's polls is counted whole.
	time.Sleep(time.Until(time.Now().Truncate(management.PollEvery).Add(2*management.PollEvery - 500*time.Millisecond)))
	for _, x := range explorers {
		x.counted, x.polled = x.requests.Load(), x.polls.Load()
	}
	start := time.Now()
	time.Sleep(time.Minute)
	instants := max(int64((time.Since(start)+management.PollEvery-500*time.Millisecond)/management.PollEvery), 1)
	for _, x := range explorers {
		x.counted, x.polled = x.requests.Load()-x.counted, x.polls.Load()-x.polled
	}

	for _, x := range explorers {
		perMinute := x.counted * int64(time.Minute/management.PollEvery) / instants
		connections := x.connections(t)
		t.Logf("%d queues: %d requests a minute in %d polls, %d connections", x.queues, perMinute, x.polled, connections)
		if x.polled == 0 || perMinute > int64(x.mostRequests) || connections > x.mostConnections {
			t.Errorf("want at most %d requests and %d connections", x.mostRequests, x.mostConnections)
		}
	}
}

func TestNodeCompatSourcesShareConnections(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	c := newClient(t)
	cfg := c.subscribed(t, nil)
	cfg.Hosts = &Hosts{}
	c.publish(t, "", "q", 0, 20)
	unused := run(t, cfg)
	inUse := c.openInUse(t, cfg, 3)
	unused.untilComplete(t, 20)
	for _, r := range inUse {
		r.untilBindings(t, 1)
	}

	// One source's end leaves nothing behind, and the others go on.
	private := inUse[0].Status().Queue
	must(t, inUse[0].stop(t))
	if c.node.API(http.MethodGet, "queues/"+c.vhost+"/"+private, nil, nil) == nil {
		t.Errorf("the temporary queue %s is left", private)
	}
	must(t, c.QueueBind("orders.1", "added", "amq.direct", false, nil))
	inUse[1].untilBindings(t, 2)
	c.publish(t, "amq.direct", "added", 0, 5)
	c.publish(t, "", "q", 20, 5)

	s := inUse[1].untilComplete(t, 5)
	unused.untilComplete(t, 25)
	first, err := inUse[1].archive.Snapshot().Get(1)
	must(t, err)
	if s.Reconnects > 0 || inUse[2].Status().Stored > 0 || string(first.ConsumerTag()) != source.CopyConsumerTag {
		t.Errorf("%d reconnects, %d in another source, tag %q", s.Reconnects, inUse[2].Status().Stored, first.ConsumerTag())
	}
	until(t, "two connections are left", func() bool { return c.connections(t) == 2 })
	c.ready(t, "q", 25)
}

func TestNodeCompatQueuesAreReadAtTheConnectionLimit(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	for _, limit := range []int{1, 2} {
		t.Run(fmt.Sprint(limit), func(t *testing.T) {
			t.Parallel()
			c := newClient(t)
			cfg := c.subscribed(t, nil)
			cfg.Hosts = &Hosts{}
			cfg.Accept = countingRisks()
			c.declare(t, "quorum", amqp.Table{"x-queue-type": "quorum"})
			must(t, c.QueueBind("quorum", "", "amq.fanout", false, nil))
			cfg.URL = c.user(t, ".*", ".*")
			login, err := url.Parse(cfg.URL)
			must(t, err)
			c.node.Do(t, http.MethodPut, "user-limits/"+login.User.Username()+"/max-connections", map[string]any{"value": limit})
			sent := c.publish(t, "amq.fanout", "", 0, 100)

			classic := run(t, cfg)
			cfg.Queue = "quorum"
			quorum := run(t, cfg)
			classic.untilComplete(t, 100)
			quorum.untilComplete(t, 100)
			sent = append(sent, c.publish(t, "amq.fanout", "", 100, 5)...)
			quorum.untilComplete(t, 105)
			must(t, quorum.stop(t))
			c.sameOrder(t, "quorum", sent)

			classic.Suspend(true)
			until(t, "an action has every connection", func() bool { return c.connections(t) == 0 })
			c.publish(t, "amq.fanout", "", 105, 5)
			classic.Suspend(false)
			classic.untilComplete(t, 110)
		})
	}
}
