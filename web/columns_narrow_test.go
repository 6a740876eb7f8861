package web

import (
	"crypto/sha256"
	"encoding/base32"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"net/http"
	"strings"
	"testing"
)

// withoutTimes lists by a clock that the test's messages lack, so that only columns can tell the rows apart.
const withoutTimes = "/?time=sent"

// narrowColumnsOf names the columns that the narrowest list keeps.
func narrowColumnsOf(page *response) string {
	var paths []string
	for n := range page.want(http.StatusOK).html().Descendants() {
		class, _ := attr(n, "class")
		if path, ok := attr(n, "data-column"); ok && !strings.Contains(class, " r") {
			paths = append(paths, path)
		}
	}
	return strings.Join(paths, " ")
}

func wantNarrowColumns(t *testing.T, path, want string, next func(i int) message) {
	t.Helper()

	f := newFixture(t)
	for i := range 40 {
		f.add(next(i))
	}
	if got := narrowColumnsOf(f.get(path)); got != want {
		t.Errorf("%s keeps the columns %q, want %q", path, got, want)
	}
}

// opaqueIDs returns the i-th id of each kind.
func opaqueIDs(i int) map[string]string {
	sum := sha256.Sum256(fmt.Append(nil, i))
	uuid := fmt.Sprintf("%x-%x-%x-%x-%x", sum[:4], sum[4:6], sum[6:8], sum[8:10], sum[10:16])
	return map[string]string{
		"UUID":             uuid,
		"sequential UUID":  generatedID(i),
		"URN":              "urn:uuid:" + uuid,
		"ULID":             "01JGZ3K8QW" + base32.HexEncoding.EncodeToString(sum[:10]),
		"prefixed":         "evt_" + base32.HexEncoding.EncodeToString(sum[:15]),
		"SHA-256":          fmt.Sprintf("sha256:%x", sum),
		"CRC":              fmt.Sprintf("%08x", sum[:4]),
		"base64":           base64.StdEncoding.EncodeToString(sum[:16]),
		"traceparent":      fmt.Sprintf("00-%x-%x-01", sum[:16], sum[16:24]),
		"decimal trace id": fmt.Sprint(binary.BigEndian.Uint64(sum[:])),
	}
}

func orderEvent(i int) string { return nth(i, "placed", "paid", "shipped") }

func TestNarrowListTellsOrdinaryRowsApart(t *testing.T) {
	for _, format := range []string{"%d", "ORD-%d", "DE12%04d", "anna%d@example.com"} {
		wantNarrowColumns(t, withoutTimes, "event order-number", func(i int) message {
			return message{headers: table("event", orderEvent(i), "tenant", nth(i, "acme", "globex"), "zone", nth(i/2, "eu", "us"),
				"order-number", fmt.Sprintf(format, i))}
		})
	}
	wantNarrowColumns(t, withoutTimes, "__TypeId__ $body", springMessage)
	wantNarrowColumns(t, "/?cols=X-Request-ID,tenant", "X-Request-ID tenant", springMessage)

	// Nothing else could have the second place.
	wantNarrowColumns(t, withoutTimes, "event id", func(i int) message {
		return message{headers: table("event", orderEvent(i), "id", generatedID(i))}
	})
	wantNarrowColumns(t, withoutTimes, "event $checksum", func(i int) message {
		return message{headers: table("event", orderEvent(i)), body: fmt.Append([]byte{0}, i)}
	})
}

func TestNarrowListKeepsAHeaderThatOneMessageLacks(t *testing.T) {
	f := fixtureWith(t, []message{{}})
	for i := range 12 {
		headers := table("event", orderEvent(i), "tenant", nth(i, "acme", "globex"), "zone", nth(i/2, "eu", "us"), "order", fmt.Sprint(i))
		f.add(message{headers: headers, body: fmt.Appendf(nil, `{"amountInCents":%d}`, i)})
	}
	if got, want := narrowColumnsOf(f.get(withoutTimes)), "event order"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestNarrowListPrefersReadableFieldsToIDs(t *testing.T) {
	order := func(i int) string { return fmt.Sprintf("ORD-2026-%04d", i/4) }

	for kind := range opaqueIDs(0) {
		id := func(i int) string { return opaqueIDs(i)[kind] }
		t.Run(kind, func(t *testing.T) {
			wantNarrowColumns(t, withoutTimes, "event order", func(i int) message {
				return message{headers: table("event", orderEvent(i), "id", id(i), "zone", nth(i/4, "eu", "us"), "order", order(i))}
			})
			wantNarrowColumns(t, withoutTimes, "event $body", func(i int) message {
				body := fmt.Appendf(nil, `{"order":%q}`, order(i))
				return message{headers: table("event", orderEvent(i)), props: textProperty("message_id", id(i)), body: body}
			})
			for _, key := range []string{"id", "transactionNumber", "paymentTransactionId"} {
				for _, path := range []string{"/", withoutTimes} {
					wantNarrowColumns(t, path, "event $correlation_id", func(i int) message {
						body := fmt.Appendf(nil, `{%q:%q}`, key, id(i))
						return message{headers: table("event", orderEvent(i)), props: textProperty("correlation_id", order(i)), body: body}
					})
				}
			}
		})
	}

	wantNarrowColumns(t, withoutTimes, "event order", func(i int) message {
		return message{headers: table("event", orderEvent(i), "order", order(i), "x-crc32", fmt.Sprint(i*7919)), body: fmt.Append([]byte{0}, i)}
	})
	wantNarrowColumns(t, withoutTimes, "event tenant", func(i int) message {
		return message{headers: table("event", orderEvent(i), "tenant", nth(i, "acme", "globex")), body: fmt.Append([]byte{0}, i)}
	})
}

func TestNarrowListAddsNothingWhereTimesTellRowsApart(t *testing.T) {
	withAmount := func(i int) message {
		headers := table("event", orderEvent(i), "tenant", nth(i, "acme", "globex"), "zone", nth(i/2, "eu", "us"), "amount", fmt.Sprint(i))
		return message{headers: headers, body: fmt.Appendf(nil, `{"reference":"ORD-%d"}`, i)}
	}
	wantNarrowColumns(t, "/", "event zone", withAmount)
	wantNarrowColumns(t, withoutTimes, "event amount", withAmount)
}

func TestNarrowListShowsOneColumnLessInsteadOfCutting(t *testing.T) {
	wantNarrowColumns(t, "/", "event", func(i int) message {
		return message{headers: table("event", nth(i, "subscription.renewed", "paid"), "tenant", nth(i/2, "cyberdyne-systems-eu", "acme"))}
	})
}

func TestNarrowListTellsRowsWithoutHeadersApartByTheirNumbers(t *testing.T) {
	wantNarrowColumns(t, withoutTimes, "$seq $body", func(i int) message {
		return message{body: fmt.Appendf(nil, `{"pattern":%q,"data":{"contactId":%d}}`, nth(i, "contact.created", "deal.won"), i)}
	})
}
