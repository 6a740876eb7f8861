package sources

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// route is how a work queue gets its messages. With ids, each key ends in one.
type route struct {
	exchange, key string
	ids           bool
}

func (r route) letters(n int, from time.Time, change func(*letter)) (all []letter) {
	for i := range n {
		l := letter{at: from.Add(time.Duration(i) * time.Minute), exchange: r.exchange, queue: r.key, id: fmt.Sprint(from, r, i), sent: true}
		if r.ids {
			l.queue += fmt.Sprint(".", i)
		}
		change(&l)
		all = append(all, l)
	}
	return all
}

func springFailure(exception, body string) func(*letter) {
	return func(l *letter) {
		l.republished = true
		l.exception = exception
		l.raw = body
	}
}

func arrival(body string) func(*letter) {
	return func(l *letter) {
		l.healthy = true
		l.raw = body
	}
}

// sourceAt returns a source of a virtual host. It copies the arrivals of a queue, unless that is "".
func sourceAt(t *testing.T, name, vhost, copies string, letters ...[]letter) Source {
	stored := archive.New(archive.Config{Origin: archive.Origin{Source: name, Queue: copies}})
	w := stored.Writer()
	for _, l := range slices.Concat(letters...) {
		l.store(t, w)
	}

	status := source.Status{URL: "amqp://broker:5672", VHost: vhost}
	if copies != "" {
		status.Mode = source.Copy
	}
	return Source{Name: name, Archive: stored, Status: func() source.Status { return status }}
}

func explainedAmong(t *testing.T, list ...Source) map[string]FailureGroup {
	t.Helper()
	set, err := NewPrivate(list, 0)
	if err != nil {
		t.Fatal(err)
	}
	return explained(t, set)
}

func expectFindings(t *testing.T, g FailureGroup, baseline int, filters ...string) {
	t.Helper()
	if got := leadFilters(slices.Concat(g.Explanations, g.Oddities)); g.Baseline != baseline || !slices.Equal(got, filters) {
		t.Errorf("%q has %q beside %d healthy messages, want %q beside %d", g.Template, got, g.Baseline, filters, baseline)
	}
}

func TestExplain_TheTrafficOfAnotherQueueIsNoBaseline(t *testing.T) {
	for name, c := range map[string]struct{ carts, invoices route }{
		"two keys":      {route{key: "cart"}, route{key: "invoice"}},
		"two exchanges": {route{exchange: "carts", key: "created"}, route{exchange: "invoices", key: "created"}},
		"keys with ids": {route{key: "cart", ids: true}, route{key: "invoice", ids: true}},
		"empty keys":    {route{exchange: "carts"}, route{exchange: "invoices"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dead := sourceAt(t, "dead", "shop", "",
				c.carts.letters(80, noon, springFailure("no cart", `{"cart":-1}`)), c.invoices.letters(70, noon, springFailure("no vat", `{"vat":null}`)))
			live := sourceAt(t, "live", "shop", "carts", c.carts.letters(100, noon, arrival(`{"cart":7}`)))

			expectFindings(t, explainedAmong(t, dead, live)["no vat"], 0, "type($body.vat) = null")
		})
	}
}

func TestExplain_ACauseOfTwoQueuesIsComparedInOne(t *testing.T) {
	t.Parallel()
	carts := route{key: "cart"}
	dead := sourceAt(t, "dead", "shop", "",
		carts.letters(20, noon, springFailure("invalid", `{"cart":null}`)), route{key: "invoice"}.letters(60, noon, springFailure("invalid", `{"vat":1}`)))
	live := sourceAt(t, "live", "shop", "carts", carts.letters(100, noon, arrival(`{"cart":7}`)))

	expectFindings(t, explainedAmong(t, dead, live)["invalid"], 100, "type($body.cart) = null")
}

func TestExplain_OlderFailuresOfAnotherQueueAreNoBaseline(t *testing.T) {
	t.Parallel()
	older := route{key: "cart"}.letters(200, noon, springFailure("timeout", `{"cart":7}`))
	for key, want := range map[string][]string{"cart": {"NOT EXISTS($body.cart)"}, "invoice": nil} {
		newer := route{key: key}.letters(30, noon.Add(4*time.Hour), springFailure("invalid", `{}`))
		expectFindings(t, explainedAmong(t, sourceAt(t, "dead", "shop", "", older, newer))["invalid"], 0, want...)
	}
}

func TestExplain_AnotherVirtualHostIsNoBaseline(t *testing.T) {
	t.Parallel()
	orders := route{key: "orders"}
	dead := sourceAt(t, "dead", "production", "", orders.letters(20, noon, func(l *letter) { l.raw = `{}` }))

	for _, copies := range []string{"orders", ""} {
		live := orders.letters(100, noon.Add(time.Second), arrival(`{"cart":7}`))
		expectFindings(t, explainedAmong(t, dead, sourceAt(t, "live", "production", copies, live))["orders"], 100, "NOT EXISTS($body.cart)")
		expectFindings(t, explainedAmong(t, dead, sourceAt(t, "live", "staging", copies, live))["orders"], 0)
	}
}

// Spring's causes may be of one queue although their keys differ.
func TestExplain_WhatEveryRouteHasStandsOutInNone(t *testing.T) {
	t.Parallel()
	dead := sourceAt(t, "dead", "shop", "",
		route{key: "created"}.letters(30, noon, springFailure("timeout", `{"note":null}`)),
		route{key: "cancelled"}.letters(30, noon, springFailure("refused", `{"note":null}`)))

	expectFindings(t, explainedAmong(t, dead)["timeout"], 0)
}
