package web

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/sources"
)

// BenchmarkNestedFields completes and hints among a million messages, of which every 500th has a table of 5,000 keys.
func BenchmarkNestedFields(b *testing.B) {
	const (
		messages   = 1_000_000
		largeEvery = 500
		keys       = 5000
	)

	header := func(keys int) []byte {
		return wire.AppendContentHeaderPayload(nil, 0, wire.Property{Name: "headers", Raw: encode.Table(func(e *encode.Encoder) {
			e.Str("tenant", "acme")
			e.Nested("context", func(e *encode.Encoder) {
				e.Str("channel", "web")
				for i := range keys {
					e.Bool(fmt.Sprint("flag-", i), true)
				}
			})
		})})
	}
	small, large := header(0), header(keys)

	a := archive.New(archive.Config{MaxBytes: 1 << 30})
	s, err := New(Config{Sources: []sources.Source{{Archive: a}}})
	noError(b, err)
	defer s.Close()

	w := a.Writer()
	for i := range messages {
		delivery := wire.Delivery{Header: small}
		if i%largeEvery == 0 {
			delivery.Header = large
		}
		w.Begin(&delivery, time.Now())
		w.Commit()
	}

	for _, name := range []string{"channel", "flag-4711", "absent"} {
		b.Run("complete "+name, func(b *testing.B) {
			target := "http://localhost/api/complete?contains=1&q=" + url.QueryEscape(name)
			b.ReportAllocs()
			for b.Loop() {
				s.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, target, nil))
			}
		})
		b.Run("hint "+name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() { // the comment gets past the cache
				q, _ := sources.QueryText{Filter: name + " = web /* " + time.Now().String() + " */"}.Compile()
				s.Sources().View().Hints(b.Context(), q, sources.Outcome{Decided: true})
			}
		})
	}
}
