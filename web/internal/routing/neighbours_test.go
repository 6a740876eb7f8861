package routing

import (
	"fmt"
	"slices"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
)

func neighbourhood() *Model {
	return New(Facts{
		Exchanges: []Exchange{
			{Name: "in", Type: Topic, Alternates: []Name{{true, "rest"}}},
			plainExchange("fan", Fanout), plainExchange("rest", Headers), plainExchange("unbound", Direct),
			{Name: "headerglass.to.work", Type: Fanout, ForRedrives: true},
		},
		Queues: []Queue{{Name: "work"}, {Name: "unrouted"}, {Name: "alone"}, {Name: "ours", Copy: true}},
		Bindings: []Binding{
			{Source: "in", Destination: "fan", ToExchange: true, Key: "a.*"},
			{Source: "in", Destination: "work", Key: "b"},
			{Source: "fan", Destination: "in", ToExchange: true},
			{Source: "fan", Destination: "work", Key: "ignored"},
			{Source: "rest", Destination: "unrouted", Arguments: integers("v", 2)},
			{Source: "unbound", Destination: "ours"},
			{Source: "headerglass.to.work", Destination: "work"},
		},
	})
}

func TestLeadsTo(t *testing.T) {
	for exchange, want := range map[string][]string{"fan": {"unrouted", "work"}, "rest": {"unrouted"}, "unbound": nil} {
		if got, known := neighbourhood().LeadsTo(exchange); !known || !slices.Equal(got, want) {
			t.Errorf("%s: got %q, known %t; want %q", exchange, got, known, want)
		}
	}
	if _, known := New(Facts{}).LeadsTo("in"); known {
		t.Error("without a listing: got known, want unknown")
	}
}

func TestDescribeBindings(t *testing.T) {
	for queue, want := range map[string]string{"work": "[{fan } {in b}]", "unrouted": "[{rest v = 2}]", "alone": "[]"} {
		if got := neighbourhood().DescribeBindings(queue, nil); got == nil || fmt.Sprint(got) != want {
			t.Errorf("%s: got %#v, want %s", queue, got, want)
		}
	}
	if got := neighbourhood().DescribeBindings("unlisted", nil); got != nil {
		t.Errorf("a queue that is not listed: got %v, want nil", got)
	}
}

func TestDescribeBindings_HidesRedactedValues(t *testing.T) {
	redaction, err := archive.ParseRedaction("tenant,x-*")
	if err != nil {
		t.Fatal(err)
	}

	arguments := encode.Table(func(e *encode.Encoder) {
		e.Str("x-match", "all")
		e.Str("Tenant", "acme")
		e.Str("region", "eu")
		e.Array("tenants", func(e *encode.Encoder) { e.Str("", "acme") })
	})
	m := New(Facts{
		Exchanges: []Exchange{plainExchange("in", Headers)},
		Queues:    []Queue{{Name: "work"}},
		Bindings:  []Binding{{Source: "in", Destination: "work", Arguments: arguments}},
	})

	const want = `[{in x-match = "all", Tenant = (redacted), region = "eu", tenants = (an array)}]`
	if got := fmt.Sprint(m.DescribeBindings("work", redaction)); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
