package web

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// routingOf is a virtual host with an exchange of each type, named after it. err is that of every listing.
func routingOf(loads *int, err error, bindings ...routing.Binding) func() routing.Loader {
	facts := routing.Facts{Broker: source.Broker{Product: source.RabbitMQ, Version: "4.2.5"}, Bindings: bindings}
	for _, kind := range []string{"direct", "topic", "headers", "fanout", "x-random"} {
		facts.Exchanges = append(facts.Exchanges, routing.Exchange{Name: kind, Type: kind, Alternates: []routing.Name{{}}})
	}

	return func() routing.Loader {
		return func(context.Context) (*routing.Model, error) {
			*loads++
			return routing.New(facts), err
		}
	}
}

func routedFixture(t *testing.T, redact string, bindings ...routing.Binding) *fixture {
	return newFixture(t, func(c *Config, a *archiveConfig) {
		c.Sources[0].Routing = routingOf(new(int), nil, bindings...)
		if redact != "" {
			a.Redact, _ = archive.ParseRedaction(redact)
		}
	})
}

// routeLines stores a message, and returns a line for each binding and note of its route.
func (f *fixture) routeLines(m message) (lines []string) {
	f.t.Helper()
	var route struct {
		Bindings []map[string]any
		Notes    []string
	}
	if err := json.Unmarshal(f.get(fmt.Sprintf("/api/messages/%d/route", f.add(m))).want(http.StatusOK).body, &route); err != nil {
		f.t.Fatal(err)
	}

	for _, b := range route.Bindings {
		lines = append(lines, fmt.Sprintf("%v %v", b["matched"], b["why"]))
	}
	return append(lines, route.Notes...)
}

func TestRouteExplainsKeys(t *testing.T) {
	for _, tc := range []struct{ exchange, binding, key, want string }{
		{"topic", "order.*", "order.eu.paid", "false `order.*` takes one word after `order`; the key has two."},
		{"topic", "order.*", "order", "false `order.*` takes one word after `order`; the key has none."},
		{"topic", "*", "", "false `*` takes one word; the key has none."},
		{"topic", "*.eu.#", "a.us", "false `*.eu.#` wants `eu` as word 2; the key has `us`."},
		{"topic", "#.*.*", "a", "false `#.*.*` takes at least two words; the key has one."},
		{"topic", "#.b", "a.c", "false `#.b` wants the word `b`, which the key lacks."},
		{"topic", "#.b", "b.c", "false `#.b` wants its words in other places than `b.c` has them."},
		{"topic", "a*", "ab", "false `a*` is plain text; a wildcard must be a whole word."},
		{"topic", "A.*", "a.b", "false `A.*` and the key `a.b` differ in case."},
		{"topic", "a.#", "a", "true `a.#` matches the key."},
		{"direct", "a.*", "a.b", "false A direct exchange has no wildcards, so `a.*` matches only itself."},
		{"direct", "a ", "`", "false The key is `\\x60`; the binding wants `\"a \"`."},
		{"x-random", "", "", "<nil> The rules of the exchange type `x-random` are not known."},
	} {
		f := routedFixture(t, "", routing.Binding{Source: tc.exchange, Destination: "q", Key: tc.binding})
		if got := f.routeLines(message{exchange: tc.exchange, key: tc.key})[0]; got != tc.want {
			t.Errorf("got  %s\nwant %s", got, tc.want)
		}
	}
}

func TestRouteExplainsHeadersNearestFirst(t *testing.T) {
	var bindings []routing.Binding
	for _, arguments := range [][]byte{
		table("a", "1", "b", "2"), table("Version", "2"), table("version", "3"), table("token", "swordfish"), table("x-priority", "9"),
		encode.Table(func(e *encode.Encoder) { e.Int32("version", 2) }),
	} {
		bindings = append(bindings, routing.Binding{Source: "headers", Destination: "q", Arguments: arguments})
	}
	f := routedFixture(t, "token", bindings...)

	got := strings.Join(f.routeLines(message{exchange: "headers", headers: table("version", "2", "token", "swordfish")}), "\n")
	want := "true `x-priority` is ignored under `x-match: all`, so this binding matches everything.\n" +
		"<nil> `token` is redacted.\n" +
		"false `version` is the string \"2\"; the binding wants the integer 2.\n" +
		"false `version` is the string \"2\"; the binding wants the string \"3\".\n" +
		"false `Version` is missing; the message has `version`, and case matters.\n" +
		"false `a` is missing (1 more condition fails)."
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}

	f.add(message{exchange: "headers", headers: table("version", "<blink>")})
	for _, path := range []string{"/m/1?tab=route", "/m/2?tab=route", "/api/messages/2/route"} {
		if body := string(f.get(path).want(http.StatusOK).body); strings.Contains(body, "swordfish") || strings.Contains(body, "<blink>") {
			t.Errorf("%s shows the redacted value, or a publisher's markup", path)
		}
	}
}

func TestRouteStartsAtTheOriginalExchange(t *testing.T) {
	spring := message{exchange: "gone", headers: table("x-original-exchange", "direct", "x-original-routingKey", "k")}
	traced := message{exchange: "amq.rabbitmq.trace", key: "publish.direct", headers: encode.Table(func(e *encode.Encoder) {
		e.Str("exchange_name", "direct")
		e.Array("routing_keys", func(e *encode.Encoder) { e.Str("", "other"); e.Str("", "k") })
		e.Nested("properties", func(*encode.Encoder) {})
	})}

	for _, tc := range []struct {
		message      message
		redact, want string
	}{
		{spring, "", "true `k` matches the key. The exchange `gone` does not exist."},
		{spring, "x-*", "The original exchange or routing key is redacted"},
		{traced, "", "true `k` matches the additional key `k`"},
		{traced, "exchange_name", "The exchange or the routing keys in this trace are redacted."},
		{message{exchange: "gone", headers: table("x-death", "x")}, "*", "`x-death` is redacted"},
	} {
		f := routedFixture(t, tc.redact, routing.Binding{Source: "direct", Destination: "q", Key: "k"})
		if got := strings.Join(f.routeLines(tc.message), " "); !strings.HasPrefix(got, tc.want) {
			t.Errorf("got  %s\nwant %s", got, tc.want)
		}
	}
}

func TestRouteListsOnlyTheNearestMisses(t *testing.T) {
	bindings := make([]routing.Binding, 50_000)
	for i := range bindings {
		bindings[i] = routing.Binding{Source: "topic", Destination: fmt.Sprint("q", i), Key: fmt.Sprint("tenant.", i, ".*")}
	}

	got := routedFixture(t, "", bindings...).routeLines(message{exchange: "topic", key: "tenant.43210.a.b"})
	if len(got) != 102 || !strings.Contains(got[0], "`tenant.43210.*`") || !strings.Contains(got[101], "100 of the 50000") {
		t.Errorf("got %d lines from %q to %q, want the nearest 100 and two notes", len(got), got[0], got[len(got)-1])
	}
}

func TestRouteTabLoadsWhenOpened(t *testing.T) {
	var loads int
	f := newFixture(t, func(c *Config, _ *archiveConfig) {
		c.Sources[0].Routing = routingOf(&loads, errors.New("it answered 503"))
	})
	f.fill(1)

	if offered := strings.Contains(string(f.get("/m/1").body), "tab=route"); !offered || loads != 0 {
		t.Errorf("offered: %t after %d listings, want the tab and no listing", offered, loads)
	}
	if !strings.Contains(string(f.get("/m/1?tab=route").want(http.StatusOK).body), "incomplete: it answered 503") {
		t.Error("the tab does not name the API's error")
	}
	if got := f.get("/api/messages/1/route").json()["complete"]; got != false {
		t.Errorf("complete is %v, want false", got)
	}
}

func TestRouteNeedsTheManagementAPI(t *testing.T) {
	f := newFixture(t)
	f.fill(1)

	f.get("/api/messages/1/route").want(http.StatusNotFound)
	if strings.Contains(string(f.get("/m/1?tab=route").want(http.StatusOK).body), ">Route</a>") {
		t.Error("the tab is offered")
	}
}
