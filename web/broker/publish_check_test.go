package broker

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/routereport"
)

func copiedTo(header, key string) []byte {
	return encode.Table(func(e *encode.Encoder) {
		// #nosec G115 -- a short key
		e.Value(header, 'A', append([]byte{0, 0, 0, byte(5 + len(key)), 'S', 0, 0, 0, byte(len(key))}, key...))
	})
}

func TestNodeCompatPublish_CopiesDoNotConfirmTheTarget(t *testing.T) {
	t.Parallel()
	for _, header := range []string{"CC", "BCC"} {
		t.Run(header, func(t *testing.T) {
			c := newClient(t)
			c.declare(t, "q", nil)
			c.declare(t, "copy", nil)
			if _, err := c.QueueDeclare("exclusive", false, false, true, false, nil); err != nil {
				t.Fatal(err)
			}
			table := copiedTo(header, "copy")
			outcomes, err := published(t, Config{URL: c.url()},
				to("missing", table, "1"), to("q", table, "2"), to("", table, "3"), to("exclusive", table, "4"))
			if got := fates(outcomes); err != nil || got != "refused;confirmed;refused;confirmed;" {
				t.Errorf("%s %v", got, err)
			}
			c.ready(t, "q", 1)
			c.ready(t, "exclusive", 1)
			c.ready(t, "copy", 2)

			outcomes, err = published(t, Config{URL: c.url(), Exchange: "amq.direct"}, to("unbound", table, "5"))
			if got := fates(outcomes); err != nil || got != "returned;" {
				t.Errorf("%s %v", got, err)
			}
			if err := c.QueueBind("copy", "copy", "amq.direct", false, nil); err != nil {
				t.Fatal(err)
			}
			outcomes, err = published(t, Config{URL: c.url(), Exchange: "amq.direct"}, to("unbound", table, "6"))
			if got := fates(outcomes); err != nil || got != "unverified;" {
				t.Errorf("%s %v", got, err)
			}
			c.ready(t, "copy", 3)
		})
	}
}

// The messages have one routing key and one body, and their headers are not sorted, so no return
// has the bytes that were published.
func TestNodeCompatPublish_ReturnsAreToldApartByTheirHeaders(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "q", amqp.Table{"x-queue-type": "quorum"}) // its confirms come after the returns
	if err := c.QueueBind("q", "", "amq.headers", false, amqp.Table{"tenant": "acme"}); err != nil {
		t.Fatal(err)
	}
	var messages []Publication
	for range 50 {
		for _, tenant := range []string{"acme", "none"} {
			messages = append(messages, to("", encode.Table(func(e *encode.Encoder) {
				e.Str("tenant", tenant)
				e.Str("a", "b")
			}), "body"))
		}
	}
	outcomes, err := published(t, Config{URL: c.url(), Exchange: "amq.headers"}, messages...)
	if got := fates(outcomes); err != nil || got != strings.Repeat("confirmed;returned;", 50) {
		t.Errorf("%s %v", got, err)
	}
	c.ready(t, "q", 50)
}

func TestNodePublish_Permissions(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "q", nil)
	if err := c.QueueBind("q", "#", "amq.topic", false, nil); err != nil {
		t.Fatal(err)
	}
	c.node.Do(t, http.MethodPut, "topic-permissions/"+c.vhost+"/guest",
		map[string]string{"exchange": "amq.topic", "write": "^open", "read": ".*"})
	cfg := Config{URL: c.url(), Exchange: "amq.topic"}
	open := slices.Repeat([]Publication{to("open", nil, "x")}, 20)
	outcomes, _ := published(t, cfg, slices.Concat(open, []Publication{to("closed", nil, "x")}, open)...)
	want := strings.Repeat("confirmed;", 20) + "refused;" + strings.Repeat("not sent;", 20)
	if got := fates(outcomes); got != want || !outcomes[20].Fatal {
		t.Errorf("%s %+v", got, outcomes[20])
	}
	c.ready(t, "q", 20)

	// Beyond maxAcceptedKeys the rejected message has neighbours in flight. They are named, and the
	// caller is told where to go on.
	var many []Publication
	for i := range maxAcceptedKeys + 10 {
		many = append(many, to(fmt.Sprint("open.", i), nil, "x"))
	}
	outcomes, _ = published(t, cfg, slices.Concat(many, []Publication{to("closed", nil, "x")}, open)...)
	last := slices.IndexFunc(outcomes, func(o routereport.Outcome) bool { return o.Fatal })
	if last < len(many) || outcomes[len(many)].Fate == routereport.Confirmed ||
		slices.ContainsFunc(outcomes[last+1:], func(o routereport.Outcome) bool { return o.Fate != routereport.Unsent }) {
		t.Errorf("%s, and the caller goes on after %d", fates(outcomes[maxAcceptedKeys:]), last)
	}

	// Without the permission to write, no other message would fare better.
	c.node.Do(t, http.MethodPut, "permissions/"+c.vhost+"/guest",
		map[string]string{"configure": ".*", "write": "^$", "read": ".*"})
	outcomes, err := published(t, cfg, open[:2]...)
	if got := fates(outcomes); err == nil || got != "refused;not sent;" || outcomes[0].Fatal {
		t.Errorf("%s %+v %v", got, outcomes[0], err)
	}
}
