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
