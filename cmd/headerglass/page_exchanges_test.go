package main

import (
	"net/url"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

// setHidden plays a change of tab, which headless Chromium does not have.
func (p *newcomer) setHidden(hidden string) {
	p.t.Helper()
	p.runScript(`Object.defineProperty(document, "hidden", { value: ` + hidden + `, configurable: true }),
		document.dispatchEvent(new Event("visibilitychange"))`)
}

func TestNodeExchangesAndAllTrafficInBrowser(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.boundQueue("billing", amqp.ExchangeTopic, "shop", "order.*", nil)
	site, end := startPicking(t, a.url)
	defer end()
	p := visit(t, site)
	defer p.leave()

	awaitCopies := func(n int) {
		t.Helper()
		eventual(t, "the copies run", func() bool {
			copies := 0
			for _, s := range getJSON[struct {
				Sources []struct{ Mode, State string }
			}](t, site+"/api/sources").Sources {
				if s.Mode == "copy" && s.State == "consuming" {
					copies++
				}
			}
			return copies == n
		})
	}
	publish := func(key string) {
		t.Helper()
		noError(t, a.ch.PublishWithContext(t.Context(), "shop", key, false, false, amqp.Publishing{Body: []byte(key)}))
	}

	p.open("/queues")
	p.reads("#exchange-list", "billing")
	p.audit("exchanges")
	p.click("billing")
	p.reads("#bindings", "order.*")
	p.audit("bindings")
	p.hitAmong("#bindings button", "shop")
	awaitCopies(1)
	publish("order.paid")
	p.reads("#rows", "order.paid")
	opened := p.currentPath()

	p.open("/queues")
	p.hitAmong("#exchange-list button", "shop")
	p.reads("#rows", "order.paid")
	if got := p.currentPath(); got != opened {
		t.Errorf("the second click leads to %s, want the open source at %s", got, opened)
	}

	p.open("/queues")
	p.click("Watch all traffic")
	awaitCopies(2)
	publish("order.sent")
	p.reads("#rows", "billing")
	p.audit("all-traffic")

	p.open("/s/all-traffic/?q=" + url.QueryEscape("$routing_key = 'order.sent'"))
	p.awaitRows(1)
	p.setHidden("true")
	publish("order.sent")
	publish("order.paid")
	publish("order.sent")
	p.awaitTrue("the title counts the new matches", `document.title.startsWith("(2) ")`)
	p.setHidden("false")
	p.awaitRows(3)
	p.awaitTrue("the title has no count", `!document.title.startsWith("(")`)
}
