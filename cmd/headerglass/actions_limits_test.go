package main

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

func TestNodeCompatActionsAtLimits(t *testing.T) {
	t.Parallel()
	kilobyte := func(m *amqp.Publishing) { m.Body = make([]byte, 1000) }
	const moveUnmanaged = "--queue|dlq|--all|--to|target|--management|off"

	for name, test := range map[string]func(*actingOn){
		"an unmeasured target with room": func(a *actingOn) {
			a.filled("dlq", nil, 30, kilobyte)
			a.filled("target", amqp.Table{"x-max-length-bytes": 1 << 30}, 1)
			a.act(exitOK, "move", moveUnmanaged, "not in the journal", "consumers can hide", "30 messages moved.")
			a.untilWaiting(a.t, "target", 31)
			a.untilWaiting(a.t, "dlq", 0)
		},
		"a restore into an unmeasured queue": func(a *actingOn) {
			a.filled("dlq", amqp.Table{"x-max-length-bytes": 1 << 30}, 3)
			a.act(exitOK, "delete", "--queue|dlq|--all|--limit|2")
			a.act(exitOK, "restore", "last|--management|off", "consumers can hide")
			a.expect("dlq", "2 0 1")
		},
		"an unmeasured target drops one message": func(a *actingOn) {
			a.filled("dlq", nil, 60, kilobyte)
			a.filled("target", amqp.Table{"x-max-length-bytes": 30_000}, 10, kilobyte)
			a.act(exitFailed, "move", moveUnmanaged, "21 messages moved", "1 fewer than expected")
			a.untilWaiting(a.t, "target", 30)
			a.untilWaiting(a.t, "dlq", 39)
		},
		"an API without statistics": func(a *actingOn) {
			a.filled("dlq", nil, 60, kilobyte)
			a.filled("target", amqp.Table{"x-max-length-bytes": 30_000}, 10, kilobyte)
			flags := "--queue|dlq|--all|--to|target|--management|" + a.apiWithoutStatistics()
			a.act(exitFailed, "move", flags, "consumers can hide", "21 messages moved", "1 fewer than expected")
			a.untilWaiting(a.t, "target", 30)
			a.untilWaiting(a.t, "dlq", 39)
		},
		"a connection limit": func(a *actingOn) {
			a.deadLetters(3, nil)
			a.node.Do(a.t, http.MethodPut, "vhost-limits/"+a.vhost+"/max-connections", map[string]any{"value": 0})
			a.act(exitFailed, "redrive", "--queue|dlq|--all", "connection limit")
			a.expect("dlq", "0 1 2")
		},
		// The limit on exchanges is the whole node's. An exchange of another type gets the same reply code.
		"a refused exchange": func(a *actingOn) {
			a.deadLetters(3, nil)
			noError(a.t, a.ch.ExchangeDeclare("headerglass.to.orders", "direct", true, false, false, false, nil))
			a.act(exitOK, "redrive", "--queue|dlq|--all", "inequivalent arg 'type'", "in BCC instead")
			a.expect("orders", "0 1 2")
			a.expect("audit", "")
			a.expect("dlq", "")
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(startActing(t, sharedNode.Node(t)))
		})
	}
}

// apiWithoutStatistics returns the URL of a proxy that answers as a node does whose metrics collector is off.
func (a *actingOn) apiWithoutStatistics() string {
	api, err := url.Parse(a.management)
	noError(a.t, err)
	api.RawQuery = "disable_stats=true"

	proxy := httptest.NewServer(httputil.NewSingleHostReverseProxy(api))
	a.t.Cleanup(proxy.Close)
	return proxy.URL
}
