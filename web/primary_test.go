package web

import (
	"net/http"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/sources"
)

// Beside a primary queue, a URL without a source stands for that queue alone.
func TestLinksToAllQueuesIncludeThoseBesideThePrimary(t *testing.T) {
	f := newFixture(t, func(c *Config, _ *archive.Config) {
		c.Growing = true
		c.Primary = true
		c.Sources[0].Name = "orders"
	})
	opened := &fixture{t: t, archive: archive.New(archive.Config{Origin: archive.Origin{Source: "dlq"}})}
	status := func() source.Status { return source.Status{State: source.Consuming, Mode: source.Peek, Name: "dlq"} }
	if err := f.Sources().Add(sources.Source{Name: "dlq", Archive: opened.archive, Status: status}); err != nil {
		t.Fatal(err)
	}

	f.add(message{headers: table("order", "4711")})
	opened.add(message{headers: table("order", "4711", "x-exception-message", "no stock")})

	for _, c := range []struct{ page, attribute, value string }{
		{"/s/dlq/failures", "id", "all-messages"},
		{"/s/dlq/m/1", "class", "follow"},
		{"/m/1", "class", "follow"},
	} {
		link, _ := attr(find(f.get(c.page).want(http.StatusOK).html(), c.attribute, c.value), "href")
		if c.value == "follow" { // it writes its filter first
			link = f.get(link).want(http.StatusSeeOther).Header.Get("Location")
		}
		if rows := f.get(link).want(http.StatusOK).rows(); len(rows) != 2 {
			t.Errorf("%s on %s lists %s, want a message of each queue", c.value, c.page, strings.Join(rows, " "))
		}
	}
}
