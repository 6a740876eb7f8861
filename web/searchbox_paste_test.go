package web

import (
	"encoding/binary"
	"encoding/json"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// richAndPlain are a message with a row of each kind, sent at noon, and one that shares no value with it.
func richAndPlain() []message {
	headers := encode.Table(func(e *encode.Encoder) {
		e.Str("tenant name", "acme corp")
		e.Str("__TypeId__", `App\Jobs\Send`)
		e.Str("link", "https://shop.example/?a=1 and b")
		e.Str("empty", "")
		e.Str("control", "a\x04b")
		e.Str("lines", "first line\nsecond line")
		e.Array("tags", func(e *encode.Encoder) { e.Str("", "vip") })
		e.Str("day", "2026-03-01")
		e.Str("long", strings.Repeat("declined ", 60))
		e.Int32("x-retry-count", -3)
		e.Bool("retry", true)
		e.Void("eta")
		e.Bytes("hash", []byte{0xff, 0, 0x12})
		e.Timestamp("at", noon.Unix())
		e.Nested("stamps", func(e *encode.Encoder) { e.Int32("group", 7) })
		e.Str("x-first-death-reason", "rejected")
		e.Str("x-first-death-queue", "orders")
	})
	const noonInSeconds = 1772366400
	props := []wire.Property{
		{Name: "correlation_id", Raw: []byte("c-42")},
		{Name: "delivery_mode", Raw: []byte{2}},
		{Name: "timestamp", Raw: binary.BigEndian.AppendUint64(nil, noonInSeconds)},
	}

	return []message{
		{exchange: "shop", key: "order.paid", consumer: "worker", headers: headers, props: props},
		{key: "other", headers: table("tenant name", "globex")},
	}
}

const noOffer = "no offer"

func (f *fixture) offeredRows(page *response) string {
	f.t.Helper()
	if found := f.offered(page); found != nil {
		return sortedRows(found)
	}
	return noOffer
}

func TestTheSearchBox_KnowsThePagesLabels(t *testing.T) {
	f := fixtureWith(t, richAndPlain())
	for typed, want := range map[string]string{
		"routing key = order.paid":                   "1",
		"routing key = x":                            "",
		"Routing key != order.paid":                  "2",
		"Routing key: other":                         "2",
		"routing key IN (other, order.paid)":         "1 2",
		"retry = true AND routing key LIKE 'order%'": "1",
		"NOT (routing key = other)":                  "1",
		"Exchange = shop AND correlation id = c-42":  "1",
		"failure reason = rejected":                  "1",
		"Reason = rejected":                          "1",
		"origin queue = orders":                      "1",
		"Origin = orders":                            "1",
		"Delivery tag > 1":                           "2",
		"Consumer = worker":                          "1",
		"tenant name = acme corp":                    "1",
		"Sent 2026-03-01 17:30:00 UTC+05:30":         "1",
		"Read >= 2026-03-01 17:30:01 UTC+05:30":      "2",
		"$routing_key = other":                       noOffer,
		"read the manual":                            noOffer,
	} {
		page, _ := f.submit(f.get("/?view=list"), typed)
		if got := f.offeredRows(page); got != want {
			t.Errorf("%s: the offer has the rows %q, want %q", typed, got, want)
		}
	}
}

func TestTheSearchBox_CompletesAPartOfAName(t *testing.T) {
	f := fixtureWith(t, richAndPlain())
	for typed, want := range map[string]string{
		"RETRY":           "retry, x-retry-count",
		"typeid":          "__TypeId__",
		"correl":          "$correlation_id",
		"$reason":         "$failure.reason",
		"a OR origin q":   "a OR $failure.queue",
		`"name`:           `"tenant name"`,
		"retry IS correl": "",
	} {
		var answer struct {
			Start int
			Items []struct{ Insert string }
		}
		if err := json.Unmarshal(f.get("/api/complete?contains=1&q="+url.QueryEscape(typed)).body, &answer); err != nil {
			t.Fatal(err)
		}

		var got []string
		for _, item := range answer.Items {
			got = append(got, typed[:answer.Start]+item.Insert)
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%s: got %q, want %s", typed, got, want)
		}
	}

	f.get("/api/complete?q=correl").wantText(`"items":[]`)
}

func TestTheSearchBox_OffersATimeInThePagesZone(t *testing.T) {
	f := fixtureWith(t, richAndPlain())
	for _, tt := range []struct{ typed, rows, offered string }{
		{"$sent = 2026-03-01 17:30:00", "", "1"},
		{"at IN ('2026-03-01T17:30')", "", "1"},
		{"NOT instant(at) BETWEEN 2026-03-01 17:00 AND 2026-03-01 18:00", "1", ""},
		{"$received < 2026-03-01 17:30:01", "1 2", "1"},
		{"'2026-03-01 17:30:01' > $received", "1 2", "1"},
		{"$received > 2026-03-01", "1 2", "1 2"},
		{"2026-03-01 17:30:00", "", "1"},
		{"2026-03-01 17:30:00 UTC+05:30", "1", noOffer},
		{"2026-03-01 17:30:01 UTC+05:30", "", "2"},
		{"at = 2026-03-01 17:30:00 +05:30", "1", noOffer},
		{"at = 2026-03-01T13:00:00 CET", "1", noOffer},
		{"at = " + noon.Format(time.RFC3339), "1", noOffer},
		{"at BETWEEN 2026-03-01 04:00 UTC-08 AND 2026-03-01 05:00 UTC-08", "1", noOffer},
		{"day = 2026-03-01", "1", noOffer},
	} {
		page, _ := f.submit(f.get("/?time=received&tz=Asia/Kolkata"), tt.typed)
		if rows, offered := sortedRows(page), f.offeredRows(page); rows != tt.rows || offered != tt.offered {
			t.Errorf("%s: got the rows %q and the offer %q, want %q and %q", tt.typed, rows, offered, tt.rows, tt.offered)
		}
	}
}

func TestTheTimeColumnNamesTheOffsetsOfItsRows(t *testing.T) {
	f := fixtureWith(t, richAndPlain())
	f.add(message{props: []wire.Property{{Name: "timestamp", Raw: binary.BigEndian.AppendUint64(nil, 1782907200)}}}) // in July

	f.get("/?time=sent&tz=America/Los_Angeles").wantText(">UTC-07/-08<")
	f.get("/?time=sent&tz=America/Los_Angeles&from=2026-06-01").wantText(">UTC-07<")
}
