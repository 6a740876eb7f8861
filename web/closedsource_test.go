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
	page("/s/q7/m/3").wantText("Open q7", "look=q7&amp;then=%2Fm%2F3&amp;vhost=v1")
	page("/s/q7-0badcafe/").wantText("Open q7")
	page("/s/deleted/").wantText("no queue of this name", "Choose a queue")

	if len(picker.asked) > 0 {
		t.Errorf("a link opened %v", picker.asked)
	}
}

func TestOpeningAQueueLeadsToThePageOfItsLink(t *testing.T) {
	f := picking(t, &fakePicker{})
	f.get("/s/orders.dlq/m/3?before=9&q=retries", "Accept", "text/html").wantText("then=%2Fm%2F3%3Fq%3Dretries")
	f.get("/queues?look=orders&then=%2Fm%2F3%3Fq%3Dretries").wantText(`name="then" value="/m/3?q=retries"`)

	for then, want := range map[string]string{
		"/m/3?q=retries":    "/s/opened/m/3?q=retries",
		"/failures":         "/s/opened/failures",
		"/?cols=tenant":     "/s/opened/?cols=tenant",
		"":                  "/s/opened/",
		"/../../help":       "/s/opened/",
		"/export.csv?q=a":   "/s/opened/",
		"//example.com/m/3": "/s/opened/",
	} {
		f.pick(nil, "token", f.token, "do", "look", "queue", "orders.dlq", "then", then).wantHeader("Location", want)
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
		t.Error("a request for it does not count as watching")
	}
}
