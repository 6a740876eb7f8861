package supervisor

import (
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/sources"
)

func TestCopyingAnExchangeAgainLeadsToItsCopy(t *testing.T) {
	set, err := sources.New(sources.Config{Growing: true, Now: time.Now})
	must(t, err)

	s := New(Config{Memory: 64 << 20})
	defer s.Close()
	s.running = &run{ctx: t.Context(), fail: func() {}, set: set}

	var page web.Config
	must(t, s.ListQueues(&page, broker.Config{URL: endpoint(t, "").URL()}, Picking{Allowed: true}))
	for range 2 {
		if name, err := page.Pick.Open(web.Look{Exchange: "shop"}); name != "shop" || err != nil || len(set.Names()) != 1 {
			t.Fatalf("got the source %q, the error %v and the sources %v, want only shop", name, err, set.Names())
		}
	}
}

func withKey(exchange, key string) web.Look {
	return web.Look{Exchange: exchange, Copy: &source.CopyRequest{Keys: []string{key}}}
}

func TestAnExchangeThatIsCopiedFromTheStartGetsNoSecondCopy(t *testing.T) {
	set, err := sources.New(sources.Config{Growing: true, Now: time.Now})
	must(t, err)

	s := New(Config{Memory: 64 << 20})
	defer s.Close()
	s.running = &run{ctx: t.Context(), fail: func() {}, set: set}

	var page web.Config
	url := endpoint(t, "").URL()
	must(t, s.ListQueues(&page, broker.Config{URL: url}, Picking{Allowed: true}))
	_, err = s.Start(Spec{Broker: &broker.Config{URL: url, Mode: source.Copy, Exchange: "shop"}})
	must(t, err)

	for _, same := range []web.Look{withKey("shop", "#"), {Exchange: "shop"}} {
		if name, err := page.Pick.Open(same); name != "shop" || err != nil {
			t.Errorf("%+v: got the source %q and the error %v, want shop", same, name, err)
		}
	}

	_, err = page.Pick.Open(withKey("shop", "order.*"))
	if err == nil || !strings.Contains(err.Error(), "restart headerglass") || len(set.Names()) != 1 {
		t.Errorf("with another key: the error %v and the sources %v, want advice and one source", err, set.Names())
	}
}
