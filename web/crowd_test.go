package web

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/eventually"
)

// crowd opens n live feeds, lets messages arrive and opens pages meanwhile.
type crowd struct {
	n       int
	rounds  int
	pages   int    // opened in a round with the crowd, and as many without it
	perConn uint64 // bytes of heap, both ends of the connection together
}

func TestCrowd(t *testing.T) {
	testtier.Long(t)
	crowd{n: 300, rounds: 3, pages: 7, perConn: 128 << 10}.run(t)
}

func (c crowd) run(t *testing.T) {
	f := newFixture(t, func(cfg *Config, _ *archiveConfig) {
		cfg.MaxLive, cfg.MaxLivePerAddr, cfg.Now = c.n, c.n, time.Now
	})
	f.fill(1000)
	srv := HTTPServer(f.Server)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	served := make(chan error, 1)
	go func() { served <- srv.Serve(l) }()
	url := "http://" + l.Addr().String()
	client := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 2}}
	defer client.CloseIdleConnections()
	page := func() time.Duration {
		begin := time.Now()
		resp, err := client.Get(url + "/m/500")
		if err != nil {
			t.Fatal(err)
		}
		resp.Body.Close()
		if resp.StatusCode != http.StatusOK {
			t.Fatalf("status %d", resp.StatusCode)
		}
		return time.Since(begin)
	}
	// The best of several medians: what else the machine does only ever adds to one.
	latency := func(while func()) time.Duration {
		best := time.Hour
		for range c.rounds {
			all := make([]time.Duration, 0, c.pages)
			for range cap(all) {
				while()
				all = append(all, page())
			}
			slices.Sort(all)
			best = min(best, all[len(all)/2])
		}
		return best
	}
	arrive := func() { f.add(message{key: "k", headers: table("tenant", "acme")}) }
	latency(arrive) // warm
	alone := latency(arrive)
	heap := func() uint64 {
		runtime.GC()
		runtime.GC()
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		return m.HeapAlloc + m.StackInuse
	}
	before := heap()

	var feeds sync.WaitGroup
	var seen, away atomic.Int64
	dialer := websocket.Dialer{ReadBufferSize: 1024, WriteBufferSize: 512, WriteBufferPool: &sync.Pool{}}
	for range c.n {
		ws, resp, err := dialer.Dial("ws"+strings.TrimPrefix(url, "http")+"/live", http.Header{"Origin": {url}})
		if err != nil {
			t.Fatalf("%v, %v", err, resp)
		}
		feeds.Go(func() {
			defer ws.Close()
			first := true
			for {
				_, b, err := ws.ReadMessage()
				if err != nil {
					if websocket.IsCloseError(err, websocket.CloseGoingAway) {
						away.Add(1)
					}
					return
				}
				var m struct {
					T  string
					To uint64
				}
				if json.Unmarshal(b, &m); m.T == "rows" {
					if ws.WriteMessage(websocket.TextMessage, fmt.Appendf(nil, `{"ack":%d}`, m.To)) != nil {
						return
					}
					if first {
						first = false
						seen.Add(1)
					}
				}
			}
		})
	}
	if _, resp, err := dialer.Dial("ws"+strings.TrimPrefix(url, "http")+"/live", http.Header{"Origin": {url}}); err == nil ||
		resp.StatusCode != http.StatusServiceUnavailable {
		t.Errorf("one feed more: %v, %v", resp, err)
	}
	arrive()
	eventually.Equal(t, time.Minute, "all feeds have shown the message", seen.Load, int64(c.n))
	// A crowd looking at a quiet queue, as most crowds do.
	crowded := latency(func() {})
	grown := max(heap(), before) - before
	t.Logf(
		"%d feeds: a page takes %v, %v without them; %d KiB a feed, both ends",
		c.n,
		crowded,
		alone,
		grown/uint64(c.n)>>10,
	)
	t.Attr("page-ms", fmt.Sprint(crowded.Seconds()*1000))
	t.Attr("page/alone", fmt.Sprint(float64(crowded)/float64(alone)))
	t.Attr("alone-ms", fmt.Sprint(alone.Seconds()*1000))
	if grown > uint64(c.n)*c.perConn {
		t.Errorf("%d bytes a feed, want at most %d", grown/uint64(c.n), c.perConn)
	}

	begin := time.Now()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if err := srv.Shutdown(ctx); err != nil {
		t.Error(err)
	}
	f.Close()
	feeds.Wait()
	if err := <-served; err != http.ErrServerClosed {
		t.Error(err)
	}
	t.Logf("all closed within %v, %d of them told why", time.Since(begin), away.Load())
	t.Attr("close-seconds", fmt.Sprint(time.Since(begin).Seconds()))
	if away.Load() < int64(c.n) {
		t.Errorf("%d of %d were told that the explorer goes away", away.Load(), c.n)
	}
}
