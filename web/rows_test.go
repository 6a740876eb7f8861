package web

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

func nth(i int, values ...string) string { return values[i%len(values)] }

func generatedID(i int) string { return fmt.Sprintf("%08x-43ff-338c-16ca-08df63f94f00", i*7919) }

func textProperty(name, value string) []wire.Property {
	return []wire.Property{{Name: name, Raw: append([]byte{byte(len(value) & 0xff)}, value...)}}
}

func springMessage(i int) message {
	event := nth(i, "Placed", "Paid", "Cancelled")
	return message{
		key:  "order." + strings.ToLower(event),
		body: fmt.Appendf(nil, `{"order":"ORD-%d"}`, i),
		headers: table("X-Request-ID", generatedID(i), "__TypeId__", "com.example.shop.events.Order"+event,
			"app-version", nth(i/5, "2.3.1", "2.4.0"), "region", "eu", "tenant", nth(i, "acme", "globex"),
			"x-stream-offset", fmt.Sprint(i)),
	}
}

func celeryMessage(i int) message {
	return message{
		key:  "celery",
		body: fmt.Appendf(nil, `[[%d], {}]`, i),
		headers: table("lang", "py", "task", "shop.billing.tasks."+nth(i, "charge", "refund"), "id", generatedID(i),
			"retries", nth(i, "0", "0", "1"), "root_id", generatedID(i), "argsrepr", fmt.Sprintf("(%d,)", i), "origin", "gen7@web"),
	}
}

func massTransitMessage(i int) message {
	const envelope = "{\n  \"messageId\": %q,\n  \"messageType\": [%q],\n  \"message\": {\n    \"id\": %d\n  }\n}"
	return message{
		exchange: "billing",
		props:    textProperty("content_type", "application/vnd.masstransit+json"),
		body:     fmt.Appendf(nil, envelope, generatedID(i), "urn:message:Shop:"+nth(i, "Charge", "Refund"), i),
	}
}

func nServiceBusMessage(i int) message {
	name := "Shop.Messages.Order" + nth(i, "Placed", "Billed")
	return message{
		body: fmt.Appendf(nil, "\ufeff"+`{"Id":%d}`, i),
		headers: table("NServiceBus.MessageId", generatedID(i), "NServiceBus.Version", "9.2.0",
			"NServiceBus.EnclosedMessageTypes", name+", Shop, Version=1.0.0.0, Culture=neutral, PublicKeyToken=null",
			"NServiceBus.TimeSent", fmt.Sprintf("2026-01-05 10:00:%02d:000000 Z", i)),
	}
}

// lastRow returns the columns of the last row as path=text, with matches in «».
func lastRow(t *testing.T, page *response) string {
	t.Helper()

	var paths, cells []string
	for n := range page.want(http.StatusOK).html().Descendants() {
		if !isWideColumn(n) {
			continue
		}

		if path, ok := attr(n, "data-column"); ok {
			paths = append(paths, path)
		} else {
			cells = append(cells, paths[len(cells)%len(paths)]+"="+markedText(n))
		}
	}

	if len(cells) == 0 {
		t.Fatal("the list has no cells")
	}
	return strings.Join(cells[len(cells)-len(paths):], " | ")
}

// isWideColumn reports whether n is a heading or a cell of a column that a wide list shows.
func isWideColumn(n *html.Node) bool {
	class, _ := attr(n, "class")
	return (n.Data == "td" || n.Data == "th") && strings.HasPrefix(class, "col") && !strings.Contains(class, "spare")
}

// markedText returns what a cell shows at least.
func markedText(cell *html.Node) (shown string) {
	for n := range cell.Descendants() {
		class, _ := attr(n.Parent, "class")
		if n.Type == html.TextNode && (n.Parent.Data == "i" || n.Parent.Data == "u") && class != "e" { // only spare room shows these
			shown = strings.TrimSuffix(shown, "…") + "…"
		} else if n.Type == html.TextNode && n.Parent.Data == "mark" {
			shown += "«" + n.Data + "»"
		} else if n.Type == html.TextNode && n.Parent.Data != "b" {
			shown += n.Data
		}
	}
	return strings.TrimSpace(shown)
}

func TestAutomaticColumns(t *testing.T) {
	testtier.Long(t)
	const spring = `__TypeId__=…OrderPlaced | $routing_key=order.placed | tenant=acme | app-version=2.3.1 | $body={"order":"ORD-0"}`
	springWith := func(cell string) string { return strings.Replace(spring, "$body", cell+" | $body", 1) }
	identical := func(int) message { return message{key: "k", headers: table("v", "2"), body: []byte{0, 1}} }
	lateMatch := func(i int) message {
		return message{body: fmt.Appendf(nil, "%sConnection <refused> %d", strings.Repeat("é ", 900), i)}
	}
	nested := func(int) message {
		inner := table("country", "DE")
		headers := append([]byte("\x00\x00\x00\x17\x02toF"), inner...)
		return message{headers: headers}
	}
	mixed := func(i int) message {
		return []message{{headers: table("task", "shop.billing.tasks.charge")}, {headers: table("__TypeId__", "Order")}}[i%2]
	}
	uneven := func(i int) message {
		return message{headers: table("task", "shop.tasks."+nth(i, "add", "resize_image"))}
	}
	lateNumber := func(i int) message {
		return message{body: fmt.Appendf(nil, "{\n    \"orderReference\": \"ORD-2026-%d\"\n}", i)}
	}
	scattered := func(i int) message { return message{headers: table(nth(i, "a", "b"), generatedID(0))} }

	for _, c := range []struct {
		name         string
		message      func(int) message
		filter, rest string
		want         string
	}{
		{"Spring", springMessage, "", "", spring},
		{"Celery", celeryMessage, "", "", `task=…charge | retries=0 | argsrepr=(0,) | $body=[[0], {}]`},
		{"short and long tasks", uneven, "", "", "task=…add"},
		{"MassTransit", massTransitMessage, "", "", `$body.messageType[0]=…Charge | $body={ "id": 0 }`},
		{"NServiceBus", nServiceBusMessage, "", "", `NServiceBus.EnclosedMessageTypes=…OrderPlaced… | $body={"Id":0}`},
		{"several frameworks", mixed, "", "", "$anytype=shop.billing.tasks.charge"},
		{"only constants", identical, "", "", "$routing_key=k | v=2"},
		{"a key", springMessage, "region", "", springWith("region=«eu»")},
		{"an absent key", springMessage, "NOT voucher", "", spring},
		{"one side of OR", identical, "v = '3' OR $routing_key = k", "", "v=2 | $routing_key=«k»"},
		{"a pattern", springMessage, "region LIKE 'e%'", "", springWith("region=«e»u")},
		{"a search", springMessage, "anywhere('EU')", "", springWith("region=«eu»")},
		{"a search in bodies", lateMatch, "$body MATCHES '(?i)connection <'", "", "$body=…é é é «Connection <»refused> 0"},
		{"a search in several headers", scattered, "anywhere('4f00')", "", "$match=…08df63f9«4f00» (a)"},
		{"a table", nested, "to", "", "to={country: DE}"},
		{"a search in a table", nested, "anywhere('de')", "", `"to".country=«DE»`},
		{"the user's choice", springMessage, "", "&cols=region", `region=eu | $body={"order":"ORD-0"}`},
		{"bodies that differ late", lateNumber, "", "", `$body={ "orderReference": "ORD-2026-0" }`},
		{"an earlier choice", springMessage, "", "&telling=tenant&telling=__TypeId__%091%09org.other.", "tenant=acme | " +
			"__TypeId__=com.example.shop.events.OrderPlaced"},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := newFixture(t)
			for i := range 24 {
				f.add(c.message(i))
			}

			if got := lastRow(t, f.get("/?q="+url.QueryEscape(c.filter)+c.rest)); got != c.want {
				t.Errorf("got  %s\nwant %s", got, c.want)
			}
			if n := f.FullDecodes(); n != 0 {
				t.Errorf("%d full decodes, want 0", n)
			}
		})
	}
}

func TestSharesOfHeadersIgnoreUncountedArrivals(t *testing.T) {
	f := newFixture(t)
	for i := range 2 {
		f.add(springMessage(i))

		for n := range f.get("/").want(http.StatusOK).html().Descendants() {
			if n.Type == html.TextNode && n.Data == "50%" {
				t.Fatal("a header of every message has a share of 50%, want none")
			}
		}
	}
}
