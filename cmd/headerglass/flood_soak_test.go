//go:build soak

package main

import (
	"context"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web"
	"github.com/headerglass/headerglass/web/demoserver/traffic"
	"github.com/headerglass/headerglass/web/sources"
)

func TestLiveFloodForAMinute(t *testing.T) {
	flood{rate: 5000, last: time.Minute}.run(t, demo(t, "--rate", "5000"))
}

// With a million messages in memory keys are answered while others arrive. It logs how fast. The 2
// cores that it was measured on also draw the page, and had ten other programs to run.
func TestKeysAmongAMillion(t *testing.T) {
	flood{rate: 2000, last: 20 * time.Second}.run(t, million(t, 2000))
}

// million serves a million messages of the demo, to which so many a second are added.
func million(t *testing.T, rate int) string {
	t.Helper()
	a := archive.New(archive.Config{MaxBytes: 2 << 30})
	w, traffic := a.Writer(), traffic.New(1)
	put := func(at time.Time) {
		m := traffic.Next()
		w.Begin(&wire.Delivery{
			Exchange: []byte(m.Exchange), RoutingKey: []byte(m.RoutingKey), Redelivered: m.Redelivered,
			Header: m.Header, BodySize: uint64(len(m.Body)),
		}, at)
		w.Body(m.Body)
		w.Commit()
	}
	const messages = 1_000_000
	start := time.Now().Add(-10 * time.Minute)
	for i := range messages {
		put(start.Add(10 * time.Minute / messages * time.Duration(i)))
	}
	s, err := web.New(web.Config{Sources: []sources.Source{{Archive: a, Status: func() source.Status {
		return source.Status{State: source.Consuming, Mode: source.Demo, Name: "million"}
	}}}})
	if err != nil {
		t.Fatal(err)
	}
	served := httptest.NewServer(s)
	ctx, stop := context.WithCancel(t.Context())
	var writing sync.WaitGroup
	writing.Go(func() {
		tick := time.NewTicker(10 * time.Millisecond)
		defer tick.Stop()
		begun := time.Now()
		for sent := 0; ctx.Err() == nil; <-tick.C {
			for ; sent < int(time.Since(begun).Seconds()*float64(rate)); sent++ {
				put(time.Now())
			}
		}
	})
	t.Cleanup(func() {
		stop()
		writing.Wait()
		served.Close()
		s.Close()
	})
	return served.URL
}
