package web

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/sources"
)

// BenchmarkPageOfSeveral is the list of one source and of 64 with as many messages together, 50
// times. sources-x is how many times as long it takes of 64.
//
// On 2 cores of an AMD EPYC, a page of 64 takes 5.3 ms, and sources-x is 2.8.
func BenchmarkPageOfSeveral(b *testing.B) {
	ofOne := map[string]float64{}
	const messages = 1_000_000
	for _, n := range []int{1, 64} {
		cfg := Config{Now: func() time.Time { return noon.Add(messages * 10 * time.Millisecond) }}
		var writers []*archive.Writer
		pool, random := archive.NewPool(1<<30), rand.New(rand.NewPCG(1, 2))
		for i := range n {
			name := fmt.Sprint("s", i)
			a := archive.New(archive.Config{Pool: pool, Origin: archive.Origin{Source: name}})
			cfg.Sources = append(cfg.Sources, sources.Source{Name: name, Archive: a})
			writers = append(writers, a.Writer())
		}
		for i := range messages {
			header := wire.AppendContentHeaderPayload(nil, 0,
				wire.Property{Name: "headers", Raw: table("tenant", fmt.Sprint("t", random.IntN(50)), "kind", "order", "attempt", "1")})
			w := writers[i%n]
			w.Begin(&wire.Delivery{RoutingKey: []byte("orders"), Header: header},
				noon.Add(time.Duration(i)*10*time.Millisecond))
			w.Commit()
		}
		s, err := New(cfg)
		if err != nil {
			b.Fatal(err)
		}
		b.Cleanup(s.Close)
		for _, tt := range []struct{ name, path string }{
			{"newest", "/?limit=100"},
			{"filter", "/api/messages?limit=100&q=tenant+%3D+t7"},
			{"API", "/api/messages?limit=100"},
		} {
			b.Run(fmt.Sprintf("%s/%d", tt.name, n), func(b *testing.B) {
				get := func() {
					r := httptest.NewRequest(http.MethodGet, tt.path, nil)
					r.Host = "localhost:8080"
					w := httptest.NewRecorder()
					s.ServeHTTP(w, r)
					if w.Code != http.StatusOK {
						b.Fatal(w.Code, w.Body)
					}
				}

				// The first pages build indexes, and each spends 20 ms on checking whether any message has failed.
				// That work is done once, so it would weigh more the fewer iterations there are.
				for range 200 {
					get()
				}

				for b.Loop() {
					for range 50 {
						get()
					}
				}
				took := b.Elapsed().Seconds() / float64(b.N)
				if n == 1 {
					ofOne[tt.name] = took
				} else if ofOne[tt.name] > 0 {
					b.ReportMetric(took/ofOne[tt.name], "sources-x")
				}
			})
		}
	}
}
