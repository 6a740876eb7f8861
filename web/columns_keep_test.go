package web

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// laptopColumnsOf names the columns that a window of 1280 pixels shows, each with its width.
func laptopColumnsOf(page *response) string {
	width := regexp.MustCompile(` w\d+( cap\d+)?`)

	var columns []string
	for n := range page.want(http.StatusOK).html().Descendants() {
		class, _ := attr(n, "class")
		isHidden := slices.ContainsFunc(strings.Fields(class), func(word string) bool { return word == "r8" || word == "r9" })
		if path, ok := attr(n, "data-column"); ok && isWideColumn(n) && !isHidden {
			columns = append(columns, path+width.FindString(class))
		}
	}
	return strings.Join(columns, ", ")
}

// withFilter returns the page that a click on page leads to.
func (f *fixture) withFilter(page *response, filter string) *response {
	f.t.Helper()
	token, _ := attr(find(page.html(), "id", "live"), "data-layout")
	return f.get("/?" + url.Values{"q": {filter}, "layout": {token}}.Encode())
}

// fullList has no room for one more column. Its newest rows have only the tenant with the shortest name.
func fullList(t *testing.T) *fixture {
	t.Helper()

	f := newFixture(t)
	for i := range 120 {
		tenant := "acme"
		if i < 60 {
			tenant = nth(i, "acme", "cyberdyne-eu-12")
		}

		f.add(message{body: fmt.Appendf(nil, `{"n":%d}`, i), headers: table(
			"a", nth(i, "first-of-sixteen", "x"), "b", nth(i/2, "first-of-sixteen", "x"), "c", nth(i/3, "the-twenty-letters-y", "x"),
			"d", nth(i/4, "the-twenty-letters-x", "x"), "e", nth(i/5, "first-of-sixteen", "x"), "tenant", tenant, "id", generatedID(i),
		)})
	}
	return f
}

func TestAFilterDisplacesOneColumnUntilItEnds(t *testing.T) {
	const unfiltered = "a w4, b w4, c w5, d w5, $body"
	const filtered = "a w4, b w4, c w5, tenant w4, $body"

	f := fullList(t)
	page := f.get("/")
	if got := laptopColumnsOf(page); got != unfiltered {
		t.Fatalf("the columns are %s, want %s", got, unfiltered)
	}

	for _, click := range []struct{ filter, want string }{
		{"tenant = 'acme'", filtered},
		{"tenant = 'cyberdyne-eu-12'", filtered},
		{"tenant IS NULL", filtered}, // no rows
		{"tenant IN ('acme', 'cyberdyne-eu-12') AND a = 'x'", filtered},
		{"a = 'x'", unfiltered},
		{"e = 'x'", "a w4, b w4, c w5, e w4, $body"},
		{"", unfiltered},
	} {
		page = f.withFilter(page, click.filter)
		if got := laptopColumnsOf(page); got != click.want {
			t.Errorf("under %q the columns are %s, want %s", click.filter, got, click.want)
		}
	}
}

func TestColumnsOfOtherMessagesAreChosenAnew(t *testing.T) {
	f := fullList(t)
	one := "id = '" + generatedID(7) + "'"

	for _, step := range [][2]string{{one, ""}, {"", "anywhere('cyber')"}, {"anywhere('cyber')", "anywhere('twenty')"}} {
		first := f.get("/?q=" + url.QueryEscape(step[0]))
		got := laptopColumnsOf(f.withFilter(first, step[1]))
		if want := laptopColumnsOf(f.get("/?q=" + url.QueryEscape(step[1]))); got != want {
			t.Errorf("from %q to %q the columns become %s, want %s", step[0], step[1], got, want)
		}
	}
}

func TestACutIDGoesFirstUnlessRowsWouldLookAlike(t *testing.T) {
	f := newFixture(t)
	for i := range 48 {
		f.add(message{props: textProperty("message_id", opaqueIDs(i)["UUID"]), headers: table(
			"a", nth(i, "the-twenty-letters-x", "x"), "b", nth(i/2, "the-twenty-letters-y", "y"),
			"c", nth(i/4, "the-twenty-letters-z", "z"), "d", nth(i/8, "first-of-sixteen", "w"),
		)})
	}

	for path, want := range map[string]string{
		"/":          "a w5, b w5, c w5, d w4",
		withoutTimes: "a w5, b w5, c w5, $message_id w9",
	} {
		if got := laptopColumnsOf(f.get(path)); got != want {
			t.Errorf("%s has the columns %s, want %s", path, got, want)
		}
	}
}

// eventBus has orders, and payments that share no header with them.
func eventBus(t *testing.T) *fixture {
	t.Helper()

	f := newFixture(t)
	for i := range 120 {
		if i%12 == 0 {
			f.add(message{key: "payment.failed", headers: table("provider", nth(i/12, "stripe", "adyen"), "code", nth(i/24, "expired", "stolen"))})
		} else {
			f.add(message{key: nth(i, "order.placed", "order.paid"), headers: table("tenant", nth(i/2, "acme", "globex"),
				"zone", nth(i/4, "eu", "us"), "app", nth(i/8, "web", "ios"))})
		}
	}
	return f
}

func TestAFilterOnAMixedQueueShowsTheFieldsOfItsMatches(t *testing.T) {
	const payments = "$routing_key = 'payment.failed'"
	f := eventBus(t)
	paths := regexp.MustCompile(` w\d+`)

	page := f.get("/")
	for _, click := range []struct{ filter, want string }{
		{"$routing_key = 'order.paid'", "$routing_key, app, zone, tenant, provider, code"},
		{"$routing_key = 'nothing'", "$routing_key, app, zone, tenant, provider, code"},
		{payments, "code, provider, $routing_key"},
		{payments + " AND code = 'stolen'", "code, provider, $routing_key"},
		{"$routing_key = 'order.placed'", "app, zone, tenant, $routing_key"},
	} {
		page = f.withFilter(page, click.filter)
		if got := paths.ReplaceAllString(laptopColumnsOf(page), ""); got != click.want {
			t.Errorf("under %q the columns are %s, want %s", click.filter, got, click.want)
		}
	}

	f.withFilter(f.get("/"), payments).wantText("stripe")
	if html := string(f.withFilter(f.get("/"), payments).body); !strings.Contains(html, "shown=provider") || strings.Contains(html, "shown=tenant") {
		t.Error("the CSV does not have the payments' columns")
	}
}

func TestBlankColumnsStayIfChosenOrOnlySorted(t *testing.T) {
	f := eventBus(t)
	for _, step := range [][2]string{
		{"cols=tenant&cols=zone", "cols=tenant&cols=zone&q=%24routing_key%3D'payment.failed'"},
		{"q=%24seq>0", "q=%24seq>0&sort=%24routing_key:desc&limit=5"},
	} {
		token, _ := attr(find(f.get("/?"+step[0]).html(), "id", "live"), "data-layout")
		if got := laptopColumnsOf(f.get("/?" + step[1] + "&layout=" + token)); !strings.Contains(got, "tenant") || !strings.Contains(got, "zone") {
			t.Errorf("%s has the columns %s, want tenant and zone", step[1], got)
		}
	}
}
