package web

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

func traceHeader(client int) []string {
	return []string{"traceparent", fmt.Sprintf("00-%032x-b7ad6b7169203331-01", client+1)}
}

// wantConversations follows every message. Each group has the numbers of the messages of one conversation.
func (f *talk) wantConversations(groups ...[]int) {
	f.t.Helper()
	for _, group := range groups {
		var want []string
		for _, n := range group {
			want = append(want, "orders:"+strconv.Itoa(n))
		}

		for _, n := range group {
			if page, filter := f.follow("/s/orders/m/" + strconv.Itoa(n)); !slices.Equal(page.rows(), want) {
				f.t.Errorf("from message %d: got %v by %s, want %v", n, page.rows(), filter, want)
			}
		}
	}
}

func TestAReplyMayHaveTheMessageIDOfItsRequest(t *testing.T) {
	for _, id := range []string{"1", "9d76b3c1-2e2a"} {
		for _, correlation := range []string{"", "order-4711-of-acme"} {
			f := newTalk(t, archive.Config{},
				published{at: 0, key: "rpc", id: id, correlation: correlation, replyTo: "ann", body: "a"},
				published{at: 5, key: "ann", correlation: id, replyTo: "server", body: "b"},
				published{at: 9, key: "audit", correlation: id, body: "has another key"},
			)
			f.wantConversations([]int{1, 2})

			page, _ := f.follow("/s/orders/m/2")
			page.wantTold("0 rpc request a", "5 ms ↩ rpc reply after 5 ms b")
		}
	}
}

func TestAReplyPrefersTheRequestWithItsCorrelationID(t *testing.T) {
	page, _ := newTalk(t, archive.Config{},
		published{at: 0, key: "first", id: "2", correlation: "1", replyTo: "ann", body: "a"},
		published{at: 1, key: "second", id: "3", correlation: "2", replyTo: "ann", body: "b"},
		published{at: 5, key: "ann", correlation: "2", body: "c"},
	).follow("/s/orders/m/3")

	page.wantTold("0 second request b", "4 ms ↩ second reply after 4 ms c")
}

// Only requests have a trace id, and a retry has lost it. Each client counts its message ids from 1.
func TestClientsThatCountHaveAConversationEach(t *testing.T) {
	for _, byMessageID := range []bool{false, true} {
		f := newTalk(t, archive.Config{})
		var groups [][]int
		for client := range 3 {
			at := client * 1000
			outer := published{at: at, key: "pricing", id: "1", replyTo: fmt.Sprint("client-", client), headers: traceHeader(client), body: "cart"}
			inner := published{at: at + 1, key: "tax", id: "2", replyTo: fmt.Sprint("pricing-", client), headers: traceHeader(client), body: "cart"}
			if !byMessageID {
				outer.correlation, inner.correlation = "1", "2"
			}

			event := fmt.Sprint("order ", client)
			for _, m := range []published{
				outer, inner,
				{at: at + 2, key: inner.replyTo, id: "1", correlation: "2", body: "vat"},
				{at: at + 3, key: outer.replyTo, id: "2", correlation: "1", body: "total"},
				{at: at + 4, key: "created", id: "3", headers: traceHeader(client), body: event},
				{at: at + 5, key: "retry", id: "3", headers: []string{"retries", "1"}, body: event},
			} {
				f.publish(&m)
			}
			first := client*6 + 1
			groups = append(groups, []int{first, first + 1, first + 2, first + 3, first + 4, first + 5})
		}
		f.wantConversations(groups...)
	}
}

func TestAUniqueMessageIDJoinsARepublishedMessage(t *testing.T) {
	const id = "9d76b3c1-2e2a"
	newTalk(t, archive.Config{},
		published{at: 0, key: "orders", id: id, correlation: "51c0e7aa-90b4", body: "a"},
		published{at: 5, key: "errors", id: id, body: "a"},
	).wantConversations([]int{1, 2})
}

func TestWithoutATraceIDOtherIDsAreOffered(t *testing.T) {
	ids := []string{"x-request-id", "r-17", "paid", "yes", "tenantId", "7"}
	f := newTalk(t, archive.Config{},
		published{at: 0, key: "pricing", correlation: "9d76b3c1-2e2a", replyTo: "ann", headers: ids, body: "a"},
		published{at: 1, key: "tax", correlation: "51c0e7aa-90b4", replyTo: "bob", headers: ids, body: "b"},
		published{at: 2, key: "bob", correlation: "51c0e7aa-90b4", body: "c"},
		published{at: 3, key: "ann", correlation: "9d76b3c1-2e2a", body: "d"},
		published{at: 4, key: "traced", headers: traceHeader(0)},
	)

	page, _ := f.follow("/s/orders/m/4")
	page.wantText("nested calls cannot be found", "Follow another id instead", "</a> or")
	offer := find(find(page.html(), "id", "untraced"), "title", "x-request-id = 'r-17'")
	if offer == nil || strings.Contains(string(page.body), "paid = ") {
		t.Fatal("the page does not offer x-request-id, or offers a header that is not an id")
	}

	href, _ := attr(offer, "href")
	all := f.get(f.get(href).want(http.StatusSeeOther).Header.Get("Location"), "Accept", "text/html")
	traced, _ := f.follow("/s/orders/m/5")
	if len(all.rows()) != 4 || find(all.html(), "id", "untraced") != nil || find(traced.html(), "id", "untraced") != nil {
		t.Errorf("got %v, want all four, and the line neither there nor beside a trace id", all.rows())
	}
}

func TestAConversationThatIsTooLargeForAFilterIsCut(t *testing.T) {
	const calls = 90
	f := newTalk(t, archive.Config{})
	for i := range calls {
		replyTo := fmt.Sprint("amq.gen-", i)
		f.publish(&published{at: 2 * i, key: "rpc", correlation: "1", replyTo: replyTo, headers: traceHeader(0)})
		f.publish(&published{at: 2*i + 1, key: replyTo, correlation: "1"})
	}

	page, _ := f.follow("/s/orders/m/" + strconv.Itoa(2*calls))
	rows := page.rows()
	page.wantText(fmt.Sprintf("so it is cut: it lacks %d requests or replies", 2*calls-len(rows)))
	if len(rows) <= calls || !slices.Contains(rows, "orders:180") {
		t.Errorf("got %v, want all requests, and the reply that was followed", rows)
	}
}
