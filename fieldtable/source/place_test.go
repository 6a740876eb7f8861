package source

import "testing"

func TestPlace_Compare(t *testing.T) {
	linked := Place{Cluster: "prod", Hosts: "a:5672,localhost:5672", VHost: "shop", Name: "orders.dlq"}
	for name, c := range map[string]struct {
		change func(*Place)
		want   BrokerMatch
	}{
		"the same":                {func(*Place) {}, SameHosts},
		"one node, spelled anew":  {func(p *Place) { p.Hosts = "127.0.0.1:5672" }, SameHosts},
		"no cluster name":         {func(p *Place) { p.Cluster = "" }, SameHosts},
		"another address":         {func(p *Place) { p.Hosts = "b:5672" }, OnlyCluster},
		"a recreated container":   {func(p *Place) { p.Cluster = "rabbit@4f2a" }, OnlyHosts},
		"another broker":          {func(p *Place) { *p = Place{Cluster: "staging", Hosts: "b:5672", VHost: p.VHost, Name: p.Name} }, OtherBroker},
		"nothing in common":       {func(p *Place) { *p = Place{Hosts: "a:5673", VHost: p.VHost, Name: p.Name} }, OtherBroker},
		"another virtual host":    {func(p *Place) { p.VHost = "staging" }, OtherBroker},
		"a name with the same id": {func(p *Place) { p.Name = "orders dlq" }, OtherBroker},
		"an exchange":             {func(p *Place) { p.Exchange = true }, OtherBroker},
		"a file":                  {func(p *Place) { *p = Place{} }, OtherBroker},
	} {
		here := linked
		c.change(&here)
		if got, back := linked.Compare(here), here.Compare(linked); got != c.want || back != c.want {
			t.Errorf("%s: got %d and %d, want %d", name, got, back, c.want)
		}
	}
}
