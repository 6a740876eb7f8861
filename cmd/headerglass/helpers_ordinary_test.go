package main

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/capture"
)

// ordinaryQueue is made-up data in the shape of a framework. Unlike the demo, it has hundreds of values, long ones and nested ones.
type ordinaryQueue struct {
	name     string
	messages int
	next     func(*ordinaryData, int) ordinaryMessage
}

func ordinaryOrders() ordinaryQueue { return ordinaryQueue{"orders", 3000, (*ordinaryData).order} }

func ordinaryDeadLetters() ordinaryQueue {
	return ordinaryQueue{"billing.dlq", 240, (*ordinaryData).springFailure}
}

func ordinaryTasks() ordinaryQueue { return ordinaryQueue{"celery", 150, (*ordinaryData).celeryTask} }

func ordinaryFaults() ordinaryQueue {
	return ordinaryQueue{"submit-order_error", 80, (*ordinaryData).massTransitFault}
}

func ordinaryContacts() ordinaryQueue { return ordinaryQueue{"crm", 400, (*ordinaryData).contactEvent} }

// ordinarySpan is the time over which the messages of a queue arrive.
const ordinarySpan = 40 * time.Minute

// ordinaryStart is shortly before a midnight, so that a queue spans two days.
func ordinaryStart() time.Time { return time.Date(2026, 1, 4, 23, 40, 0, 0, time.UTC) }

// serve replays the queue until the test ends, and returns the URL of the site. Leave its page before that.
func (q ordinaryQueue) serve(t *testing.T, seed uint64, flags ...string) (site string) {
	t.Helper()

	file := filepath.Join(t.TempDir(), q.name+".pcapng")
	noError(t, os.WriteFile(file, q.capture(t, seed), 0o600))

	site, end := startPicking(t, append([]string{"replay", file}, flags...)...)
	t.Cleanup(end)
	(&replaying{site: site}).awaitReplayed(t)
	return site
}

func (q ordinaryQueue) capture(t *testing.T, seed uint64) []byte {
	t.Helper()

	data := newOrdinaryData(seed)
	stored := archive.New(archive.Config{})
	for i := range q.messages {
		data.now = ordinaryStart().Add(ordinarySpan * time.Duration(i) / time.Duration(q.messages))
		q.next(data, i).store(stored.Writer(), data.now)
	}

	var file bytes.Buffer
	w, err := capture.NewWriter(&file, "")
	noError(t, err)
	for m := range stored.Snapshot().Forward(0) {
		noError(t, w.Write(m))
	}
	noError(t, w.Close())
	return file.Bytes()
}

type ordinaryMessage struct {
	exchange, key, body string
	headers, properties map[string]any
}

func (m ordinaryMessage) contentHeader() []byte {
	headers := wire.Property{Name: "headers", Raw: encode.Table(func(e *encode.Encoder) { encodeFields(e, m.headers) })}
	return wire.AppendContentHeaderPayload(nil, uint64(len(m.body)), append(encode.Properties(m.properties), headers)...)
}

func (m ordinaryMessage) store(w *archive.Writer, at time.Time) {
	header, size := m.contentHeader(), uint64(len(m.body))
	w.Begin(&wire.Delivery{Method: wire.Deliver, Exchange: []byte(m.exchange), RoutingKey: []byte(m.key), Header: header, BodySize: size}, at)
	w.Body([]byte(m.body))
	w.Commit()
}

func encodeFields(e *encode.Encoder, fields map[string]any) {
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		encodeField(e, name, fields[name])
	}
}

func encodeField(e *encode.Encoder, name string, value any) {
	switch value := value.(type) {
	case string:
		e.Str(name, value)
	case bool:
		e.Bool(name, value)
	case int:
		e.Int32(name, int32(value)) // #nosec G115 -- small numbers
	case int64:
		e.Int64(name, value)
	case float64:
		e.Float64(name, value)
	case time.Time:
		e.Timestamp(name, value.Unix())
	case map[string]any:
		e.Nested(name, func(e *encode.Encoder) { encodeFields(e, value) })
	case []any:
		e.Array(name, func(e *encode.Encoder) {
			for _, element := range value {
				encodeField(e, "", element)
			}
		})
	default:
		e.Void(name)
	}
}

// ordinaryData draws the values of messages.
type ordinaryData struct {
	random *rand.Rand
	now    time.Time
	// tenants has each of 300 names the more often, the earlier it was drawn.
	tenants []string
}

func newOrdinaryData(seed uint64) *ordinaryData {
	d := &ordinaryData{random: rand.New(rand.NewPCG(seed, 0))} // #nosec G404 -- test data

	var names []string
	for _, company := range strings.Fields("acme globex initech umbrella hooli stark wayne wonka tyrell cyberdyne") {
		for n := range 30 {
			names = append(names, fmt.Sprintf("%s-%s-%d", company, []string{"eu", "us", "ap"}[n%3], 10+n/3))
		}
	}

	for place, i := range d.random.Perm(len(names)) {
		d.tenants = append(d.tenants, slices.Repeat(names[i:i+1], 1+600/(place+3))...)
	}
	return d
}

// oneOf draws one of some words. A word that is repeated is more frequent.
func (d *ordinaryData) oneOf(words string) string { return pickOne(d.random, strings.Fields(words)) }

func (d *ordinaryData) hex(digits int) string {
	return fmt.Sprintf("%016x%016x", d.random.Uint64(), d.random.Uint64())[:digits]
}

func (d *ordinaryData) uuid() string {
	return d.hex(8) + "-" + d.hex(4) + "-4" + d.hex(3) + "-a" + d.hex(3) + "-" + d.hex(12)
}

func (d *ordinaryData) traceparent() string { return "00-" + d.hex(32) + "-" + d.hex(16) + "-01" }

func (d *ordinaryData) order(i int) ordinaryMessage {
	event := d.oneOf(strings.Repeat("Placed ", 10) + strings.Repeat("Paid ", 8) + strings.Repeat("Shipped ", 6) + "Cancelled Cancelled Refunded")
	app := d.oneOf(strings.Repeat("checkout checkout billing ", 6) + "legacy_import")
	number := fmt.Sprint("ORD-", 48000+i/3)

	retries := 0
	if d.random.IntN(5) < 2 {
		retries = 1 + d.random.IntN(1+d.random.IntN(12))
	}

	allTags := []any{"vip", "gift", "b2b", "promo", "fragile"}
	var tags []any
	for _, n := range d.random.Perm(len(allTags))[:d.random.IntN(4)] {
		tags = append(tags, allTags[n])
	}

	headers := map[string]any{
		"__TypeId__":     "com.example.shop.orders.events.Order" + event,
		"traceparent":    d.traceparent(),
		"order-id":       number,
		"app-version":    d.oneOf("2.3.9 2.3.9 2.3.9 2.3.9 2.4.0 2.4.0 2.10.1"),
		"region":         d.oneOf("eu-west-1 us-east-1 ap-south-1"),
		"tenant":         pickOne(d.random, d.tenants),
		"x-retry-count":  retries,
		"x-published-ms": d.now.UnixMilli(),
		"amount":         float64(d.random.IntN(40_000)) / 100,
		"tags":           tags,
		"context": map[string]any{
			"channel": d.oneOf("web ios android"),
			"user":    map[string]any{"id": 1 + d.random.IntN(900), "locale": d.oneOf("de-DE en-US")},
		},
	}
	if app == "legacy_import" {
		headers["x-retry-count"] = fmt.Sprint(retries)
		delete(headers, "tenant")
	}

	return ordinaryMessage{
		exchange: "shop", key: "order." + strings.ToLower(event), headers: headers,
		body:       fmt.Sprintf(`{"orderId": %q, "items": [{"sku": "A-%d", "qty": %d}]}`, number, 100+d.random.IntN(900), 1+d.random.IntN(4)),
		properties: map[string]any{"content_type": "application/json", "message_id": d.uuid(), "app_id": app},
	}
}

func (d *ordinaryData) springFailure(i int) ordinaryMessage {
	exception := pickOne(d.random, []string{
		"java.net.SocketTimeoutException: Read timed out",
		`java.lang.NullPointerException: Cannot invoke "String.length()" because "vatId" is null`,
		`java.lang.NullPointerException: Cannot invoke "String.length()" because "postcode" is null`,
		"java.sql.SQLException: could not execute statement; SQL [n/a]; constraint [uk_invoice_order]; duplicate key value violates unique constraint",
	})
	_, text, _ := strings.Cut(exception, ": ")

	var stack strings.Builder
	stack.WriteString(exception + "\n")
	for n := range 25 {
		fmt.Fprintf(&stack, "\tat com.example.billing.Invoices.step%d(Invoices.java:%d)\n", n, len(text)+n)
	}

	m := d.order(i)
	death := func(queue, reason string, ago time.Duration) map[string]any {
		return map[string]any{
			"queue": queue, "reason": reason, "count": 1 + d.random.Int64N(3), "time": d.now.Add(-ago),
			"exchange": m.exchange, "routing-keys": []any{m.key},
		}
	}
	deaths := []any{death(d.oneOf("billing billing invoices"), "rejected", 0)}
	if d.random.IntN(2) == 0 {
		deaths = append(deaths, death("billing.retry", "expired", time.Minute))
	}

	m.headers["x-death"] = deaths
	m.headers["x-exception-message"] = text
	m.headers["x-exception-stacktrace"] = stack.String()
	m.headers["x-original-exchange"] = m.exchange
	m.headers["x-original-routingKey"] = m.key
	return m
}

// contactEvent has no header and no property: everything is in its body.
func (d *ordinaryData) contactEvent(i int) ordinaryMessage {
	pattern := d.oneOf("contact.created contact.updated contact.merged deal.won")
	data := fmt.Sprintf(`"contactId":%d,"tenant":%q,"source":%q,"fields":{"city":%q}`,
		4000+i, pickOne(d.random, d.tenants), d.oneOf("api web import"), d.oneOf("Oslo Lyon Köln"))
	if pattern == "deal.won" {
		data += fmt.Sprintf(`,"lines":[{"sku":"A-%d","cents":%d}]`, d.random.IntN(9), d.random.IntN(90000))
	}
	return ordinaryMessage{key: "crm", body: fmt.Sprintf(`{"pattern":%q,"data":{%s}}`, pattern, data)}
}

func (d *ordinaryData) celeryTask(int) ordinaryMessage {
	id := d.uuid()
	argument := 1 + d.random.IntN(999)

	return ordinaryMessage{
		key:  "celery",
		body: fmt.Sprintf(`[[%d, "de"], {}, {"callbacks": null, "errbacks": null, "chain": null, "chord": null}]`, argument),
		headers: map[string]any{
			"lang": "py", "task": "shop.tasks." + d.oneOf("send_email resize_image reports.build_monthly_report"),
			"id": id, "root_id": id, "parent_id": nil, "shadow": nil, "eta": nil, "expires": nil,
			"retries": max(d.random.IntN(5)-2, 0), "timelimit": []any{nil, nil},
			"argsrepr": fmt.Sprintf("(%d, 'de')", argument), "kwargsrepr": "{}",
			"origin": "gen17@web-" + d.oneOf("a b c"), "ignore_result": false, "stamps": map[string]any{},
		},
		properties: map[string]any{"content_type": "application/json", "correlation_id": id, "reply_to": d.uuid()},
	}
}

func (d *ordinaryData) massTransitFault(i int) ordinaryMessage {
	const envelope = "{\n  \"messageId\": %q,\n  \"messageType\": [\n    \"urn:message:Shop.Contracts:SubmitOrder\"\n  ],\n" +
		"  \"message\": {\n    \"orderNumber\": \"ORD-%d\"\n  }\n}"

	exception := pickOne(d.random, []string{
		"System.TimeoutException: The operation has timed out.", "System.InvalidOperationException: Sequence contains no elements",
	})
	kind, text, _ := strings.Cut(exception, ": ")
	id := d.uuid()

	return ordinaryMessage{
		exchange: "submit-order_error",
		body:     fmt.Sprintf(envelope, id, i),
		headers: map[string]any{
			"MT-Activity-Id":         d.traceparent(),
			"MT-Reason":              "fault",
			"MT-Host-MachineName":    "submit-order-worker-7d9f8c6b5-" + d.oneOf("abcde xyzzy"),
			"MT-Fault-ExceptionType": kind,
			"MT-Fault-Message":       text,
			"MT-Fault-RetryCount":    3 + 2*d.random.IntN(2),
			"MT-Fault-MessageType":   "Shop.Contracts.SubmitOrder",
			"MT-Fault-ConsumerType":  "Shop.Consumers.SubmitOrderConsumer",
			"MT-Fault-Timestamp":     d.now.Format("2006-01-02T15:04:05.0000000Z"),
			"MT-Fault-StackTrace":    "at Shop.SubmitOrderConsumer.Consume(ConsumeContext`1 context) in /src/Consumer.cs:line 42",
		},
		properties: map[string]any{"content_type": "application/vnd.masstransit+json", "message_id": id},
	}
}
