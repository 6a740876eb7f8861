package web

import (
	"net/http"
	"testing"
)

func TestLinkToAClosedQueueOffersToOpenIt(t *testing.T) {
	picker := &fakePicker{}
	f := picking(t, picker)
	page := func(path string) *response { return f.get(path, "Accept", "text/html").want(http.StatusNotFound) }

	page("/s/orders.dlq/").wantText("orders.dlq is not open", `href="/queues?look=orders.dlq"`)

	f.cfg.Overview = &largeBroker{}
	page("/s/q7/m/3").wantText("Open q7", "look=q7&amp;vhost=v1")
	page("/s/q7-0badcafe/").wantText("Open q7")
	page("/s/deleted/").wantText("no queue of this name", "Choose a queue")

	if len(picker.asked) > 0 {
		t.Errorf("a link opened %v", picker.asked)
	}
}

func TestOnlyItsOwnURLsMarkASourceAsWatched(t *testing.T) {
	f := picking(t, &fakePicker{})

	f.get("/queues").want(http.StatusOK)
	if f.sources.View().Watched() {
		t.Error("the list of queues counts as watching")
	}

	f.get("/s/orders/api/keys").want(http.StatusOK)
	if !f.sources.View().Watched() {
		t.Error("a page's heartbeat does not count as watching")
	}
}
