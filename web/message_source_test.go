package web

import (
	"net/http"
	"testing"
)

func TestMessageWithoutSource_NamesTheWay(t *testing.T) {
	const hint = "replay --single reads all files as one source"
	f := newSeveral(t, 2, func(c *Config) { c.Remedies.Single = hint })
	for _, path := range []string{"/m/1", "/m/1/body.bin", "/api/messages/1"} {
		for _, accept := range []string{"text/html", "*/*"} {
			f.get(path, "Accept", accept).want(http.StatusNotFound).
				wantText("/s/SOURCE" + path + ", where SOURCE is orders or payments.dlq or audit; " + hint + ".")
		}
		f.get("/s/orders" + path).want(http.StatusOK)
	}
	f.get("/s/nowhere/m/1").want(http.StatusNotFound).wantText("No source has this name.")
	based := newSeveral(t, 2, func(c *Config) { c.BasePath = "/glass" })
	based.get("/glass/m/1").want(http.StatusNotFound).wantText(" /glass/s/SOURCE/m/1,")
}
