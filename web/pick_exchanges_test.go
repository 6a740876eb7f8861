package web

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// wiredBroker has one queue, to which the exchanges shop.events and amq.topic lead.
type wiredBroker struct{ largeBroker }

func (*wiredBroker) DeadLetters(context.Context) (source.DeadLetters, error) {
	leadsTo := func(exchange string) ([]string, bool) {
		return map[string][]string{"shop.events": {"billing"}, "amq.topic": {"billing"}}[exchange], true
	}
	return source.DeadLetters{
		Others: map[string]int{"shop": 1},
		Rest:   []source.QueueInVHost{{Queue: source.Queue{Name: "billing"}, VHost: "shop"}},
		Routes: map[string]func(string) ([]string, bool){"shop": leadsTo},
	}, nil
}

func withExchanges(t *testing.T, more int) (*fixture, *fakePicker) {
	t.Helper()
	p := &fakePicker{exchanges: source.Exchanges{Published: map[string]float64{"shop": 19, "unused": 0}}}
	for _, name := range []string{"amq.direct", "amq.topic", "notify"} {
		p.exchanges.List = append(p.exchanges.List, source.Exchange{VHost: "shop", Name: name, Type: "direct"})
	}
	for i := range more {
		p.exchanges.List = append(p.exchanges.List, source.Exchange{VHost: "shop", Name: fmt.Sprint("x", i), Type: "fanout"})
	}
	p.exchanges.List = append(p.exchanges.List, source.Exchange{VHost: "shop", Name: "shop.events", Type: "topic", In: 12})

	f := picking(t, p)
	f.cfg.Overview = &wiredBroker{}
	return f, p
}

// openedExchanges returns the exchanges that the page's forms open.
func (r *response) openedExchanges() (names []string) {
	for n := range r.html().Descendants() {
		if field, _ := attr(n, "name"); field == "exchange" {
			name, _ := attr(n, "value")
			names = append(names, name)
		}
	}
	return names
}

func TestQueuesListsTheExchangesInUse(t *testing.T) {
	f, _ := withExchanges(t, 0)
	f.get("/queues").want(http.StatusOK).wantText("3 exchanges", "Watch all traffic", "19/s", ">no queue<").wantUnnamed("unused")

	for path, want := range map[string][]string{
		"/queues":             {"shop.events", "amq.topic", "notify"},
		"/queues?sortby=name": {"amq.topic", "notify", "shop.events"},
		"/queues?name=AMQ":    {"amq.direct", "amq.topic"},
	} {
		if got := f.get(path).openedExchanges(); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", path, got, want)
		}
	}

	f.cfg.Pick = nil
	f.get("/queues").want(http.StatusOK).wantUnnamed("shop.events", "Watch all traffic")
}

// The API has no rate for what AMQP 1.0 clients publish.
func TestQueuesShowsNoRateThatWasNotCounted(t *testing.T) {
	f, p := withExchanges(t, 0)
	f.get("/queues").wantText(`in/s">12<`).wantUnnamed(`/s">0<`)

	p.exchanges.Published["shop"] = 0
	f.get("/queues").wantText("Watch all traffic").wantUnnamed(">0/s<")
}

func TestExchangesAreSortedBeforeTheListIsCut(t *testing.T) {
	f, _ := withExchanges(t, 5000)
	if got := f.get("/queues").wantText("200 of 5,003 are shown").openedExchanges(); got[0] != "shop.events" {
		t.Errorf("the first is %s, want the busiest", got[0])
	}
	f.get("/queues?name=x4999").wantText(">x4999<", "Search for messages")
}

func TestAClickOpensAnExchangeOrAllTrafficUnasked(t *testing.T) {
	f, p := withExchanges(t, 0)
	p.checked = source.Preflight{Verdict: source.Refuse} // the source's own page asks
	own := []string{"Origin", "http://localhost:8080"}

	f.get("/queues?do=exchange&exchange=notify&token=" + f.token).want(http.StatusOK)
	f.pick(own, "token", "stale", "do", "traffic").want(http.StatusForbidden)
	f.pick(own, "token", f.token, "do", "exchange", "vhost", "shop", "exchange", "notify").want(http.StatusSeeOther)
	f.pick(own, "token", f.token, "do", "traffic", "vhost", "shop", "queue", "billing").want(http.StatusSeeOther)

	want := []Look{{VHost: "shop", Exchange: "notify"}, {VHost: "shop", AllTraffic: true}}
	if !slices.Equal(p.asked, want) {
		t.Errorf("got %+v, want %+v", p.asked, want)
	}
}

func TestAnEmptyQueueShowsItsBindingsOnlyWhereTheyCanBeOpened(t *testing.T) {
	for name, tc := range map[string]struct {
		pick  Picker
		hosts string
		want  []string
	}{
		"with pick":      {&fakePicker{}, "rabbit:5672", []string{"shop.events"}},
		"without":        {nil, "rabbit:5672", nil},
		"another broker": {&fakePicker{}, "other:5672", nil},
	} {
		f := newFixture(t, func(c *Config, _ *archive.Config) {
			c.Pick = tc.pick
			c.Reach = &Reach{Hosts: tc.hosts, Cluster: func(context.Context) (string, error) { return "", nil }}
			c.Sources[0].Place = source.Place{Hosts: "rabbit:5672", VHost: "shop", Name: "billing"}
			c.Sources[0].Status = func() source.Status {
				return source.Status{State: source.Consuming, Mode: source.Peek, Bindings: []source.Binding{{Exchange: "shop.events"}}}
			}
		})
		if got := f.get("/?view=list").want(http.StatusOK).openedExchanges(); !slices.Equal(got, tc.want) {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}
