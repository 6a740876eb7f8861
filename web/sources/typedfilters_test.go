package sources

import (
	"encoding/base64"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// shop is the messages of an order queue, as one view and as the batches in which a command reads them.
type shop struct {
	view     View
	batches  []View
	messages []archive.Message
}

func newShop(t *testing.T) *shop {
	t.Helper()
	const messages, perBatch = 150, 50

	s := new(shop)
	whole := Batch{BodyLimit: 1024}
	part := &Batch{BodyLimit: 1024}
	for i := range messages {
		header, body := shopMessage(i)
		delivery := wire.Delivery{RoutingKey: []byte(nth(i, "order.created", "order.paid", "invoice.sent")), Header: header, BodySize: uint64(len(body))}
		for _, batch := range []*Batch{part, &whole} {
			m, err := batch.Put(delivery, time.Now(), body, nil)
			if err != nil {
				t.Fatal(err)
			}
			if batch == &whole {
				s.messages = append(s.messages, m)
			}
		}

		if (i+1)%perBatch == 0 {
			s.batches = append(s.batches, takeView(t, part))
			part = &Batch{BodyLimit: 1024}
		}
	}

	s.view = takeView(t, &whole)
	return s
}

func takeView(t *testing.T, batch *Batch) View {
	t.Helper()
	v, _, err := batch.Take(fieldtable.Lenient())
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func nth[T any](i int, values ...T) T { return values[i%len(values)] }

func shopMessage(i int) (header, body []byte) {
	sent := time.Date(2026, 12, 1+i%4, 15, 0, i, 0, time.UTC)
	table := encode.Table(func(e *encode.Encoder) {
		e.Str("tenant", nth(i, "acme", "initech", "umbrella"))
		e.Str("Tenant Name", nth(i, "acme", "Big Corp"))
		e.Str("id", fmt.Sprintf("ORD-%d", 1000+2*i))
		e.Str("status", nth(i, "failed", "filed", "paid", "unauthorized"))
		e.Str("region", "eu")
		e.Str("zone", nth(i, "zone-a", "zone-b"))
		e.Str("kind", nth(i, "LeaseExpired", "order_created", "PaymentDeclined"))
		e.Str("padded", nth(i, "blue ", "red"))
		e.Str("attempts", nth(i, "1", "3", "10", "7"))
		e.Int32("retries", int32(i%5))
		e.Str("urgent", nth(i, "True", "False"))
		e.Bool("gift", i%3 == 0)
		e.Int64("created", sent.UnixMilli())
		e.Timestamp("sent", sent.Unix())
		e.Timestamp("due", sent.UnixMilli())
		e.Timestamp("batch", time.Date(2026, 12, 1, i, 0, 0, 0, time.UTC).Unix())
		e.Str("amount", nth(i, "19.90", "5.00"))
		e.Str("version", nth(i, "1.1", "1.10", "2.0"))
		e.Str("api", nth(i, "1.9", "1.10", "1.2"))
		e.Str("release", nth(i, "2.9.1", "2.10.0"))
		e.Str("sdk", nth(i, "v1.9", "v1.10"))
		e.Str("weight", nth(i, "2.5", "2.25", "12.1"))
		e.Str("conversion", nth(i, "0.5", "0.25"))
		e.Str("city", nth(i, "São Paulo", "München"))
		e.Str("stage", nth(i, "prod", "test"))
		e.Str("path", "/administrator/users")
		e.Str("posted", sent.Format(time.RFC1123))
		e.Bytes("digest", []byte(nth(i, "\xde\xad\x00\x00", "\xde\xad\x00\x01")))
		e.Str("shipper", nth(i, "dhl", "ups"))
		e.Str("packed", base64.StdEncoding.EncodeToString([]byte("Error: declined at /app/zebrafish.js:41")))
		e.Array("roles", func(e *encode.Encoder) {
			for _, role := range nth(i, []string{"admin", "ops"}, []string{"ops"}, nil) {
				e.Str("", role)
			}
		})
		e.Str("eta", sent.Format(time.RFC3339))
		e.Bytes("owner", []byte(nth(i, "alice", "bob")))
		e.Str("ctx", nth(i, `{"tenant": "acme"}`, `{"tenant":"acme-eu"}`))
		e.Nested("meta", func(e *encode.Encoder) {
			e.Str("plan", nth(i, "gold", "free"))
			if i%3 == 0 {
				e.Str("coupon", "X1")
			}
		})
		e.Array("tags", func(e *encode.Encoder) {
			for _, tag := range nth(i, []string{"vip", "eu"}, []string{"eu"}, []string{"trial"}) {
				e.Str("", tag)
			}
		})
		e.Array("x-death", func(e *encode.Encoder) {
			for _, reason := range nth(i, []string{"rejected"}, []string{"expired", "rejected"}, []string{"expired"}) {
				e.Nested("", func(e *encode.Encoder) {
					e.Str("reason", reason)
					e.Str("queue", "orders")
				})
			}
		})

		if i%2 == 0 {
			e.Int32("code", nth[int32](i/2, 500, 404))
		} else {
			e.Str("code", nth(i/2, "500", "404"))
		}

		// The oldest message has values that no sample of the newest has.
		if i == 0 {
			e.Str("carrier", "Fedex")
			e.Str("channel", "partner")
			e.Str("schemaVersion", "1.9")
		} else {
			e.Str("carrier", "fedex")
			e.Str("channel", "web")
			e.Str("schemaVersion", "1.12")
		}
	})

	body = fmt.Appendf(nil, `{"state":%q,"total":%d,"note":%q,"customer":{"tier":%q},"items":[{"sku":"A"},{"sku":%q}]}`,
		nth(i, "PAID", "OPEN"), i, nth(i, "Connection timeout", "fine", "fine"), nth(i, "gold", "basic"), nth(i, "A", "B", "C"))
	return wire.AppendContentHeaderPayload(nil, uint64(len(body)), wire.Property{Name: "headers", Raw: table}), body
}

func (s *shop) selects(t *testing.T, filter string) (q Query, seqs []uint64) {
	t.Helper()
	q, err := QueryText{Filter: filter}.Compile()
	if err != nil {
		t.Fatalf("%s: %v", filter, err)
	}

	q.Limit = len(s.messages)
	q.Budget = time.Minute
	found, err := s.view.Run(t.Context(), q)
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range found.Messages {
		seqs = append(seqs, m.Seq())
	}
	return q, seqs
}

// hints returns those of each way in which evidence is collected.
func (s *shop) hints(t *testing.T, filter string) map[string]Hints {
	t.Helper()
	q, selected := s.selects(t, filter)
	matched := len(selected) > 0

	plan := NewHinter(q)
	for _, m := range s.messages {
		plan.AddMessage(m)
	}

	command := NewHinter(q)
	for _, batch := range s.batches {
		found, err := batch.Run(t.Context(), q)
		if err != nil {
			t.Fatal(err)
		}
		command.AddView(t.Context(), batch, Outcome{Matched: len(found.Messages) > 0, Decided: true})
	}

	return map[string]Hints{
		"page": s.view.Hints(t.Context(), q, Outcome{Matched: matched, Decided: true}), "plan": plan.PlanHints(matched), "command": command.Hints(),
	}
}

// surroundings are the filters in which each condition is tried.
func surroundings() []string {
	return []string{"%s", "NOT (%s)", "(%s) OR retries = 4", "retries < 4 AND NOT ((%s) AND region = eu)"}
}

// The labels of the typed filters are model-labelled.
func TestTypedMistakesGetAnOfferThatSelectsWhatWasMeant(t *testing.T) {
	testtier.Exhaustive(t)
	s := newShop(t)
	for line := range strings.Lines(strings.TrimSpace(typedMistakes)) {
		typed, meant, _ := strings.Cut(line, "=>")
		for _, around := range surroundings() {
			filter := fmt.Sprintf(around, strings.TrimSpace(typed))
			_, want := s.selects(t, fmt.Sprintf(around, strings.TrimSpace(meant)))

			for where, hints := range s.hints(t, filter) {
				i := slices.IndexFunc(hints, func(h query.Note) bool { return len(h.Readings) > 0 })
				if i < 0 {
					t.Errorf("%s, %s: got %q, want an offer", filter, where, hints)
					continue
				}
				if _, got := s.selects(t, hints[i].Readings[0]); !slices.Equal(got, want) {
					t.Errorf("%s, %s: %q selects %d messages, want the %d of%s", filter, where, hints, len(got), len(want), meant)
				}
			}
		}
	}
}

func TestTypedMistakesWithoutACorrectionGetAHint(t *testing.T) {
	s := newShop(t)
	for filter, want := range map[string]string{
		"meta != platinum":                   "holds a table",
		"$body.customer != platinum":         "holds a table",
		"retries != three":                   "only a string can equal three",
		"packed NOT CONTAINS zebrafish":      "only when it is unpacked",
		"NOT search('ORD-104*')":             "Did you mean: NOT search(",
		"length(retries) > 1":                "retries is none of them",
		"owner.id IS NULL":                   "owner is a string",
		"NOW() - created < 3600":             "created > (NOW() - 3600) * 1000",
		"created + 3600 > NOW()":             "created > (NOW() - 3600) * 1000",
		"version = 1.1":                      "Did you mean: version = '1.1'",
		"version = 1.10":                     "Did you mean: version = '1.10'",
		"version > 1.2":                      "does not order them by their numbers",
		"api > 1.10":                         "does not order them by their numbers",
		"api < '1.9'":                        "does not order them by their numbers",
		"api BETWEEN 1.9 AND 1.12":           "does not order them by their numbers",
		"schemaVersion > 1.11":               `such as "1.9"`,
		"release >= 2.10.0":                  `such as "2.9.1"`,
		"sdk > v1.10":                        `such as "v1.9"`,
		"id < ORD-999":                       "does not order them by their numbers",
		"attempts > 5x":                      "Leave out the unit",
		"sent > 20261202":                    "is not read as one",
		"eta < '2026/12/02'":                 "is not read as one",
		"eta < '2026-9-1'":                   "is not read as one",
		"posted > 2026-12-02":                "is not read as a time",
		"ctx.id != 7":                        "ctx is a string",
		"api = 1.1":                          "Did you mean: api = '1.1'",
		"meta > 3":                           "holds a table",
		"sent != yesterday":                  "is not read as one",
		"eta < yesterday":                    "is not read as one",
		"sent > '2026-12-01 15:00:00 CST'":   "is not read as one",
		"NOT retries > many OR gift":         "cannot be ordered",
		"tenant > 5 OR gift":                 "cannot be ordered",
		`"ctx".tenant IS NULL`:               "string of JSON",
		"created > NOW() - 3600 OR NOT gift": "created > (NOW() - 3600) * 1000",
	} {
		for where, hints := range s.hints(t, filter) {
			if !strings.Contains(hints.String(), want) {
				t.Errorf("%s, %s: got %q, want %q", filter, where, hints, want)
			}
		}
	}
}

func TestAnAndBesideAlternativesGetsAHintUnlessItHasParentheses(t *testing.T) {
	s := newShop(t)
	for filter, want := range map[string]string{
		"tenant = acme OR tenant = initech AND gift":                "tenant IN (acme, initech) AND gift",
		"gift AND tenant = acme OR tenant = initech":                "tenant IN (acme, initech) AND gift",
		"tenant = acme OR (tenant = initech AND gift)":              "",
		"tenant = acme AND gift OR tenant = initech AND code = 500": "",
		"retries > 3 OR retries > 1 AND gift":                       "",
		"ctx.id != 7":                                               "",
	} {
		for where, hints := range s.hints(t, filter) {
			if _, got, _ := strings.Cut(hints.String(), "Did you mean: "); got != want {
				t.Errorf("%s, %s: got %q, want the offer %q", filter, where, hints, want)
			}
		}
	}
}

func TestRightFiltersGetNoHint(t *testing.T) {
	absentPath := regexp.MustCompile(`message has (x-death\[5]\.reason|"meta"\.discount|\$body\.refund)\.$`)
	s := newShop(t)
	for line := range strings.Lines(strings.TrimSpace(rightFilters)) {
		for _, around := range surroundings() {
			filter := fmt.Sprintf(around, strings.TrimSpace(line))
			_, selected := s.selects(t, filter)

			for where, hints := range s.hints(t, filter) {
				listsValues := len(selected) == 0 && len(hints) == 1 && strings.HasPrefix(hints[0].Text, "Values of")
				namesAbsentPath := (len(selected) == 0 || where == "plan") && len(hints) == 1 && absentPath.MatchString(hints.String())
				if len(hints) > 0 && !listsValues && !namesAbsentPath {
					t.Errorf("%s, %s: got %q, want no hint", filter, where, hints)
				}
			}
		}
	}
}

func TestAValueOutsideTheTimeRangeOrTheSampleGetsNoHint(t *testing.T) {
	batch := Batch{}
	start := time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC)
	for i := range sampledBesideRows + 1 {
		table := encode.Table(func(e *encode.Encoder) { e.Str("status", nth(min(i, 1), "filed", "failed")) })
		header := wire.AppendContentHeaderPayload(nil, 0, wire.Property{Name: "headers", Raw: table})
		if _, err := batch.Put(wire.Delivery{Header: header}, start.Add(time.Duration(i)*time.Second), nil, nil); err != nil {
			t.Fatal(err)
		}
	}
	v := takeView(t, &batch)

	for filter, want := range map[string]int{"status != filed": 0, "status != faild": 1} {
		q, err := QueryText{Filter: filter, From: start.Add(time.Minute)}.Compile()
		if got := v.Hints(t.Context(), q, Outcome{Matched: true}); err != nil || len(got) != want {
			t.Errorf("%s: got %q, %v, want %d hints", filter, got, err, want)
		}
	}
}

func TestAnEmptyQueueGetsNoHint(t *testing.T) {
	q, err := QueryText{Filter: "priority != 5"}.Compile()
	if got := NewHinter(q).PlanHints(false); err != nil || len(got) > 0 {
		t.Errorf("got %q, %v, want no hint", got, err)
	}
}

const typedMistakes = `
retries = 1 OR search(2)                         => retries IN (1, 2)
retries IN (0, 1) OR search(2) OR search(77)     => retries < 3
gift AND retries = 1 OR search(2)                => gift AND retries IN (1, 2)
retries = 1 OR search(2) AND gift                => gift AND retries IN (1, 2)
retries != 1 AND search(2)                       => retries NOT IN (1, 2)
$body.total = 7 OR search(8)                     => $body.total IN (7, 8)
tenant = acme OR search(initech)                 => tenant != umbrella
length($body.total) = 2                          => $body.total BETWEEN 10 AND 99
length($body.total) != 2                         => $body.total NOT BETWEEN 10 AND 99
length($body.total) > 2                          => $body.total > 99
length($body.total) < 2                          => $body.total < 10
length(code) >= 3                                => EXISTS(code)
NOT tenant = acme OR NOT tenant = initech        => tenant = umbrella
NOT tenant = acme OR tenant = initech            => tenant = umbrella
tenant = acme AND tenant = initech               => tenant != umbrella
tenant NOT LIKE 'ac%' OR tenant NOT LIKE 'in%'   => tenant = umbrella
$body.total > 10 OR $body.total < 20             => $body.total BETWEEN 11 AND 19
meta.plan = gold AND meta.coupon = X1            => "meta".plan = gold AND "meta".coupon = X1
retries NOT BETWEEN 3 AND 1           => retries IN (0, 4)
tenant NOT LIKE '^ac'                 => tenant != acme
tenant NOT LIKE 'acme|initech'        => tenant = umbrella
tenant NOT CONTAINS 'acm|init'        => tenant = umbrella
tenant NOT MATCHES '/ACM/i'           => tenant != acme
tags NOT LIKE '^v'                    => tags != vip
city != 'Sao Paulo'                   => city = München
city != Muenchen                      => city != München
stage != production                   => stage = test
sdk != 1.9                            => sdk = v1.10
digest != DEAD0001                    => digest = dead0000
meta NOT CONTAINS 'plan=gold'         => "meta".plan = free
status != $body.state                 => status IS NOT NULL
batch != 2026-12-01                   => batch >= 2026-12-02
shipper != dlh                        => shipper = ups
roles[*] != admin                     => roles != admin
tenant != Acme                        => tenant != acme
tenant = ACME                         => tenant = acme
tenant != 'acme '                     => tenant != acme
tenant != acem                        => tenant != acme
tenant != umbrela                     => tenant != umbrella
tenant NOT IN (initech, Acme)         => tenant = umbrella
tenant NOT IN (Initech, Acme)         => tenant = umbrella
tenant IN (initech, Acme, globex)     => tenant != umbrella
tenant != Acme AND status != Paid     => tenant != acme AND status != paid
tenant NOT LIKE 'Ac%'                 => tenant != acme
tenant NOT LIKE 'ac*'                 => tenant != acme
tenant NOT LIKE 'AC*'                 => tenant != acme
tenant NOT LIKE 'ACME'                => tenant != acme
tenant != 'ac%'                       => tenant != acme
tenant != 'ac.*'                      => tenant != acme
tenant != 'acm?'                      => tenant != acme
tenant NOT CONTAINS Acme              => tenant != acme
tenant NOT CONTAINS umbrela           => tenant != umbrella
tenant NOT MATCHES '^Acme'            => tenant != acme
tenant != acme OR tenant != initech   => tenant = umbrella
tenant != 'acme, initech'             => tenant = umbrella
x-death.0.reason != rejected          => x-death[0].reason = expired
sent NOT CONTAINS 2026-12-01          => sent >= 2026-12-02
sent NOT LIKE '2026-12-01%'           => sent >= 2026-12-02
urgent != 1                           => urgent = False
tenant != umb                         => tenant != umbrella
x-death[0].reason != reject           => x-death[0].reason = expired
tags != '[vip]'                       => tags != vip
meta NOT CONTAINS 'plan: gold'        => "meta".plan = free
tenant = acme OR initech              => tenant != umbrella
tenant != acme AND initech            => tenant = umbrella
$body != timeout                      => $body.note = fine
$body NOT LIKE 'timeout'              => $body.note = fine
$body NOT CONTAINS '"note": "fine"'   => $body.note != fine
created >= 1796083200                 => sent >= 2026-12-01
id != ord-1042                        => id != ORD-1042
id != ORD1042                         => id != ORD-1042
id != 1042                            => id != ORD-1042
id != 'ORD-104*'                      => id NOT LIKE 'ORD-104%'
padded != blue                        => padded = red
kind != Expired                       => kind != LeaseExpired
kind != order-created                 => kind != order_created
kind != OrderCreated                  => kind != order_created
kind NOT LIKE 'Declined%'             => kind != PaymentDeclined
channel != Partner                    => channel = web
channel != partnr                     => channel = web
owner != Alice                        => owner = bob
$routing_key != order.#               => $routing_key = invoice.sent
$routing_key != 'order.*'             => $routing_key = invoice.sent
$routing_key != order.craeted         => $routing_key != order.created
tags != VIP                           => tags != vip
tags NOT CONTAINS VIP                 => tags != vip
tags[*] != vip                        => tags != vip
tags[*] != VIP                        => tags != vip
tags[*] NOT IN (vip, trial)           => tags NOT IN (vip, trial)
tags[*] NOT LIKE 'v%'                 => tags != vip
x-death[*].reason != rejected         => NOT x-death[*].reason = rejected
x-death.reason != rejected            => NOT x-death[*].reason = rejected
x-death.reason NOT IN (rejected)      => NOT x-death[*].reason = rejected
x-death.reason = rejected             => x-death[*].reason = rejected
"x-death".reason != rejected          => NOT x-death[*].reason = rejected
x-death != rejected                   => NOT x-death[*].reason = rejected
x-death[0] != rejected                => x-death[0].reason = expired
x-death[0].reason != Rejected         => x-death[0].reason = expired
x-death[0].Reason != rejected         => x-death[0].reason = expired
x-death[1].raeson IS NULL             => x-death[1].reason IS NULL
x-death NOT CONTAINS Expired          => NOT x-death[*].reason = expired
plan = gold                           => "meta".plan = gold
Plan != gold                          => "meta".plan = free
coupon IS NULL                        => "meta".coupon IS NULL
EXISTS(coupon)                        => "meta".coupon IS NOT NULL
plan = gold AND reason = expired      => "meta".plan = gold AND x-death[*].reason = expired
reason != rejected                    => NOT x-death[*].reason = rejected
meta != gold                          => "meta".plan = free
meta.plan != gold                     => "meta".plan = free
"meta".cupon IS NULL                  => "meta".coupon IS NULL
meta NOT CONTAINS coupon              => "meta".coupon IS NULL
"ctx".tenant = acme                   => ctx NOT CONTAINS acme-eu
"ctx".tenant != acme                  => ctx CONTAINS acme-eu
tenat IS NULL                         => tenant IS NULL
Tenant != acme                        => tenant != acme
NOT routing_key                       => NOT $routing_key
state != PAID                         => $body.state = OPEN
sku != B                              => NOT $body.items[*].sku = B
'Tenant Name' != 'acme'               => "Tenant Name" != acme
'Tenant Name' != acme                 => "Tenant Name" != acme
'tenant' NOT LIKE 'a%'                => tenant != acme
'tenant' IS NOT NULL                  => tenant IS NOT NULL
attempts < '5'                        => attempts < 5
attempts BETWEEN '1' AND '5'          => attempts < 5
retries != '3'                        => retries != 3
retries != '9'                        => retries != 9
retries > '2'                         => retries > 2
retries NOT IN ('1', '2')             => retries NOT IN (1, 2)
retries NOT LIKE '3%'                 => retries != 3
code != '500'                         => code != 500
urgent != true                        => urgent = False
urgent = false                        => urgent = False
urgent                                => urgent = True
gift != 'true'                        => NOT gift
gift != 1                             => NOT gift
gift != yes                           => NOT gift
created >= 2026-12-02                 => sent >= 2026-12-02
created < 1796169600                  => sent < 2026-12-02
sent < 1796169600000                  => sent < 2026-12-02
eta < 1796169600                      => sent < 2026-12-02
sent <= 2026-12-02                    => sent < 2026-12-03
due <= 2026-12-02                     => sent < 2026-12-03
sent BETWEEN 2026-12-02 AND 2026-12-03 => sent > 2026-12-02 AND sent < 2026-12-04
sent BETWEEN 2026-12-02 AND 2026-12-02 => sent > 2026-12-02 AND sent < 2026-12-03
sent NOT BETWEEN 2026-12-02 AND 2026-12-03 => sent < 2026-12-02 OR sent > 2026-12-04
instant(eta) <= 2026-12-02            => sent < 2026-12-03
'2026-12-02' >= sent                  => sent < 2026-12-03
sent != 2026-12-01                    => sent >= 2026-12-02
eta != 2026-12-01                     => sent >= 2026-12-02
$body.state != paid                   => $body.state = OPEN
$body.State != PAID                   => $body.state = OPEN
$body.staet IS NULL                   => $body.state IS NULL
$body.tier != gold                    => $body.customer.tier = basic
$body.customer != gold                => $body.customer.tier = basic
$body.items != B                      => NOT $body.items[*].sku = B
$body.items.sku != B                  => NOT $body.items[*].sku = B
$body.items[*].sku != B               => NOT $body.items[*].sku = B
$body.total != '7'                    => $body.total != 7
$body.note NOT CONTAINS Timeout       => $body.note = fine
$body NOT CONTAINS Timeout            => $body.note = fine
`

const rightFilters = `
weight > 2.3
amount > 19.5
conversion > 0.3
version > 1.0
release < 3.0.0
id > ORD-1100
eta >= '2026-12'
sent > 0
path NOT MATCHES '/admin/'
tenant NOT CONTAINS '|'
tags = vip AND tags = eu
tenant LIKE 'a%' AND tenant LIKE '%e'
$body.total < 10 OR $body.total > 20
amount = 19.9
amount = 5
shipper != dpd
due > NOW() - 604800
NOW() - due < 604800
due / 1000 > NOW() - 604800
NOT search('no such text*')
tenant = acme
tenant != acme
tenant != globex
tenant NOT IN (acme, globex)
tenant IN (acme, Acme)
tenant NOT LIKE 'glob%'
tenant NOT CONTAINS corp
tenant MATCHES '^a'
tenant > b
tenant IS NULL
"Tenant Name" != 'acme'
status = failed
status != filed
status != authorized
status NOT IN (failed, refunded)
id != ORD-1043
id != ORD-104
id = ORD-1000
id NOT IN (ORD-1002, ORD-1003, ORD-1005)
region IN (eu, us)
region != us
zone != zone-c
kind != order_updated
carrier != Fedex
carrier = Fedex
channel != partner
owner != alice
owner != carol
$routing_key != order.updated
$routing_key LIKE 'order.%'
code = 500
code != 500
code > 450
code != 503
code = '500' AND type(code) = string
attempts < 5
attempts = '3'
attempts != 4
retries != 9
retries BETWEEN 1 AND 3
retries != "3"
retries + 1 > 3
gift
gift = true
gift != false
urgent = True
sent >= 2026-12-02
sent > 1796169600
sent = '2026-12-01 15:00:00 UTC'
sent <= 2026-12-09
sent <= '2026-12-02 00:00'
sent BETWEEN 2026-12-02 AND 2026-12-05
length(roles) = 0
length($body.note) = 4
length($body.items) = 2
length(code) = 3 AND type(code) = string
tenant = acme OR search(ORD-1002)
retries = 1 AND search(2)
retries > 3 OR search(1002)
roles = []
sent > NOW() - 3600
created > 1796169600000
created > UTC() - 3600000
eta >= 2026-12-02
instant(eta) >= 2026-12-02
$received > 2020-01-01
$size > 10
tags = vip
tags != vip
tags != gold
tags[*] = vip
tags CONTAINS vip
x-death
x-death CONTAINS expired
x-death NOT CONTAINS maxlen
x-death[0].reason != maxlen
x-death[5].reason IS NULL
x-death[*].queue != orders
"meta".coupon IS NULL
"meta".discount IS NULL
$body.state != PAID
$body.state != VOID
$body.refund IS NULL
$body.items[*].sku = B
$body.total > 100
$body NOT CONTAINS refused
$body CONTAINS timeout
`
