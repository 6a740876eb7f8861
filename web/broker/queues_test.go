package broker

import (
	"fmt"
	"net/http"
	"reflect"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/preflight"
)

// TestNodeCompatQueuesAreListed: what the management API tells of queues of each type, with what their
// arguments and policies say.
func TestNodeCompatQueuesAreListed(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "orders", amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "orders.dlq"})
	c.declare(t, "orders.dlq", amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int32(9)})
	c.declare(t, "invoices", amqp.Table{"x-queue-type": "stream"})
	c.publish(t, "", "orders", 0, 3)
	c.node.Do(t, http.MethodPut, "policies/"+c.vhost+"/limited", map[string]any{
		"pattern":    "^orders.dlq$",
		"definition": map[string]any{"delivery-limit": 5, "dead-letter-exchange": "parked"},
		"apply-to":   "queues",
	})
	l, err := NewLister(Config{URL: c.url(), ManagementURL: c.node.ManagementURL()})
	if err != nil {
		t.Fatal(err)
	}
	want := []source.Queue{
		{Name: "invoices", Type: "stream", DeliveryLimit: preflight.NoLimit},
		{Name: "orders", Type: "classic", Ready: 3, Dead: true, DeadLetterKey: "orders.dlq", DeliveryLimit: preflight.NoLimit},
		{
			Name: "orders.dlq", Type: "quorum", Policy: "limited", Dead: true, DeadLetterExchange: "parked",
			DeliveryLimit: 5, Limited: true, HoldsDeadLetters: true,
		},
	}
	var got source.Queues
	until(t, "the queues are listed with their policy and counts", func() bool {
		if got, err = l.List(t.Context(), ""); err != nil {
			t.Fatal(err)
		}
		for i := range got.List {
			got.List[i].State, got.List[i].In = "", 0 // as they happen to be
		}
		return reflect.DeepEqual(got.List, want)
	})
	if got.VHost != c.vhost || got.Total != 3 || got.Matching != 3 {
		t.Errorf("%+v", got)
	}
	some, err := l.List(t.Context(), "ders.")
	if err != nil || len(some.List) != 1 || some.List[0].Name != "orders.dlq" || some.Matching != 1 || some.Total != 3 {
		t.Errorf("%+v, %v", some, err)
	}
	until(t, "one queue is reported like in the list", func() bool { // its statistics are cached apart
		one, err := l.Queue(t.Context(), "orders.dlq")
		one.State, one.HoldsDeadLetters = "", true // only a list tells that
		return err == nil && reflect.DeepEqual(one, want[2])
	})
	if _, err := l.Queue(t.Context(), "orders.d"); err == nil || !strings.Contains(err.Error(), `does not know queue "orders.d"`) {
		t.Error(err)
	}
	none, err := NewLister(Config{URL: c.node.URL("nowhere"), ManagementURL: c.node.ManagementURL()})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := none.List(t.Context(), ""); err == nil || !strings.Contains(err.Error(), `does not know vhost "nowhere"`) {
		t.Error(err)
	}
	const word = "hunter2-and-more"
	wrong, err := NewLister(Config{URL: "amqp://u:" + word + "@127.0.0.1/", ManagementURL: c.node.ManagementURL()})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := wrong.List(t.Context(), ""); err == nil || strings.Contains(fmt.Sprint(err), word) {
		t.Error(err)
	}
}

// TestNodeQueuesMatchAPattern: names match as a whole, whatever characters they have.
func TestNodeQueuesMatchAPattern(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	for _, name := range []string{"orders", "orders.dlq", "orders.€", "Orders.x", "my.orders.dlq", "orders+"} {
		c.declare(t, name, nil)
	}
	if _, err := c.QueueDeclare("orders.mine", false, false, true, false, nil); err != nil {
		t.Fatal(err)
	}
	l, err := NewLister(Config{URL: c.url(), ManagementURL: c.node.ManagementURL()})
	if err != nil {
		t.Fatal(err)
	}
	c.managed(t, "orders.mine")
	for pattern, want := range map[string]string{
		"orders.*": "orders.dlq orders.€",
		"orders.?": "orders.€",
		"orders+*": "orders+",
		"*":        "Orders.x my.orders.dlq orders orders+ orders.dlq orders.€",
		"order":    "",
	} {
		var names []string
		found, err := l.Match(t.Context(), pattern)
		for _, q := range found.List {
			names = append(names, q.Name)
		}
		if got := strings.Join(names, " "); err != nil || got != want || found.Matching != len(names) {
			t.Errorf("%s finds %s, %d, %v; want %s", pattern, got, found.Matching, err, want)
		}
	}
}

// TestNodePartitions: the partitions of a super stream stand in its bindings, in their order; who
// cannot ask for bindings goes by names.
func TestNodePartitions(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	err := c.ExchangeDeclare("s", "direct", true, false, false, false, amqp.Table{"x-super-stream": true})
	if err != nil {
		t.Fatal(err)
	}
	for i, name := range []string{"s-1", "s-0", "s-emea"} {
		c.declare(t, name, amqp.Table{"x-queue-type": "stream"})
		if err := c.QueueBind(name, name, "s", false, amqp.Table{"x-stream-partition-order": int32(i)}); err != nil {
			t.Fatal(err)
		}
	}
	for _, tt := range []struct{ management, name, want, fails string }{
		{c.node.ManagementURL(), "s", "s-1 s-0 s-emea", ""},
		{c.node.ManagementURL(), "none", "", ""},
		{"", "s", "s-0 s-1", ""},
		{"", "none", "", `queue "none-0" does not exist`},
	} {
		l, err := NewLister(Config{URL: c.url(), ManagementURL: tt.management})
		if err != nil {
			t.Fatal(err)
		}
		got, err := l.Partitions(t.Context(), tt.name)
		if strings.Join(got, " ") != tt.want || (err == nil) != (tt.fails == "") ||
			err != nil && !strings.Contains(err.Error(), tt.fails) {
			t.Errorf("%+v: %v, %v", tt, got, err)
		}
	}
}
