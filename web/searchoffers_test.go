package web

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
)

// offered follows the first filter that a page offers. It returns nil if there is none.
func (f *fixture) offered(page *response) *response {
	f.t.Helper()
	for n := range page.html().Descendants() {
		if href, ok := attr(n, "href"); ok && hasClass(n.Parent.Parent, "near") {
			found, _ := f.follow(href)
			return found.want(http.StatusOK)
		}
	}
	return nil
}

func TestTheSearchBox_Offers(t *testing.T) {
	f := newFixture(t)
	f.add(message{headers: table("tenant", "acme", "order", "ORD-1041")})
	f.add(message{headers: table("tenant", "acme-eu", "order", "ORD-1042")})
	f.add(message{headers: table("tenant", "globex", "order", "ORD-2077"), body: []byte("invoice INV-1256")})

	many := func(format string) string {
		ids := make([]string, 257)
		for i := range ids {
			ids[i] = fmt.Sprintf(format, 1000+i)
		}
		return strings.Join(ids, " OR ")
	}

	const none = "no offer"
	for _, tt := range []struct{ typed, rows, says string }{
		{typed: "ORD-1041, ORD-2077", rows: "1 3"},
		{typed: "ORD-1041 ORD-2077", rows: "1 3"},
		{typed: "ORD-1041\r\nORD-2077\r\n", rows: "1 3"},
		{typed: "ORD-1041;ORD-2077;", rows: "1 3"},
		{typed: `["ORD-1041", "ORD-2077"]`, rows: "1 3"},
		{typed: `('ORD-1041','ORD-2077')`, rows: "1 3"},
		{typed: "1041,2077", rows: "1 3"},
		{typed: "acme-eu, globex", rows: "2 3"},
		{typed: strings.ReplaceAll(many("ORD-%d")[:600], " OR ", ", "), rows: "1 2"},
		{typed: many("ORD-%d"), rows: "1 2", says: "at most 256 conditions"},
		{typed: many("INV-%d"), rows: "", says: "only the first 256, up to INV-1255"},
		{typed: "ORD-104*", rows: "1 2"},
		{typed: "*-20*7", rows: "3"},
		{typed: "tenant:acme", rows: "1"},
		{typed: "tenant:acme* order:ORD-1042", rows: "2"},
		{typed: "tenant:acme OR tenant:globex", rows: "1 3"},
		{typed: "ORD-8, ORD-9", rows: none},
		{typed: "ORD-9*", rows: none},
		{typed: "sorry, no invoice", rows: none},
		{typed: "urn:acme", rows: none},
	} {
		t.Run(fmt.Sprintf("%.30s", tt.typed), func(t *testing.T) {
			f := f.in(t)
			page, _ := f.submit(f.get("/"), tt.typed)
			if !strings.Contains(string(page.want(http.StatusOK).body), tt.says) {
				t.Errorf("the page does not say %q", tt.says)
			}

			got := none
			if found := f.offered(page); found != nil {
				got = sortedRows(found)
			}
			if got != tt.rows {
				t.Errorf("the offer has the rows %q, want %q", got, tt.rows)
			}
		})
	}
}

func TestTheSearchBox_ANameWithAColonGetsOneBanner(t *testing.T) {
	f := newFixture(t)
	f.add(message{headers: table("tenant", "acme", "version", "2.4.0"), body: []byte("tenant:acme")})

	for _, typed := range []string{"tenant:x", "tenant:acme", "version:2.4.0", "version:7", "tenant:ac*"} {
		page, _ := f.submit(f.get("/"), typed)
		offers := strings.Count(string(page.body), "Did you mean")
		if hasReading := find(page.html(), "id", "reading") != nil; offers != 1 || hasReading {
			t.Errorf("%s: got %d offers, and a line about the reading: %v, want one offer alone", typed, offers, hasReading)
		}
	}
}
