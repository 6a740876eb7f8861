package main

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

// mixedRoute returns the exchange and key of the message with a number. A redrive uses the default exchange for the
// first, the original one for the second, and its own for the third, since that exchange also leads to audit.
func mixedRoute(i int) (exchange, key string) {
	return [...]string{"", "shop", "shared"}[i%3], [...]string{"target", "placed", "paid"}[i%3]
}

// wireMixedRoutes declares target, which dead-letters to dlq, and the exchanges of mixedRoute.
func (a *actingOn) wireMixedRoutes(args amqp.Table) {
	targetArgs := amqp.Table{"x-dead-letter-exchange": "dlx"}
	maps.Copy(targetArgs, args)
	a.queue("target", targetArgs)
	a.queue("dlq", args)
	a.queue("audit", amqp.Table{"x-max-length": 0})

	for _, b := range [][4]string{
		{"dlx", "fanout", "dlq", ""}, {"shop", "topic", "target", "placed"}, {"shared", "direct", "target", "paid"}, {"shared", "direct", "audit", "paid"},
	} {
		noError(a.t, a.ch.ExchangeDeclare(b[0], b[1], true, false, false, false, nil))
		noError(a.t, a.ch.QueueBind(b[2], b[3], b[0], false, nil))
	}
}

// failOverMixedRoutes leaves n dead letters of target in dlq, whose route changes with each.
func (a *actingOn) failOverMixedRoutes(n int) {
	for i := range n {
		exchange, key := mixedRoute(i)
		a.put(exchange, key, i, i+1)
	}
	a.take("target", n, true)
	a.untilWaiting(a.t, "dlq", n)
}

// redriveOverMixedRoutes requires the order of dlq in target, and the expected route of each message.
func (a *actingOn) redriveOverMixedRoutes(n int) {
	a.failOverMixedRoutes(n)
	a.act(exitOK, "redrive", "--queue|dlq|--all", "messages redriven")

	for i, d := range a.take("target", n, false) {
		exchange, key := mixedRoute(i)
		exchange = strings.Replace(exchange, "shared", "headerglass.to.target", 1)
		if d.MessageId != fmt.Sprint(i) || d.Exchange != exchange || d.RoutingKey != key {
			a.t.Fatalf("position %d has message %s through %q with key %q, want %q and %q", i, d.MessageId, d.Exchange, d.RoutingKey, exchange, key)
		}
	}
	a.untilWaiting(a.t, "dlq", 0)
}

func TestNodeRedriveKeepsTheOrderOverMixedRoutes(t *testing.T) {
	t.Parallel()
	for kind, args := range deadLetterQueueKinds() {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			a := startActing(t, sharedNode.Node(t))
			a.wireMixedRoutes(args)
			a.redriveOverMixedRoutes(600)
		})
	}
}
