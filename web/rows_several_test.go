package web

import (
	"fmt"
	"net/url"
	"strings"
	"testing"
)

func TestAColumnOfSeveralValuesShowsThoseThatFit(t *testing.T) {
	f := newFixture(t)
	order := func(skus ...string) {
		var items []string
		for _, sku := range skus {
			items = append(items, fmt.Sprintf(`{"sku":%q}`, sku))
		}
		f.add(message{body: []byte(`{"items":[` + strings.Join(items, ",") + `]}`)})
	}

	var many []string
	for i := range 40 {
		many = append(many, fmt.Sprint("ARTICLE-", 1000+i))
	}
	order("A-1")
	order("A-1", "<b>", "A-1")
	order(many...)
	order(strings.Repeat("x", 70), "B-2", "C-3")

	cell := func(rawQuery string, seq int) string {
		row := find(f.get("/?cols="+url.QueryEscape("$body.items[*].sku")+rawQuery).html(), "data-seq", fmt.Sprint(seq))
		return strings.Join(strings.Fields(text(find(row, "class", "col"))), " ")
	}
	for seq, want := range map[int]string{
		1: "A-1",
		2: "A-1, <b>, A-1",
		3: "ARTICLE-1000, ARTICLE-1001, ARTICLE-1002 +37",
		4: strings.Repeat("x", 70) + " +2",
	} {
		if got := cell("", seq); got != want {
			t.Errorf("message %d: got %q, want %q", seq, got, want)
		}
	}

	for sku, want := range map[string]string{
		"ARTICLE-1001": "ARTICLE-1000, ARTICLE-1001, ARTICLE-1002 +37",
		"ARTICLE-1007": "ARTICLE-1005, ARTICLE-1006, ARTICLE-1007 +37",
		"ARTICLE-1039": "ARTICLE-1039 +39",
	} {
		if got := cell("&q="+url.QueryEscape("$body.items[*].sku = "+sku), 3); got != want {
			t.Errorf("filtered by %s: got %q, want %q", sku, got, want)
		}
	}
}
