package web

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/web/sources"
)

func ordersIn(vhost string) source.Place {
	return source.Place{Cluster: "blue", Hosts: "mq:5672", VHost: vhost, Name: "orders.dlq"}
}

// openedAt is an explorer that has opened these places in this order. Each has one message, which names its virtual host.
func openedAt(t *testing.T, picker *fakePicker, reach *Reach, places ...source.Place) *fixture {
	t.Helper()
	f := picking(t, picker)
	f.cfg.Reach = reach
	for _, name := range f.sources.Names() {
		f.sources.Remove(name)
	}

	for i, place := range places {
		name := sources.Name(place.Name)
		if slices.Contains(f.sources.Names(), name) {
			name += fmt.Sprintf("-%08x", i)
		}

		status := source.Status{State: source.Consuming, Mode: source.Peek, Name: place.Name, Product: "RabbitMQ", Cluster: place.Cluster}
		place.Cluster = ""
		f.archive = archive.New(archive.Config{Origin: archive.Origin{Source: name, Queue: place.Name}})
		noError(t, f.sources.Add(sources.Source{
			Name: name, Archive: f.archive, Place: place, OfQueue: true, Status: func() source.Status { return status },
		}))
		f.add(message{body: []byte("home-" + place.VHost)})
	}
	return f
}

func reachOf(cluster, hosts, vhost string) *Reach {
	return &Reach{Hosts: hosts, VHost: vhost, Cluster: func(context.Context) (string, error) { return cluster, nil }}
}

func (f *fixture) savedView(prefix, filter string) string {
	f.t.Helper()
	link, _ := attr(find(f.get(prefix+"/views?q="+url.QueryEscape(filter)).want(http.StatusOK).html(), "id", "save"), "action")
	return link
}

// wantHomes follows a link, and checks whose messages it shows.
func (f *fixture) wantHomes(link string, want ...string) {
	f.t.Helper()
	page := f.get(link)
	for redirects := 0; page.Header.Get("Location") != "" && redirects < 3; redirects++ {
		page = f.get(page.Header.Get("Location"))
	}
	page.want(http.StatusOK)

	got := slices.DeleteFunc([]string{"prod", "staging", "test"}, func(vhost string) bool {
		return !strings.Contains(string(page.body), "home-"+vhost)
	})
	if !slices.Equal(got, want) {
		f.t.Errorf("%s shows %q, want %q", link, got, want)
	}
}

func TestAKeptLinkFollowsItsQueueToAnotherName(t *testing.T) {
	prod := ordersIn("prod")
	staging := ordersIn("staging")
	test := ordersIn("test")
	before := openedAt(t, &fakePicker{}, nil, prod, staging)
	message, _ := attr(find(before.get("/s/orders.dlq/m/1").html(), "id", "link"), "data-link")

	tunnelled := prod
	tunnelled.Hosts = "localhost:5673"
	for _, places := range [][]source.Place{{prod, staging}, {staging, prod}, {test, staging, prod}, {staging, tunnelled}} {
		after := openedAt(t, &fakePicker{}, nil, places...)
		after.wantHomes(message, "prod")
		after.wantHomes(before.savedView("/s/orders.dlq", ""), "prod")
		after.wantHomes(before.savedView("/s/orders.dlq", "$source = 'orders.dlq'"), "prod")
		after.wantHomes(before.savedView("", ""), "prod", "staging")
		after.wantHomes(before.savedView("", "$source <> 'orders.dlq'"), "staging")
		after.wantHomes("/s/orders.dlq/", places[0].VHost) // a name alone means what it always has
	}
}

func TestAKeptLinkNeverFallsBackOnTheName(t *testing.T) {
	link := openedAt(t, &fakePicker{}, nil, ordersIn("prod")).savedView("/s/orders.dlq", "")
	at := func(cluster, hosts string) source.Place {
		return source.Place{Cluster: cluster, Hosts: hosts, VHost: "prod", Name: "orders.dlq"}
	}
	down := &Reach{Hosts: "mq:5672", Cluster: func(context.Context) (string, error) { return "", errors.New("connection refused") }}

	const dialog, shown = "/queues?look=orders.dlq&", "/s/orders.dlq/?place="
	for name, c := range map[string]struct {
		open        source.Place
		reach       *Reach
		says, offer string
	}{
		"not open":               {ordersIn("staging"), reachOf("blue", "mq:5672", ""), "orders.dlq in prod is not open", dialog},
		"at another address":     {ordersIn("staging"), reachOf("blue", "localhost:1", "prod"), "is not open", dialog},
		"outside --pick":         {ordersIn("staging"), reachOf("blue", "mq:5672", "staging"), "stays within virtual host staging", ""},
		"without --pick":         {ordersIn("staging"), nil, "opens no other queue", ""},
		"another broker":         {at("green", "other:5672"), reachOf("green", "other:5672", ""), "queues of cluster green", ""},
		"the broker is down":     {ordersIn("staging"), down, "Connection refused", ""},
		"only the hosts, closed": {ordersIn("staging"), reachOf("green", "mq:5672", ""), "now cluster green, and not blue", dialog},
		"only the hosts, open":   {at("green", "mq:5672"), nil, "now cluster green, and not blue", shown + "green"},
		"no cluster is told":     {at("", "mq:5672"), nil, "has not told its cluster", shown},
	} {
		t.Run(name, func(t *testing.T) {
			picker := &fakePicker{}
			f := openedAt(t, picker, c.reach, c.open)
			page := f.get(link, "Accept", "text/html").want(http.StatusNotFound)
			page.wantText("virtual host prod of cluster blue at mq:5672", c.says)

			var offer string
			if button := find(find(page.html(), "class", "empty problem"), "class", "button"); button != nil {
				offer, _ = attr(button, "href")
			}
			if !strings.HasPrefix(offer, c.offer) || (offer == "") != (c.offer == "") || len(picker.asked) > 0 {
				t.Errorf("got the offer %q and opened %v, want %q and nothing", offer, picker.asked, c.offer)
			}
			if strings.HasPrefix(offer, shown) {
				f.wantHomes(offer, "prod")
			}
			f.get(strings.Replace(link, "/?", "/api/count?", 1)).want(http.StatusNotFound).wantText("cluster blue")
		})
	}
}

func TestALinkOfAllQueuesListsThemIfOneIsNotOpen(t *testing.T) {
	link := openedAt(t, &fakePicker{}, nil, ordersIn("prod"), ordersIn("staging")).savedView("", "")
	f := openedAt(t, &fakePicker{}, reachOf("blue", "mq:5672", ""), ordersIn("test"), ordersIn("staging"))

	f.get(link, "Accept", "text/html").want(http.StatusNotFound).
		wantText("This link is for 2 queues", "look=orders.dlq", "vhost=prod", "It is open.", `href="/s/orders.dlq-00000001/?place=`)
	f.get("/?" + address.PlaceParameter + "=blue%2Fmq").want(http.StatusBadRequest)
}

func TestRowsOfAnOpenListOutlastAFailover(t *testing.T) {
	other := ordersIn("prod")
	other.Cluster = "rabbit@second"
	f := openedAt(t, &fakePicker{}, nil, other)

	row := address.WithPlaces("/s/orders.dlq/m/1", ordersIn("prod"))
	f.get(row).want(http.StatusNotFound)
	f.get(row, runHeader, f.runOfList("/s/orders.dlq/")).want(http.StatusOK)
}

func (f *fixture) runOfList(link string) string {
	run, _ := attr(find(f.get(link).html(), "id", "live"), "data-run")
	return run
}

func TestLabelsNameThePlaceAndNoHash(t *testing.T) {
	changed := func(change func(*source.Place)) source.Place {
		place := ordersIn("prod")
		change(&place)
		return place
	}
	long := strings.Repeat("q", 120)

	for name, c := range map[string]struct {
		places []source.Place
		want   []string // sorted
	}{
		"one virtual host":  {[]source.Place{ordersIn("prod"), changed(func(p *source.Place) { p.Name = "a" })}, nil},
		"two virtual hosts": {[]source.Place{ordersIn("prod"), ordersIn("/")}, []string{"orders.dlq in /", "orders.dlq in prod"}},
		"two brokers": {
			[]source.Place{ordersIn("prod"), changed(func(p *source.Place) { p.Hosts = "b:1" })},
			[]string{"orders.dlq at b:1", "orders.dlq at mq:5672"},
		},
		"an exchange": {
			[]source.Place{ordersIn("prod"), changed(func(p *source.Place) { p.Exchange = true })}, []string{"exchange orders.dlq"},
		},
		"names with one spelling": {
			[]source.Place{changed(func(p *source.Place) { p.Name = "a b" }), changed(func(p *source.Place) { p.Name = "a-b" })},
			[]string{"a b", "a-b"},
		},
		"a long name": {[]source.Place{changed(func(p *source.Place) { p.Name = long })}, []string{long}},
	} {
		f := openedAt(t, &fakePicker{}, nil, c.places...)
		if got := slices.Sorted(maps.Values(f.sources.Labels())); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}

	alone := openedAt(t, &fakePicker{}, reachOf("blue", "mq:5672", ""), ordersIn("prod"))
	alone.get("/s/orders.dlq/").wantText("<title>orders.dlq in prod", `title="orders.dlq in prod. Choose a queue"`)
}
