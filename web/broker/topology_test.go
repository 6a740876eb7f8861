package broker

import (
	"fmt"
	"slices"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

// The broker itself says where each key leads.
func TestNodeBoundAgreesWithTheBroker(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	must(t, c.ExchangeDeclare("front", "fanout", false, false, false, false, nil))
	for name, kind := range map[string]string{"topics": "topic", "keys": "direct"} {
		must(t, c.ExchangeDeclare(name, kind, false, false, false, false, nil))
		must(t, c.ExchangeBind(name, "#", "front", false, nil))
	}
	var queues []string
	for i, pattern := range []string{"", "#", "*", "a", "a.*", "a.#", "#.c", "*.*.c", "a.#.c", "#.#", "a..c", "#.b.#"} {
		for _, exchange := range []string{"topics", "keys"} {
			queue := fmt.Sprintf("%s-%02d", exchange, i)
			queues = append(queues, queue)
			c.declare(t, queue, nil)
			must(t, c.QueueBind(queue, pattern, exchange, false, nil))
		}
	}
	slices.Sort(queues)
	must(t, c.Confirm(false))
	r := newRouter(t, Config{URL: c.url(), ManagementURL: c.node.ManagementURL()})
	for _, key := range []string{"", "a", "c", "a.b", "a.c", "a.b.c", "a..c", "a.b.b.c", "#"} {
		confirm, err := c.PublishWithDeferredConfirm("front", key, false, false, amqp.Publishing{})
		must(t, err)
		confirm.Wait()
		want := slices.DeleteFunc(slices.Clone(queues), func(queue string) bool {
			n, err := c.QueuePurge(queue, false)
			must(t, err)
			return n == 0
		})
		if got := r.Bound(t.Context(), "front", key); !slices.Equal(got, want) {
			t.Errorf("key %q: got %v, want %v", key, got, want)
		}
	}
}
