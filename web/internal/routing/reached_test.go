package routing

import (
	"encoding/binary"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/routereport"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

func second(n int) time.Time { return time.Unix(1_800_000_000+int64(n), 0) }

func storedAt(t *testing.T, at int, exchange, key string, headers func(*encode.Encoder)) archive.Message {
	t.Helper()
	header := make([]byte, wire.ContentHeaderFixed)
	header[1] = 60 // the class basic
	binary.BigEndian.PutUint16(header[wire.ContentHeaderFixed-2:], wire.FlagOf("headers"))
	header = append(header, encode.Table(headers)...)

	a := archive.New(archive.Config{})
	a.Writer().Begin(&wire.Delivery{Exchange: []byte(exchange), RoutingKey: []byte(key), Header: header}, second(at))
	seq := a.Writer().Commit()

	m, err := a.Snapshot().Get(seq)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func tracedAt(t *testing.T, at int, exchange, key string, routed ...string) archive.Message {
	t.Helper()
	return storedAt(t, at, archive.TraceExchange, "publish."+exchange, func(e *encode.Encoder) {
		e.Str("exchange_name", exchange)
		e.Array("routing_keys", func(e *encode.Encoder) { e.Str("", key) })
		e.Nested("properties", func(*encode.Encoder) {})
		e.Array("routed_queues", func(e *encode.Encoder) {
			for _, queue := range routed {
				e.Str("", queue)
			}
		})
	})
}

// changingHost is listed every 10 seconds from 0 to 50. The queue late is there from 20 to 30.
func changingHost() *Timeline {
	timeline := new(Timeline)
	for at := 0; at <= 50; at += 10 {
		facts := Facts{
			Broker: rabbit("4.2.5"),
			Exchanges: []Exchange{
				plainExchange("events", Topic), plainExchange("hash", "x-consistent-hash"), {Name: "later", Type: Topic, Delays: true},
			},
			Queues: []Queue{{Name: "audit"}, {Name: "amq.gen-ours", Copy: true}},
			Bindings: []Binding{
				{Source: "events", Destination: "audit", Key: "#"},
				{Source: "events", Destination: "amq.gen-ours", Key: "#"},
				{Source: "hash", Destination: "audit", Key: "1"},
			},
		}
		if slices.Contains([]int{20, 30}, at) {
			facts.Queues = append(facts.Queues, Queue{Name: "late"})
			facts.Bindings = append(facts.Bindings, Binding{Source: "events", Destination: "late", Key: "order.*"})
		}
		timeline.Record(New(facts), second(at))
	}

	timeline.RecordCopy("amq.gen-new")
	return timeline
}

func TestReachedHoldsForTheTimeOfTheMessage(t *testing.T) {
	type reached = routereport.Reached
	queues := func(names ...string) reached { return reached{Queues: names} }
	copied := func(at int, exchange, key string) archive.Message {
		return storedAt(t, at, exchange, key, func(*encode.Encoder) {})
	}
	const reply = "amq.rabbitmq.reply-to.g1h2"

	timeline := changingHost()
	for name, tc := range map[string]struct {
		message archive.Message
		want    reached
	}{
		"before the first listing":  {copied(-5, "events", "order.paid"), reached{}},
		"before a binding":          {copied(5, "events", "order.paid"), queues("audit")},
		"while it is made":          {copied(15, "events", "order.paid"), reached{}},
		"beside it":                 {copied(15, "events", "stock.low"), queues("audit")},
		"with it":                   {copied(25, "events", "order.paid"), queues("audit", "late")},
		"after the last listing":    {copied(55, "events", "order.paid"), queues("audit")},
		"long after it":             {copied(500, "events", "order.paid"), reached{}},
		"a plugin's exchange":       {copied(5, "hash", "k"), reached{}},
		"traced":                    {tracedAt(t, -5, "events", "k", "z", "amq.gen-ours", "a"), queues("a", "z")},
		"traced to our copies":      {tracedAt(t, 55, "events", "k", "amq.gen-new", CopyPrefix+"A"), reached{Nobody: true}},
		"delayed":                   {tracedAt(t, 5, "later", "k"), reached{}},
		"a direct reply":            {tracedAt(t, 5, "", reply, reply), reached{Caller: true}},
		"a direct reply, unlisted":  {tracedAt(t, 5, "", reply), reached{Caller: true}},
		"to a queue":                {tracedAt(t, 55, "", "audit", "audit"), queues("audit")},
		"to a misspelt queue":       {tracedAt(t, 5, "", "audti", "audti"), reached{Unconfirmed: []string{"audti"}}},
		"to one not listed yet":     {tracedAt(t, 55, "", "fresh", "fresh"), reached{Unconfirmed: []string{"fresh"}}},
		"to a brief reply queue":    {tracedAt(t, 5, "", "amq.gen-x", "amq.gen-x"), reached{Unconfirmed: []string{"amq.gen-x"}}},
		"to no name":                {tracedAt(t, 5, "", "", ""), reached{Nobody: true}},
		"before a queue's life":     {tracedAt(t, 5, "", "late", "late"), reached{Unconfirmed: []string{"late"}}},
		"in a deleted queue's life": {tracedAt(t, 25, "", "late", "late"), queues("late")},
		"at its end":                {tracedAt(t, 35, "", "late", "late"), reached{Unconfirmed: []string{"late"}}},
		"after it":                  {tracedAt(t, 45, "", "late", "late"), reached{Unconfirmed: []string{"late"}}},
	} {
		if got := timeline.Reached(tc.message); !reflect.DeepEqual(got, tc.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, tc.want)
		}
	}
}
