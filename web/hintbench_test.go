package web

import (
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/demoserver/traffic"
	"github.com/headerglass/headerglass/web/sources"
)

// BenchmarkHints reports the time of hints that are not cached, as a share of the page whose hints are.
//
// On 200,000 messages that is up to 0.15, or 0.25 for a list of absent values, or 0.3 for a mistaken value in the body.
func BenchmarkHints(b *testing.B) {
	const messages, rounds = 200_000, 21

	a := archive.New(archive.Config{MaxBytes: 1 << 30, BodyLimit: 1024})
	s, err := New(Config{Sources: []sources.Source{{Archive: a}}})
	if err != nil {
		b.Fatal(err)
	}
	defer s.Close()

	demo := traffic.New(1)
	w := a.Writer()
	for i := range messages {
		m := demo.Next()
		body := fmt.Appendf(nil, `{"order":%d,"state":"paid"}`, i)
		w.Begin(&wire.Delivery{RoutingKey: []byte(m.RoutingKey), Header: m.Header, BodySize: uint64(len(body))}, time.Now())
		w.Body(body)
		w.Commit()
	}

	fastest := func(do func()) float64 {
		least := math.Inf(1)
		for range rounds {
			start := time.Now()
			do()
			least = min(least, time.Since(start).Seconds()*1000)
		}
		return least
	}

	for _, of := range []struct{ name, filter string }{
		{"right", "tenant = acme"}, {"negated", "tenant != acme"}, {"absent", "tenant != nobody"}, {"mistake", "tenant != Acme"},
		{"list", "tenant IN (acme, nobody, none)"}, {"name", "x-death"}, {"nested", "x-death[0].reason != maxlen"},
		{"each", "x-death[*].reason != rejected"}, {"id", "$message_id != ORD-1043"}, {"number", "x-death[0].count > 1"},
		{"field", "$body.state != refunded"}, {"fieldmistake", "$body.state != Paid"}, {"body", "$body NOT CONTAINS refunded"},
		{"property", "$message_id IS NOT NULL"}, {"absentproperty", "$user_id IS NULL"}, {"absentfield", "$body.error IS NULL"},
		{"time", "$sent < NOW() OR tenant = acme"},
	} {
		b.Run(of.name, func(b *testing.B) {
			var page, hints float64
			for b.Loop() {
				page = fastest(func() {
					s.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "http://localhost/?q="+url.QueryEscape(of.filter), nil))
				})
				hints = fastest(func() { // the comment gets past the cache
					q, _ := sources.QueryText{Filter: of.filter + " /* " + time.Now().String() + " */"}.Compile()
					s.Sources().View().Hints(b.Context(), q, sources.Outcome{Matched: true, Decided: true})
				})
			}
			b.ReportMetric(page, "page-ms")
			b.ReportMetric(hints, "hints-ms")
			b.ReportMetric(hints/page, "hint-share")
			b.ReportMetric(0, "ns/op")
		})
	}
}
