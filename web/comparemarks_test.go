package web

import (
	"net/http"
	"testing"
)

func TestAMarkIsNotComparedAsAnotherMessage(t *testing.T) {
	f := newFixture(t)
	for _, value := range []string{"a", "b", "c"} {
		f.add(message{headers: table("k", value)})
	}
	stamp, _ := attr(find(f.get("/").html(), "data-seq", "3"), "data-stamp")

	f.get("/diff?m=1&m=2&m=3" + stamp).want(http.StatusOK).wantText("Compare 3 messages")
	f.get("/diff?m=1&m=2&m=3@earlier").want(http.StatusOK).wantText("Compare 2 messages", "marked message 3 is no longer stored")
	f.get("/diff?m=1&m=9" + stamp).want(http.StatusNotFound).wantText("There is no message 9 yet.")
	f.get("/diff?m=" + stamp).want(http.StatusBadRequest)
}
