//go:build unix

package main

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

const reboundMessages = 150

// rejectedFromShop leaves dead letters of orders in q. The exchange shop leads to orders alone.
func (a *actingOn) rejectedFromShop(exchangeArgs amqp.Table) {
	a.queue("orders", amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "q"})
	noError(a.t, a.ch.ExchangeDeclare("shop", "topic", true, false, false, false, exchangeArgs))
	noError(a.t, a.ch.QueueBind("orders", "placed", "shop", false, nil))

	a.put("shop", "placed", 0, reboundMessages)
	a.take("orders", reboundMessages, true)
	a.untilWaiting(a.t, "q", reboundMessages)
}

// redriveWhile calls disturb when the first message of a redrive has reached orders. At its rate, the rest takes long
// enough for the redrive to list the bindings again.
func (a *actingOn) redriveWhile(flags string, disturb func()) (code int, said string) {
	return a.disturbAfter(1, "orders", "redrive", "--queue|q|--all|--rate|30"+flags, disturb)
}

// bindPrivateQueue is an explorer that has not yet seen the bindings change.
func (a *actingOn) bindPrivateQueue(exchange, key string) {
	q, err := a.ch.QueueDeclare("", false, false, true, false, amqp.Table{"x-dead-letter-exchange": "amq.gen-headerglass-discard"})
	noError(a.t, err)
	noError(a.t, a.ch.QueueBind(q.Name, key, exchange, false, nil))
}

func (a *actingOn) unbindOrders(exchange, key string) {
	noError(a.t, a.ch.QueueUnbind("orders", key, exchange, nil))
}

// expectRecoverable follows the report's advice, and requires every message to be in orders or in q afterwards.
func (a *actingOn) expectRecoverable(code int, said string) {
	a.t.Helper()
	offer := regexp.MustCompile(`so (\d+) messages? may not have reached queue "orders": .*\n.*headerglass restore (\S+)`).FindStringSubmatch(said)
	if code != exitFailed || offer == nil {
		a.t.Fatalf("exit code %d:\n%s", code, said)
	}
	a.act(exitOK, "restore", offer[2], "\n"+offer[1]+" message")

	found := map[string]bool{}
	for _, id := range append(a.drainIDs("orders"), a.drainIDs("q")...) {
		found[id] = true
	}
	if len(found) != reboundMessages {
		a.t.Errorf("%d of %d messages are left after:\n%s", len(found), reboundMessages, said)
	}

	a.act(exitOK, "restore", "last")
	if again := a.drainIDs("q"); slices.ContainsFunc(again, func(id string) bool { return strings.Contains(offer[0], strconv.Quote(id)) }) {
		a.t.Errorf("restoring the whole action has repeated some of %s", offer[0])
	}
}

func unboundBesideAnExplorer(a *actingOn) {
	a.rejectedFromShop(nil)
	a.bindPrivateQueue("shop", "placed")

	code, said := a.redriveWhile("", func() { a.unbindOrders("shop", "placed") })
	if code != exitOK || !strings.Contains(said, "an exchange of its own") {
		a.t.Errorf("exit code %d:\n%s", code, said)
	}
	a.untilWaiting(a.t, "orders", reboundMessages)
}

// unbindingIsHidden has each way in which mandatory is satisfied without the target.
func unbindingIsHidden(a *actingOn) {
	for name, redrive := range map[string]func(*actingOn) (int, string){
		"by an alternate exchange": func(a *actingOn) (int, string) {
			a.queue("unrouted", nil)
			a.exchange("rest", "fanout", "unrouted", "")
			a.rejectedFromShop(amqp.Table{"alternate-exchange": "rest"})
			code, said := a.redriveWhile("", func() { a.unbindOrders("shop", "placed") })
			if !strings.Contains(said, `Look for them in queue "unrouted"`) {
				a.t.Errorf("the other queue is not named:\n%s", said)
			}
			return code, said
		},
		"by an explorer, and no other route is permitted": func(a *actingOn) (int, string) {
			a.rejectedFromShop(nil)
			a.bindPrivateQueue("shop", "placed")
			user, login := a.limitedUser("^$", ".*")
			a.node.Do(a.t, http.MethodPut, "users/"+user, map[string]any{"password": "made-up", "tags": "management"})
			return a.redriveWhile(login+"|--management|"+a.management, func() { a.unbindOrders("shop", "placed") })
		},
		"by an explorer on our own exchange": func(a *actingOn) (int, string) {
			a.rejectedFromShop(nil)
			a.bindPrivateQueue("shop", "placed")
			return a.redriveWhile("", func() {
				a.bindPrivateQueue("headerglass.to.orders", "")
				a.unbindOrders("headerglass.to.orders", "")
			})
		},
	} {
		a.t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := startActing(t, a.node)
			a.expectRecoverable(redrive(a))
		})
	}
}

func subscriberBoundMidway(a *actingOn) {
	a.rejectedFromShop(nil)
	a.queue("audit", nil)

	code, said := a.redriveWhile("", func() { noError(a.t, a.ch.QueueBind("audit", "#", "shop", false, nil)) })
	if code != exitFailed || !strings.Contains(said, `Look for them in queue "audit"`) {
		a.t.Fatalf("exit code %d:\n%s", code, said)
	}

	a.untilWaiting(a.t, "orders", reboundMessages)
	named := regexp.MustCompile(`may also have received .*`).FindString(said) + ","
	for _, id := range a.drainIDs("audit") {
		if !strings.Contains(named, fmt.Sprintf("%q,", id)) {
			a.t.Errorf("audit has message %s, and the report says that it %s", id, named)
		}
	}
}

func restoreWithoutConfigure(a *actingOn) {
	a.queue("orders", amqp.Table{"x-dead-letter-exchange": "dlx"})
	a.exchange("dlx", "direct", "q", "orders")
	a.put("", "orders", 0, 3)
	a.take("orders", 3, true)
	a.untilWaiting(a.t, "q", 3)
	_, login := a.limitedUser("^$", "^amq.default$")

	a.act(exitOK, "delete", "--queue|q|--all")
	a.act(exitOK, "restore", "last"+login, `The routing key changes to "q"`, "3 messages restored.")
	a.expectOnly(map[string]int{"q": 3})

	a.act(exitOK, "redrive", "--queue|q|--all"+login)
	if key := a.expect("orders", "0 1 2")[0].RoutingKey; key != "orders" {
		a.t.Errorf("the key is %q", key)
	}
}
