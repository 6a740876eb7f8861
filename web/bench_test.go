package web

import (
	"io"
	"math"
	"math/rand"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/specimens"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/demoserver/traffic"
	"github.com/headerglass/headerglass/web/sources"
)

// BenchmarkPages draws pages over 100,000 messages of the mix.
func BenchmarkPages(b *testing.B) {
	a := archive.New(archive.Config{})
	s, err := New(Config{Sources: []sources.Source{{Archive: a}}})
	if err != nil {
		b.Fatal(err)
	}
	defer s.Close()
	r := rand.New(rand.NewSource(1))
	w := a.Writer()
	for range 100_000 {
		payload := wire.AppendContentHeaderPayload(nil, 0, wire.Property{Name: "headers", Raw: specimens.Mix(r)})
		w.Begin(&wire.Delivery{
			Exchange:   []byte("shop"),
			RoutingKey: []byte("order.created"),
			Header:     payload,
		}, time.Now())
		w.Commit()
	}
	for _, bb := range []struct{ name, target string }{
		{"list of 100", "/?limit=100"},
		{"list of 100, Tokyo", "/?limit=100&tz=Asia/Tokyo"},
		{"list of 100, two columns", "/?limit=100&cols=tenant,retries"},
		{"list filtered by key", "/?limit=100&q=x-death"},
		{"list filtered by value", "/?limit=100&q=tenant%3Dt7"},
		{"list of 100, no match", "/?limit=100&q=tenant%3Dnone"},
		{"message", "/m/50000"},
		{"api of 1000", "/api/messages?limit=1000"},
		{"api message", "/api/messages/50000"},
		{"api keys", "/api/keys"},
	} {
		b.Run(bb.name, func(b *testing.B) {
			for b.Loop() {
				r := httptest.NewRequest(http.MethodGet, bb.target, nil)
				r.Host = "localhost"
				w := httptest.NewRecorder()
				s.ServeHTTP(w, r)
				if w.Code != http.StatusOK {
					b.Fatal(w.Code, w.Body.String())
				}
				b.SetBytes(int64(w.Body.Len()))
			}
		})
	}
}

// BenchmarkFilteredPage draws the list of a million messages of the demo with a filter: rows,
// total, histogram and names. "filter-x" is how many times as long that takes as without a filter.
func BenchmarkFilteredPage(b *testing.B) {
	const messages = 1_000_000
	a := archive.New(archive.Config{MaxBytes: 1 << 30, BodyLimit: -1})
	s, err := New(Config{Sources: []sources.Source{{Archive: a}}})
	if err != nil {
		b.Fatal(err)
	}
	defer s.Close()
	g, w, now := traffic.New(1), a.Writer(), time.Now()
	for i := range messages {
		m := g.Next()
		w.Begin(&wire.Delivery{Exchange: []byte(m.Exchange), RoutingKey: []byte(m.RoutingKey), Header: m.Header},
			now.Add(time.Duration(i-messages)*time.Millisecond))
		w.Commit()
	}
	site := httptest.NewServer(s)
	defer site.Close()
	// median is of so many pages that those which build the columns do not count, in ms.
	median := func(b *testing.B, target string) float64 {
		took := make([]float64, 21)
		for i := range took {
			w, start := httptest.NewRecorder(), time.Now()
			if s.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "http://localhost"+target, nil)); w.Code != http.StatusOK {
				b.Fatal(w.Code, w.Body.String())
			}
			took[i] = time.Since(start).Seconds() * 1000
		}
		slices.Sort(took)
		return took[len(took)/2]
	}
	for _, of := range []struct{ name, target string }{
		{"value", "/?q=tenant%3Dacme"}, {"name", "/?q=x-death"}, {"facet", "/?facet=tenant"},
		{"absent", "/api/messages?q=tenant%3D%27x%27"},
	} {
		b.Run(of.name, func(b *testing.B) {
			with, without := math.Inf(1), math.Inf(1)
			for b.Loop() {
				with, without = min(with, median(b, of.target)), min(without, median(b, "/"))
			}
			b.ReportMetric(with, "ms")
			b.ReportMetric(with/without, "filter-x")
			page, list := throughHTTP(b, site.URL+of.target), throughHTTP(b, site.URL+"/api/messages")
			b.ReportMetric(page, "http-ms")
			b.ReportMetric(list, "json-ms")
			b.ReportMetric(page/list, "page/json")
			b.ReportMetric(0, "ns/op")
		})
	}
}

// throughHTTP returns the median time of a request on a new connection, in ms.
func throughHTTP(b *testing.B, address string) float64 {
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true, DisableCompression: true}}
	took := make([]float64, 41)
	for i := range took {
		start := time.Now()
		resp, err := client.Get(address)
		if err != nil {
			b.Fatal(err)
		}
		_, _ = io.Copy(io.Discard, resp.Body)
		_ = resp.Body.Close()
		took[i] = time.Since(start).Seconds() * 1000
	}
	slices.Sort(took)
	return took[len(took)/2]
}
