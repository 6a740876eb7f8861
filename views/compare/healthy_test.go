package compare

import (
	"slices"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/facts"
)

func rowPaths(d Comparison) (paths []string) {
	for _, g := range d.Groups {
		for _, r := range g.Rows {
			if r.Kind != "body" {
				paths = append(paths, r.path())
			}
		}
	}
	return paths
}

func TestBesideHealthyStartsWithWhatIsExplained(t *testing.T) {
	message := func(body string, write func(*encode.Encoder)) facts.Message {
		return facts.Message{HasHeaders: true, Headers: encode.Table(write), Body: []byte(body), BodySize: uint64(len(body))}
	}
	failed := message(`{"orderId":1,"created_at":5,"paid":false,"user_id":"7","items":[{"sku":null}]}`, func(e *encode.Encoder) {
		e.Str("span", "a")
		e.Str("tenant-id", "hooli")
		e.Str("locale", "en")
		e.Array("x-death", func(e *encode.Encoder) { e.Nested("", func(e *encode.Encoder) { e.Str("queue", "orders") }) })
		e.Str("x-first-death-queue", "orders")
	})
	healthy := message(`{"orderId":2,"created_at":6,"paid":true,"currency":"EUR","items":[{"sku":"A"}]}`, func(e *encode.Encoder) {
		e.Str("span", "b")
		e.Str("tenant-id", "acme")
		e.Str("locale", "en")
		e.Str("request", "r")
	})
	cause := CauseFields{Explained: []string{"$body.currency", "$body.items[*].sku", "locale"}, Incidental: []string{"span", "request"}}

	parts := besideHealthy(Build([]facts.Message{failed, healthy}, nil, address.Links{}), cause)

	want := []string{"$body.currency", "$body.items[*].sku", "$body.paid", "tenant-id", "$body.user_id", "request"}
	if got := rowPaths(parts.differences); !slices.Equal(got[:2], want[:2]) || !sameSet(got, want) {
		t.Errorf("got the differences %q, want %q", got, want)
	}
	want = []string{"span", "$body.created_at", "$body.orderId", "x-death", "x-death[*]", "x-death[*].queue", "x-first-death-queue"}
	if got := rowPaths(parts.incidental); !sameSet(got, want) {
		t.Errorf("got %q folded, want %q", got, want)
	}
	if got := rowPaths(parts.same); !slices.Equal(got, []string{"locale"}) {
		t.Errorf("got %q as the same, want locale", got)
	}
}

func sameSet(a, b []string) bool {
	return slices.Equal(slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b)))
}

func TestBesideHealthyHasAbsentFieldsAndTypesBeforeValues(t *testing.T) {
	message := func(body, varying string, write func(*encode.Encoder)) facts.Message {
		headers := encode.Table(func(e *encode.Encoder) {
			e.Str("city", varying)
			write(e)
		})
		return facts.Message{HasHeaders: true, Headers: headers, Body: []byte(body), BodySize: uint64(len(body))}
	}
	failed := message(`{"amount":1,"orderId":"7","zip":null}`, "Oslo", func(e *encode.Encoder) {
		e.Str("coupon", "x")
		e.Int32("retries", 0)
	})
	healthy := message(`{"amount":2,"orderId":8,"zip":"0150"}`, "Rome", func(e *encode.Encoder) {
		e.Int8("retries", 0)
		e.Str("user-id", "u1")
	})
	pair := Build([]facts.Message{failed, healthy}, nil, address.Links{})

	for incidental, want := range map[bool][]string{
		false: {"user-id", "retries", "$body.zip", "$body.orderId", "coupon", "city", "$body.amount"},
		true:  {"user-id", "$body.zip", "$body.orderId", "coupon", "city", "$body.amount"},
	} {
		if got := rowPaths(besideHealthy(pair, CauseFields{IncidentalWidths: incidental}).differences); !slices.Equal(got, want) {
			t.Errorf("with incidental widths %t: got %q, want %q", incidental, got, want)
		}
	}
}
