package sources

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

func leaseEvents(t *testing.T) (View, []archive.Message) {
	t.Helper()
	batch := Batch{BodyLimit: 1024}
	var all []archive.Message
	now := time.Now()
	for i := range 500 {
		table := encode.Table(func(e *encode.Encoder) {
			e.Str("tenant", []string{"Acme", "globex "}[i%2])
			e.Str("app-version", []string{"1.1", "1.10", "2"}[i%3])
			e.Str("customer", fmt.Sprintf("C-%03d", i))
			e.Str("kind", "LeaseExpired")
			e.Int32("retries", 1)
			e.Timestamp("due", now.Unix())
			e.Int64("started", now.UnixMilli())
			e.Int64("finished", now.UnixMilli())
			e.Str("NServiceBus.TimeSent", "2026-12-01 15:00:00:123456 Z")
			e.Array("tags", func(e *encode.Encoder) { e.Str("", "Red") })
		})
		body := []byte(`{"state":"PAID","job":"Mail"}`)
		if i == 200 { // only a probe finds it
			body = []byte(`{"state":"PAID","job":"App\\Jobs\\Send","path":"a\/M\u00fcller"}`)
		}
		size := uint64(len(body))
		header := wire.AppendContentHeaderPayload(nil, size, wire.Property{Name: "headers", Raw: table})
		m, err := batch.Put(wire.Delivery{RoutingKey: []byte("order.paid"), Header: header, BodySize: size}, time.Now(), body, nil)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, m)
	}

	v, _, err := batch.Take(fieldtable.Lenient())
	if err != nil {
		t.Fatal(err)
	}
	return v, all
}

func TestValueHintsOnPageAndPlan(t *testing.T) {
	v, all := leaseEvents(t)
	for filter, want := range map[string]string{
		"tenant = acme":                 `there is "Acme". Did you mean: tenant = Acme`,
		"tenant = globex":               `mean: tenant = "globex "`,
		"tenant = glebex":               `mean: tenant = "globex "`,
		"tenant = hooli":                `include "Acme", "globex ".`,
		"tenant IN (acme, hooli)":       "mean: tenant IN (Acme, hooli)",
		"retries = 1 AND tenant = acme": "mean: retries = 1 AND tenant = Acme",
		"retries = '1'":                 "is text. Did you mean: retries = 1",
		"retries > 5":                   "include 1.",
		"customer = c-250":              "mean: customer = C-250",
		"kind LIKE 'Lease*'":            "mean: kind LIKE 'Lease%'",
		"kind LIKE 'Lease.*'":           "mean: kind LIKE 'Lease%'",
		"kind = Expired":                "mean: kind LIKE '%Expired%'",
		"kind CONTAINS expired":         "mean: kind MATCHES '(?i)expired'",
		"$routing_key = order.#":        "mean: $routing_key LIKE 'order.%'",
		"tags[*] = red":                 "mean: tags[*] = Red",
		"$body.state = paid":            "mean: $body.state = PAID",
		"app-version = 1.10":            "the text '1.1' in app-version. Did you mean: app-version = '1.10'",
		"app-version IN (1.1, 2)":       "mean: app-version IN ('1.1', 2)",
		"app-version = 2":               "",
		"app-version = '1.10'":          "",
		"retries = 1.0":                 "",

		`$body.job = 'App\\Jobs\\Send'`:           `there is 'App\Jobs\Send'. Did you mean: $body.job = 'App\Jobs\Send'`,
		`$body.job != 'App\\Jobs\\Send'`:          `mean: $body.job <> 'App\Jobs\Send'`,
		`$body.job NOT IN ('App\\Jobs\\Send', x)`: `mean: $body.job NOT IN ('App\Jobs\Send', x)`,
		`NOT $body.job CONTAINS 'Jobs\\Send'`:     `mean: NOT $body.job LIKE '%Jobs\Send%'`,
		`$body.path != 'a\/M\u00fcller'`:          `mean: $body.path <> a/Müller`,
		`$body.job = "App\\Jobs\\Send"`:           "",

		"NServiceBus.TimeSent < '2026-12-01T14:00:00Z'": "mean: instant(NServiceBus.TimeSent) < '2026-12-01T14:00:00Z'",
		"NServiceBus.TimeSent < NOW() - 1d":             "mean: instant(NServiceBus.TimeSent) < NOW() - 1d",
		"NServiceBus.TimeSent > 1d":                     "mean: instant(NServiceBus.TimeSent) > NOW() - 1d",

		"due > 7d":                          "mean: due > NOW() - 7d",
		"started > 7d":                      "mean: started > (NOW() - 7d) * 1000",
		"NOW() - started < 2h":              "mean: started > (NOW() - 2h) * 1000",
		"timestamp > 7d":                    "mean: $timestamp > NOW() - 7d",
		"finished - started < 1d":           "mean: finished - started < 86400  Or: finished - started < 86400000",
		"due < NOW() + 7 * 1d":              "NOW() - $sent > 14d.",
		"(NOW() - due) / 1d < 30":           "NOW() - $sent > 14d.",
		"started < UTC() + 30d * 1000":      "NOW() - $sent > 14d.",
		"due < NOW() + 60d / 2":             "NOW() - $sent > 14d.",
		"due > NOW() - 3600d":               "mean: due > NOW() - 3600",
		"instant(started) < NOW()":          "Leave instant() out.",
		"started / 1000d > NOW() - 2592000": "",
		"(NOW() - due) / 3600d < 2":         "",
		"due > NOW() - 7d * 86400":          "",
		"due > NOW() - 2h":                  "",
		"due > UTC() - 2h":                  "",
		"due + 2h > due":                    "",
	} {
		q, err := QueryText{Filter: filter}.Compile()
		if err != nil {
			t.Fatal(err)
		}
		found, err := v.Run(t.Context(), q)
		if err != nil {
			t.Fatal(err)
		}
		matched := len(found.Messages) > 0

		plan := NewHinter(q)
		for _, m := range all {
			plan.AddMessage(m)
		}
		for where, got := range map[string]Hints{"page": v.Hints(t.Context(), q, Outcome{Matched: matched}), "plan": plan.PlanHints(matched)} {
			if len(got) != min(len(want), 1) || !strings.HasSuffix(got.String(), want) {
				t.Errorf("%s, %s: got %q, want it to end with %q", filter, where, got, want)
			}
		}
	}
}

func TestPlainTextIsSearchedForAndStaysAsTyped(t *testing.T) {
	v, _ := leaseEvents(t)
	for typed, want := range map[string]bool{
		"Connection refused": true, "order not found": true, "ORD-4711": true, "4711": true, "can't connect (111)": true,
		"at Outer$Inner.run(Outer.java:42)": true, `{"state":"PAID"}`: true, "50% off": true, `C:\temp dir`: true, "Müller & Söhne": true,
		"": false, "tenant": false, "tenant =": false, "$routing_ky": false, "NOT tenant": false, "tenant: acme": false,
	} {
		text, got := query.PlainText(typed, v.Names())
		if got != want || (got && text != typed) {
			t.Errorf("%q: search %v, for %q; want %v", typed, got, text, want)
		}
	}

	for filter, want := range map[string]string{
		"not found": "search('not found')", query.Search("tenant IN (acme"): "not a valid filter",
		query.SearchSince("ORD-1", time.Now()): "search(ORD-1)",
	} {
		q, err := QueryText{Filter: filter}.Compile()
		if got := v.Hints(t.Context(), q, Outcome{}).String(); err != nil || !strings.Contains(got, want) {
			t.Errorf("%s: got %q, %v, want %q", filter, got, err, want)
		}
	}
}
