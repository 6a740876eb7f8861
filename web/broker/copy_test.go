package broker

import (
	"fmt"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
)

func (c *client) queueCopy(queue string) Config {
	return Config{URL: c.url(), Mode: source.Copy, Queue: queue, ManagementURL: c.node.ManagementURL()}
}

// namedBindings lists a queue's bindings with the hash of their arguments.
func (c *client) namedBindings(t *testing.T, queue string) (names []string) {
	t.Helper()
	var listed []listedBinding
	must(t, c.node.API(http.MethodGet, "queues/"+c.vhost+"/"+url.PathEscape(queue)+"/bindings", nil, &listed))

	for _, b := range listed {
		if b.Source != "" {
			names = append(names, fmt.Sprintf("%s %s %s", b.Source, b.PropertiesKey, b.Arguments))
		}
	}
	slices.Sort(names)
	return names
}

func TestNodeCompatQueueCopyHasTheSameTypedBindings(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.exchange(t, "events", "topic", nil, "q", "order.*", "#.eu")
	for _, value := range []any{
		nil, "undefined", "", "more than twelve bytes, größer", []byte("bytes"), "\xff\xfe", true, false,
		int8(-1), int16(1), int32(1), int64(1), uint8(1), uint16(1), uint32(math.MaxUint32), int64(math.MinInt64), int32(-1 << 27),
		time.Unix(1_700_000_000, 0), float32(0.1), 0.1, 1.0, 1e30, amqp.Decimal{Scale: 2, Value: 150}, amqp.Decimal{Scale: 1, Value: -5},
		[]any{}, []any{int16(1), "a", nil}, amqp.Table{}, amqp.Table{"inner": int8(1)},
	} {
		must(t, c.QueueBind("q", "a~b", "amq.headers", false, amqp.Table{"x-match": "all", "v": value, "w": int32(7)}))
	}

	r, st := checked(t, c.queueCopy("q"), "")
	want := c.namedBindings(t, "q")
	if got := c.namedBindings(t, st.Queue); !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	if st.Name != "q" || len(st.Notes) > 0 || *st.Copying != (source.Copying{Queue: "q", Bindings: len(want)}) {
		t.Errorf("name %q, notes %q, %+v", st.Name, st.Notes, st.Copying)
	}

	bodies := c.publish(t, "events", "order.eu", 0, 100)
	c.publish(t, "events", "other", 100, 5)
	must(t, r.stop(t))
	if got := r.bodies(); !slices.Equal(got, bodies) {
		t.Errorf("copied %v, want %v", got, bodies)
	}
	c.ready(t, "q", 100)
}
