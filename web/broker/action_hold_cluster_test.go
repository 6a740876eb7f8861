package broker

import (
	"context"
	"slices"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// holdQueue returns once cfg.Queue is held, which it is until the test ends or the connection is lost.
func holdQueue(t *testing.T, cfg Config) action.Held {
	t.Helper()
	router, err := NewRouter(cfg)
	must(t, err)

	holding := make(chan action.Held)
	go func() {
		defer close(holding)
		defer router.Close()
		err = router.Hold(t.Context(), cfg.Queue, keepingAll(), func(ctx context.Context, held action.Held) error {
			holding <- held
			<-ctx.Done()
			return nil
		})
	}()
	t.Cleanup(func() { <-holding })

	held, ok := <-holding
	if !ok {
		t.Fatal(err)
	}
	return held
}

func TestVersion4ClusterHolding(t *testing.T) {
	testtier.Exhaustive(t)
	rabbittest.Require(t, rabbittest.Version42)
	cluster, err := rabbittest.StartCluster(3, rabbittest.Options{Version: rabbittest.Version42, Config: "channel_max_per_node = 20\n"})
	must(t, err)
	defer cluster.Stop()

	c := &client{vhost: cluster.Nodes[0].VHost(t), node: cluster.Nodes[0]}
	c.connect(t)
	t.Run("the node has few channels left", func(t *testing.T) { fewChannelsLeft(t, c) })
	t.Run("its own node is killed", func(t *testing.T) { ownNodeIsKilled(t, c, cluster.Nodes[1]) })
}

// fewChannelsLeft has an application open all but 8 of the node's 20 channels while a deep queue is held.
func fewChannelsLeft(t *testing.T, c *client) {
	const depth = 15_000
	c.declare(t, "deep", amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int32(-1)})
	c.declare(t, "parking", nil)
	for i := range depth {
		must(t, c.Publish("", "deep", false, false, amqp.Publishing{Headers: amqp.Table{"i": i}}))
	}
	c.ready(t, "deep", depth)

	application, err := amqp.Dial(c.url())
	must(t, err)
	open := 1 // that of c
	cfg := Config{URL: c.url(), Queue: "deep", ManagementURL: c.node.ManagementURL(), Scan: ScanWhole}
	first, err := query.Compile("i = 0")
	must(t, err)
	act(t, cfg, action.Request{Verb: action.Move, To: "parking", Filter: first}, func() {
		for ; open < 20-defaultChannels; open++ {
			_, err := application.Channel()
			must(t, err)
		}
	})

	must(t, application.Close())
	c.ready(t, "deep", depth-1)
	c.ready(t, "parking", 1)
}

func ownNodeIsKilled(t *testing.T, c *client, own *rabbittest.Node) {
	const depth = 300
	want := map[string][]string{}
	fill := func(queue, management string) Config {
		c.declare(t, queue, amqp.Table{"x-queue-type": "quorum"})
		want[queue] = c.publish(t, "", queue, 0, depth)
		c.managed(t, queue)
		return Config{
			URL: own.URL(c.vhost), Queue: queue, ManagementURL: management,
			Accept: []source.Risk{source.RiskRedeliveryCount, source.RiskUnknownLimit},
		}
	}

	for name, management := range map[string]string{"managed": c.node.ManagementURL(), "unmanaged": ""} {
		run(t, fill("peeked-"+name, management)).untilRead(t, depth)
		holdQueue(t, fill("planned-"+name, management))

		queue := "half-done-" + name
		held := holdQueue(t, fill(queue, management))
		var beyondSoftLimit []uint64
		for tag := uint64(100); tag < 200; tag++ {
			beyondSoftLimit = append(beyondSoftLimit, tag)
		}
		for _, tags := range [][]uint64{{1, 2, 3}, beyondSoftLimit} {
			must(t, held.Ack(tags))
			must(t, held.Sync())
		}
		want[queue] = slices.Concat(want[queue][3:99], want[queue][199:])
	}

	own.Kill()
	for queue, bodies := range want {
		c.ready(t, queue, len(bodies))
		sameMessages(t, queue, c.drained(t, queue), bodies)
	}
}
