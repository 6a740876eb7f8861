//go:build unix

package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/eventually"
)

// refusedPage is an explorer on a queue whose messages have used half of their 10 deliveries.
type refusedPage struct {
	*actingOn
	site string
}

func startRefusedPage(a *actingOn) *refusedPage {
	a.setDeliveryLimit(10)
	a.filled("dlq", amqp.Table{"x-queue-type": "quorum"}, 2)
	for range 5 {
		a.countDLQ(nil, exitOK, "2\n", "redelivery-count")
		a.untilWaiting(a.t, "dlq", 2)
	}
	return &refusedPage{actingOn: a}
}

func (a *actingOn) setDeliveryLimit(limit int) {
	policy := map[string]any{"pattern": "dlq", "definition": map[string]any{"delivery-limit": limit}}
	a.node.Do(a.t, http.MethodPut, "policies/"+a.vhost+"/limit", policy)
}

func (p *refusedPage) start(state string, args ...string) (end func()) {
	args = append([]string{p.url, "--management", p.management}, args...)
	p.site, end = startPickingWith(p.t, environment{"XDG_STATE_HOME=" + state}, args...)
	return end
}

// press sends a form of the page, which may be refused.
func (p *refusedPage) press(query string) {
	_, token, _ := strings.Cut(string(get(p.t, p.site+"/queues?look=dlq", http.StatusOK)), `name="token" value="`)
	form, err := url.ParseQuery(query + "&token=" + token[:strings.Index(token, `"`)])
	noError(p.t, err)
	response, err := http.PostForm(p.site+"/queues", form)
	noError(p.t, err)
	noError(p.t, response.Body.Close())
}

func (p *refusedPage) await(words string) {
	p.t.Helper()
	eventually.Contains(p.t, hangTimeout, "the source says so", func() string {
		var sources any
		noError(p.t, json.Unmarshal(get(p.t, p.site+"/api/sources", http.StatusOK), &sources))
		return fmt.Sprint(sources)
	}, words)
}

func (p *refusedPage) expectRequeues(want int64) {
	p.t.Helper()
	p.untilWaiting(p.t, "dlq", 2)
	var got int64
	for _, d := range p.take("dlq", 2, false) {
		count, _ := d.Headers["x-delivery-count"].(int64)
		got += count
	}
	if got != want {
		p.t.Errorf("the two messages were requeued %d times in all, want %d", got, want)
	}
}

func pageRemembersWithoutADisk(a *actingOn) {
	if a.node.AtLeast(4, 3) { // a requeue is no delivery there, which refusalIsRemembered checks
		return
	}
	p := startRefusedPage(a)
	defer p.start(writeFile(a.t, filepath.Join(a.t.TempDir(), "no-directory"), ""))()

	const readOnce = "do=look&queue=dlq&accept=redelivery-count"
	p.press(readOnce)
	p.await("half of")
	for range 6 {
		for _, form := range []string{"do=refresh&source=dlq", "do=read&source=dlq", "do=sample&source=dlq", "do=end&source=dlq", readOnce} {
			p.press(form)
		}
	}
	p.expectRequeues(2*5 + 1)
}

func pageOutlastsARefusal(mode ...string) func(*actingOn) {
	return func(a *actingOn) {
		if a.node.AtLeast(4, 3) {
			return
		}
		p := startRefusedPage(a)
		noError(a.t, a.ch.QueueBind("dlq", "", "amq.fanout", false, nil))
		state := a.t.TempDir()
		args := append([]string{"dlq", "--accept", "redelivery-count"}, mode...)

		end := p.start(state, args...)
		p.await("half of")
		end()
		a.untilWaiting(a.t, "dlq", 2)

		defer p.start(state, args...)()
		p.await("An earlier run stopped")
		a.setDeliveryLimit(100)
		sourcesWhen(a.t, p.site, "it has read the queue", func(s checkedSource) bool { return s.Stored == 2 })
		p.press("do=release&source=dlq")
		p.expectRequeues(2*6 + 1)
	}
}
