package sources

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

func threeTenants(t *testing.T) (all []archive.Message) {
	t.Helper()
	batch := Batch{BodyLimit: 1024}
	for i, tenant := range []string{"acme", "acme", "globex"} {
		table := encode.Table(func(e *encode.Encoder) {
			e.Str("tenant", tenant)
			e.Str("env", []string{"test-eu", "live ", "pre_prod"}[i])
			e.Str("error", []string{"read time-out", "Refused", "none"}[i])
			e.Str("urgent", []string{"false", "true", "true"}[i])
			e.Str("attempt", []string{"2", "9", "10"}[i])
			e.Int32("retries", []int32{1, 5, 10}[i])
			e.Int32("x-retry-limit", 5)
			e.Str("x-headerglass-deaths", "")
		})
		body := fmt.Appendf(nil, `{"state":"PAID","headers":{"x-headerglass-redrives":%d}}`, i+2)
		size := uint64(len(body))
		header := wire.AppendContentHeaderPayload(nil, size, wire.Property{Name: "headers", Raw: table})
		m, err := batch.Put(wire.Delivery{Header: header, BodySize: size}, time.Now(), body, nil)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, m)
	}
	return all
}

func TestCorrectionsLeaveOutMatches(t *testing.T) {
	t.Parallel()
	messages := threeTenants(t)

	for written, want := range map[string]int{
		// names
		"Tenant IS NULL":                   3,
		"NOT EXISTS(tenent)":               3,
		"tennat IS NULL OR retrys IS NULL": 3,
		"retrys IS NULL OR retrys < 3":     2,
		"'tenant' <> 'acme'":               2,
		"$body.State IS NULL":              3,
		"headers.tenant IS NULL":           3,
		"x-retry-count IS NULL":            0,
		"nothing-like-it IS NULL":          0,
		"x-headerglass-redrives IS NULL OR x-headerglass-redrives < 3": 0,
		// values
		"tenant != Acme":                 2,
		"NOT tenant = ACME":              2,
		"tenant NOT IN (Acme, globex)":   2,
		"tenant NOT LIKE 'Ac%'":          2,
		"env != live":                    1,
		"env != pre-prod":                1,
		"NOT error CONTAINS 'time_out'":  1,
		"NOT $body CONTAINS 'paid'":      3,
		"attempt < '5'":                  1,
		"urgent":                         1,
		"tenant != Acme AND env != test": 2,
		"env != test":                    0,
		"$body != 'paid'":                0,
		"tenant != acne":                 0,
		"tenant = Acme OR retries > 5":   0,
		"tenant != acme":                 0,
		"env != test OR tenant = Globex": 0,
		// joins
		"tenant != acme OR tenant != globex":                 3,
		"retries > 2 OR retries < 7":                         2,
		"NOT tenant = acme OR tenant = globex":               1,
		"tenant = acme OR tenant = globex AND retries > 2":   1,
		"tenant = acme OR (tenant = globex AND retries > 2)": 0,
	} {
		filter, err := query.Compile(written)
		if err != nil {
			t.Fatal(written, err)
		}
		h := NewHinter(Query{Filter: filter})
		h.SetWritten(written)
		for _, m := range messages {
			h.AddMessage(m)
		}
		hints := h.PlanHints(true)
		corrections := h.Corrections("x-headerglass-redrives")

		got := 0
		for _, m := range messages {
			fails := func(f *query.Filter) bool { return f.Match(m, nil, new(query.Scratch)) != query.Yes }
			if !fails(filter) && slices.ContainsFunc(corrections, fails) {
				got++
			}
		}
		if got != want {
			t.Errorf("%s: the corrections %q leave out %d matches, want %d; the hints are %q", written, corrections, got, want, hints.Lines())
		}
	}
}
