package routing

import (
	"fmt"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/source"
)

func rabbit(version string) source.Broker {
	return source.Broker{Product: source.RabbitMQ, Version: version}
}

func plainExchange(name, kind string) Exchange {
	return Exchange{Name: name, Type: kind, Alternates: []Name{{}}}
}

func deadLetteringTo(exchange string) []DeadLettering {
	return []DeadLettering{{Exchange: Name{true, exchange}}}
}

func integers(name string, values ...int32) []byte {
	return encode.Table(func(e *encode.Encoder) {
		for _, n := range values {
			e.Int32(name, n)
		}
	})
}

func TestWhatCannotBeSeenIsUnknown(t *testing.T) {
	for name, tc := range map[string]struct {
		change func(*Facts, *Message)
		want   Answer
	}{
		"nothing":        {func(*Facts, *Message) {}, No},
		"exchanges":      {func(f *Facts, _ *Message) { f.Exchanges = nil }, Unknown},
		"bindings":       {func(f *Facts, _ *Message) { f.Bindings = nil }, Unknown},
		"version":        {func(f *Facts, _ *Message) { f.Broker = source.Broker{} }, Unknown},
		"type":           {func(f *Facts, _ *Message) { f.Exchanges[0].Type = "x-random" }, Unknown},
		"policy":         {func(f *Facts, _ *Message) { f.Exchanges[0].Alternates = nil }, Unknown},
		"arguments":      {func(f *Facts, _ *Message) { f.Bindings[0].ArgumentsUnknown = true }, Unknown},
		"damage":         {func(_ *Facts, m *Message) { m.Headers[6] = '?' }, Unknown},
		"the header":     {func(_ *Facts, m *Message) { m.Hidden = func(name string) bool { return name == "v" } }, Unknown},
		"another header": {func(_ *Facts, m *Message) { m.Hidden = func(name string) bool { return name == "w" } }, No},
	} {
		facts := Facts{
			Broker:    rabbit("4.2.5"),
			Exchanges: []Exchange{plainExchange("x", Headers)},
			Bindings:  []Binding{{Source: "x", Destination: "q", Arguments: integers("v", 1)}},
		}
		message := Message{Exchange: "x", Headers: integers("v", 2)}
		tc.change(&facts, &message)

		if got := New(facts).Route(message).Reaches("q"); got != tc.want {
			t.Errorf("%s hidden: got %s, want %s", name, got, tc.want)
		}
	}
}

func TestRepeatedHeader(t *testing.T) {
	for version, want := range map[string]string{"3.12.14": "[{first yes}]", "3.13.0": "[{last yes}]"} {
		m := New(Facts{Broker: rabbit(version), Exchanges: []Exchange{plainExchange("x", Headers)}, Bindings: []Binding{
			{Source: "x", Destination: "first", Arguments: integers("v", 1)},
			{Source: "x", Destination: "last", Arguments: integers("v", 2)},
		}})
		if got := fmt.Sprint(m.Route(Message{Exchange: "x", Headers: integers("v", 1, 2)}).Queues); got != want {
			t.Errorf("%s: got %s, want %s", version, got, want)
		}
	}
}

func TestDeadLettersWithoutAMessage(t *testing.T) {
	m := New(Facts{
		Exchanges: []Exchange{plainExchange("in", Topic), plainExchange("dlx", Topic)},
		Queues: []Queue{
			{Name: "orders", DeadLettering: deadLetteringTo("dlx")},
			{Name: "pay", DeadLettering: deadLetteringTo("dlx")},
			{Name: "unmatched", DeadLettering: deadLetteringTo("dlx")},
			{Name: "lost", DeadLettering: deadLetteringTo("missing")},
			{Name: "plain", DeadLettering: []DeadLettering{{}}},
			{Name: "unseen"},
		},
		Bindings: []Binding{
			{Source: "in", Destination: "orders", Key: "order.*"},
			{Source: "dlx", Destination: "orders.dlq", Key: "order.#"},
			{Source: "dlx", Destination: "paid.dlq", Key: "order.paid"},
			{Source: "dlx", Destination: "deep.dlq", Key: "order.*.*"},
			{Source: "dlx", Destination: "pay.dlq", Key: "pay"},
		},
	})

	for queue, want := range map[string]string{
		"orders.dlq": "[{orders yes}]", "paid.dlq": "[{orders unknown}]", "deep.dlq": "[]", "pay.dlq": "[{pay yes}]",
	} {
		if got := fmt.Sprint(m.Feeders(queue)); got != want {
			t.Errorf("feeders of %s: got %s, want %s", queue, got, want)
		}
	}
	for queue, want := range map[string]Answer{"orders": No, "unmatched": Yes, "lost": Yes, "plain": No, "unseen": Unknown} {
		if got := m.DropsDeadLetters(queue); got != want {
			t.Errorf("%s drops: got %s, want %s", queue, got, want)
		}
	}
}

func TestOnlyARejectionReturnsToItsQueue(t *testing.T) {
	m := New(Facts{Queues: []Queue{
		{Name: "q", DeadLettering: deadLetteringTo("")},
		{Name: "tied", DeadLettering: append(deadLetteringTo(""), DeadLettering{})},
	}})
	for _, tc := range []struct {
		queue, reason string
		want          Answer
	}{{"q", Rejected, Yes}, {"q", Expired, No}, {"tied", Rejected, Unknown}} {
		if got := m.DeadLetter(tc.queue, tc.reason, Message{Key: "q"}).Reaches("q"); got != tc.want {
			t.Errorf("%+v: got %s", tc, got)
		}
	}
}

func TestCovers(t *testing.T) {
	for _, tc := range []struct {
		kind, bound, key string
		want             bool
	}{
		{Topic, "a.#", "a.*.b", true}, {Topic, "a.#.b", "a.#.b", true}, {Topic, "a.*", "a.#", false},
		{Topic, "a.b", "a.*", false}, {Direct, "#", "a", false}, {Headers, "a", "a", false},
		{Topic, strings.Repeat("#.", 100) + "b", strings.Repeat("a.", 100), false},
	} {
		if got := Covers(tc.kind, []string{tc.bound}, tc.key); got != tc.want {
			t.Errorf("%+v: got %t", tc, got)
		}
	}
}

// BenchmarkRoute has all 50,000 bindings of 5,000 queues on one exchange.
//
// On 2 cores of an AMD EPYC, the route of one message takes 2 µs:
//
//	go test -run '^$' -bench Route ./web/internal/routing
func BenchmarkRoute(b *testing.B) {
	for _, kind := range []string{Direct, Topic, Headers} {
		b.Run(kind, func(b *testing.B) {
			facts := Facts{Broker: rabbit("4.2.5"), Exchanges: []Exchange{plainExchange("x", kind)}}
			for i := range int32(50_000) {
				facts.Bindings = append(facts.Bindings, Binding{
					Source: "x", Destination: fmt.Sprint(i / 10), Key: fmt.Sprintf("*.%d.#", i), Arguments: integers("v", i),
				})
			}
			m := New(facts)
			message := Message{Exchange: "x", Key: "*.4711.#", Headers: integers("v", 4711)}
			m.Route(message) // builds the index

			for b.Loop() {
				if got := m.Route(message); got.Reaches("471") != Yes || len(got.Queues) != 1 {
					b.Fatal(got.Queues)
				}
			}
		})
	}
}
