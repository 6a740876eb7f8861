package routing

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// chained builds a model from "source:type key destination[:type]". A destination without a type is a queue, and one
// whose name begins with "tmp" a temporary one. "-" is the empty key.
func chained(statements string) *Model {
	facts := Facts{Broker: rabbit("4.2.5")}
	exchange := func(word string) string {
		name, kind, _ := strings.Cut(word, ":")
		facts.Exchanges = append(facts.Exchanges, plainExchange(name, kind))
		return name
	}

	for statement := range strings.SplitSeq(statements, ";") {
		w := strings.Fields(statement)
		b := Binding{Source: exchange(w[0]), Key: strings.TrimPrefix(w[1], "-"), Destination: w[2]}
		if b.ToExchange = strings.Contains(w[2], ":"); b.ToExchange {
			b.Destination = exchange(w[2])
		} else {
			facts.Queues = append(facts.Queues, Queue{Name: w[2], Temporary: strings.HasPrefix(w[2], "tmp")})
		}
		facts.Bindings = append(facts.Bindings, b)
	}
	return New(facts)
}

func lastingKeysOf(m *Model, exchange string) (keys []string, partial bool) {
	walk := m.WalkFrom(exchange)
	for _, b := range m.exchanges[exchange].bindings {
		twin := walk.Through(b)
		keys = append(keys, twin.Keys()...)
		partial = partial || twin.Partial
	}
	return keys, partial
}

func TestLastingKeys(t *testing.T) {
	for statements, want := range map[string]string{
		"x:topic a.* q; x:topic b tmp":                             "a.*",
		"x:fanout k y:fanout; y:fanout - z:fanout; z:fanout - q":   "k",
		"x:fanout k y:fanout; y:fanout - tmp":                      "",
		"x:topic a.# y:topic; y:topic a.b q; y:topic c q":          "a.b",
		"x:topic a.b y:topic; y:topic a.* q":                       "a.b",
		"x:direct a y:direct; x:direct b y:direct; y:direct a q":   "a",
		"x:headers k y:topic; y:topic # q":                         "k",
		"x:topic a.* y:topic; y:topic *.b q":                       "partial",
		"x:fanout - y:topic; y:topic a q":                          "partial",
		"x:topic # y:headers; y:headers - q":                       "partial",
		"x:topic # y:direct; y:direct a.* q; y:direct b q":         "b partial",
		"x:topic a y:fanout; y:fanout - x:topic; x:topic b q":      "b",
		"x:topic a y:x-consistent-hash; y:x-consistent-hash 1 tmp": "",
	} {
		keys, partial := lastingKeysOf(chained(statements), "x")
		if partial {
			keys = append(keys, "partial")
		}
		if got := strings.Join(keys, " "); got != want {
			t.Errorf("%s: got %q, want %q", statements, got, want)
		}
	}
}

// The twins must never match a message that reaches no lasting queue. Unless they say so, they miss none that does.
func TestLastingKeysAgreeWithRouting(t *testing.T) {
	patterns := []string{"-", "a", "b", "a.b", "a.*", "*.b", "#", "a.#", "*"}
	keys := []string{"", "a", "b", "a.b", "a.a", "b.b", "a.b.b", "a.*", "#"}
	kinds := []string{Direct, Topic, Topic, Fanout}

	for seed := range uint64(3000) {
		random := rand.New(rand.NewPCG(seed, 0)) // #nosec G404 -- a repeatable test
		pick := func(list []string) string { return list[random.IntN(len(list))] }
		exchanges := []string{"x:" + pick(kinds), "y:" + pick(kinds), "z:" + pick(kinds)}
		statements := []string{exchanges[0] + " " + pick(patterns) + " " + exchanges[1]}
		for range 5 {
			statements = append(statements, pick(exchanges)+" "+pick(patterns)+" "+pick(append(exchanges[:3:3], "q", "q", "tmp")))
		}

		m := chained(strings.Join(statements, ";"))
		twins, partial := lastingKeysOf(m, "x")
		kind := m.exchanges["x"].Type
		for _, text := range keys {
			copied := (kind == Fanout && len(twins) > 0) ||
				slices.ContainsFunc(twins, func(twin string) bool { return key{twin, kind == Topic}.covers(key{text: text}) == Yes })
			routed := m.Route(Message{Exchange: "x", Key: text}).Reaches("q") == Yes
			if (copied && !routed) || (routed && !copied && !partial) {
				t.Fatalf("%q with twins %q, partial %t: key %q is copied: %t, routed: %t", statements, twins, partial, text, copied, routed)
			}
		}
	}
}
