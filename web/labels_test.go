package web

import (
	"net/http"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/sources"
)

func TestPagesCallAQueueByItsOwnName(t *testing.T) {
	queues := [][2]string{
		{"------.dlq", "заказы.dlq"}, {"------.dlq-a08fca60", "платеж.dlq"},
		{"chosen", "счет"}, {"a-b", "a:b"}, {"a-b-0badcafe", "a:b"},
	}
	var archives []*archive.Archive
	f := newSeveral(t, 0, func(c *Config) {
		c.Sources = nil
		for _, q := range queues {
			a := archive.New(archive.Config{Origin: archive.Origin{Source: q[0], Queue: q[1]}, MaxBytes: 1 << 20})
			status := func() source.Status { return source.Status{State: source.Reconnecting, Name: q[1], Error: "Refused."} }
			c.Sources = append(c.Sources, sources.Source{Name: q[0], Archive: a, OfQueue: true, Status: status})
			archives = append(archives, a)
		}
	})
	f.archives = archives
	for i := range queues {
		f.addTo(i, "n", "1")
	}

	for _, link := range []string{"/?view=list&facet=$source", "/s/------.dlq-a08fca60/?view=list", "/diff?m=------.dlq:1&m=------.dlq-a08fca60:1"} {
		page := f.get(link).want(http.StatusOK)
		if shown := text(page.html()); strings.Contains(shown, "------") || !strings.Contains(shown, "платеж.dlq") {
			t.Errorf("%s does not call the queue by its name: %s", link, shown)
		}
	}

	list := f.get("/?view=list")
	for _, want := range []string{`href="/s/------.dlq-a08fca60/`, "<bdi>платеж.dlq</bdi>", "<bdi>chosen</bdi>", "<bdi>a:b</bdi>", "<bdi>a:b-0badcafe</bdi>"} {
		if !strings.Contains(string(list.body), want) {
			t.Errorf("the list lacks %s", want)
		}
	}
}
