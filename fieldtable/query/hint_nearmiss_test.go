package query

import (
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

func TestNearMisses(t *testing.T) {
	e := Evidence{
		Names:     []archive.KeyCount{{Key: "X-Trace-Id"}, {Key: "priority"}, {Key: "ctx", Tags: map[byte]uint64{'F': 1}}},
		BodyPaths: []string{"$body.orderId", "$body.items[0].sku"},
	}
	for written, want := range map[string]string{
		"correlation_id = c-77":       "$correlation_id = c-77",
		"CorrelationId IS NULL":       "$correlation_id IS NULL",
		"corelation_id IN (a, b)":     "$correlation_id IN (a, b)",
		"properties.app_id = a":       "$app_id = a",
		"type = type":                 "$type = type",
		"size * 2 > 5":                "$size * 2 > 5",
		"failure.reason = expired":    "$failure.reason = expired",
		"body.items[0].sku = a":       "$body.items[0].sku = a",
		`"payload".price = 1`:         "$body.price = 1",
		"body LIKE 'a%'":              "$body LIKE 'a%'",
		"sku = a":                     "$body.items[*].sku = a",
		"$body.order_id = 1":          "$body.orderId = 1",
		"$body.items.sku = 1":         "$body.items[*].sku = 1",
		"x-trace-id":                  "X-Trace-Id",
		"headers.X-Trace-Id = a":      "X-Trace-Id = a",
		"ctx.trace = a":               `"ctx".trace = a`,
		"Smith":                       searchCall("Smith"),
		"ctx AND anywhere('a.b')":     "ctx AND search('a.b')",
		"anywhere('routing_key')":     "$routing_key",
		"$body CONTAINS 'AB-1'":       "$body MATCHES '(?i)AB-1'",
		"priority = 1":                "",
		"JMSCorrelationID = a":        "",
		"$body.items[*].sku = a":      "",
		"ORD-1 OR " + Search("ORD-1"): "",
	} {
		notes := compile(t, written).NearMisses(e)
		got := ""
		if len(notes) > 0 {
			got = append(notes[0].Readings, notes[0].Text)[0]
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", written, notes, want)
		}
	}
}

func TestInstant(t *testing.T) {
	m := bodyMessage(`{"eta":"2026-12-01T10:00:00.5+02:00","utc":"2026-12-01T10:00:00Z","max":"9999-12-31T23:59:59","word":"soon"}`, 0)
	expectVerdicts(t, m, map[string]Verdict{
		"$body.eta > '2026-12-01T09:00:00Z'":                                   Yes,
		"instant($body.eta) > '2026-12-01T09:00:00Z'":                          No,
		"instant($body.eta) IN (2026-01-01, '2026-12-01T08:00:00.5Z')":         Yes,
		"instant($body.eta) BETWEEN '2026-12-01 08:00' AND '2026-12-01 08:01'": Yes,
		"instant($body.max) > '2300-01-01'":                                    Yes,
		"(instant($body.word) > '2026-01-01') IS NULL":                         Yes,
	})

	for filter, want := range map[string]bool{
		"$body.eta > '2026-12-01T09:00:00Z'":              true,
		"$body.eta = '2026-12-01T08:00:00.5Z'":            true,
		"$body.eta BETWEEN '2026-01-01' AND '2027-01-01'": true,
		"$body.utc > '2026-12-01 11:00'":                  true,
		"$body.utc > '2026-12-01T09:00:00Z'":              false,
		"$body.eta > '2026-12-01T09:00:00+02:00'":         false,
	} {
		if got := compile(t, filter).TimesAsText()[0].Match(m, nil, new(Scratch)) == Yes; got != want {
			t.Errorf("%s misleads: got %v, want %v", filter, got, want)
		}
	}

	for _, filter := range []string{"instant(a)", "instant(a) > soon", "instant(a) > 5", "instant($body) > '2026-01-01'"} {
		if _, err := Compile(filter); err == nil {
			t.Errorf("%s compiles", filter)
		}
	}
}

func TestInBodyAnyCase(t *testing.T) {
	const text = `{"id":"3f2a-zz.1","name":"M\u00fcller","unit":"5\u212a"}`
	expectVerdicts(t, bodyMessage(text, 0), map[string]Verdict{
		InBodyAnyCase("3F2A-ZZ.1"): Yes, InBodyAnyCase("3F2A.ZZ"): No, InBodyAnyCase("MÜLLER"): Yes, InBodyAnyCase("5k"): Yes,
	})
	expectVerdicts(t, bodyMessage(text, 20), map[string]Verdict{InBodyAnyCase("3F2A-zz"): Yes, InBodyAnyCase("unit"): Damaged})
}
