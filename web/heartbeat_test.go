package web

import (
	"net/http"
	"strings"
	"testing"
	"time"
)

func TestOnlyAHeartbeatMarksAQueueAsShown(t *testing.T) {
	for _, heartbeat := range []string{"/heartbeat", "/s/orders/heartbeat", "/s/~all/heartbeat"} {
		f := picking(t, &fakePicker{})
		for _, path := range []string{"/api/status", "/s/orders/api/count", "/s/orders/api/keys", "/s/orders/", "/metrics"} {
			f.get(path).want(http.StatusOK)
		}
		if at := f.sources.View().ShownUntil(); !at.IsZero() {
			t.Errorf("a script counts as a page, at %v", at)
		}

		f.get(heartbeat).want(http.StatusNoContent).wantHeader("Cache-Control", "no-store")
		if f.sources.View().ShownUntil().IsZero() {
			t.Errorf("%s does not count as a page", heartbeat)
		}
	}
}

func TestAQueueIsShownUntilItsLastPageCloses(t *testing.T) {
	f := picking(t, &fakePicker{})
	shown := func(query string) bool {
		f.get("/s/orders/heartbeat?" + query).want(http.StatusNoContent)
		return f.sources.View().ShownUntil().After(time.Now())
	}

	if !shown("page=hidden") || !shown("page=visible") || !shown("page=visible&closed=1") {
		t.Error("it counts as closed while a page is open")
	}
	if shown("page=hidden&closed=1") {
		t.Error("it counts as shown after its last page has closed")
	}
}

func TestPagesThatShowAQueueHaveItsHeartbeat(t *testing.T) {
	f := picking(t, &fakePicker{})
	for path, heartbeat := range map[string]string{
		"/?view=list":        "/heartbeat",
		"/failures":          "/heartbeat",
		"/kinds":             "/heartbeat",
		"/s/orders/":         "/s/orders/heartbeat",
		"/s/orders/failures": "/s/orders/heartbeat",
		"/s/orders/kinds":    "/s/orders/heartbeat",
	} {
		f.get(path).want(http.StatusOK).wantText(`data-heartbeat="`+heartbeat+`"`, `<noscript><img src="`+heartbeat+`"`)
	}

	for _, path := range []string{"/queues", "/help"} {
		if page := f.get(path).want(http.StatusOK); strings.Contains(string(page.body), "data-heartbeat") {
			t.Errorf("%s keeps every queue live", path)
		}
	}
}
