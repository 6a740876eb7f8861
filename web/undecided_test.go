package web

import (
	"net/http"
	"testing"
)

func TestUnreadableValuesAreUndecided(t *testing.T) {
	f := newFixture(t, shortBodies)
	f.fillOrders() // the body of one message is truncated before its order
	for path, want := range map[string]string{
		"/api/values?of=$body.order.id":     `"matched":122,"undecided":1,"unreadable":1,"with":121`,
		"/api/values?of=tenant":             `"matched":122,"undecided":0,"unreadable":0,"with":120`,
		"/api/messages?sort=$body.order.id": `"damaged":0,"undecided":1,"unreadable":1`,
		"/?facet=$body.order.id":            "1 body was cut or could not be read",
		"/?sort=$body.order.id":             "1 message undecided: the sort key cannot be read",
	} {
		f.get(path).want(http.StatusOK).wantText(want)
	}
}
