package query

import (
	"fmt"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
)

func TestCompleteValues(t *testing.T) {
	redact, err := archive.ParseRedaction("secret")
	if err != nil {
		t.Fatal(err)
	}
	a := archive.New(archive.Config{Redact: redact})
	for i, tenant := range []string{"acme", "acme", "acme", "ace", "ace", "o'neil"} {
		appendMessage(a.Writer(), &testMessage{exchange: "shop", table: encode.Table(func(e *encode.Encoder) {
			e.Str("tenant", tenant)
			if i%2 == 0 {
				e.Int32("n", 12)
			} else {
				e.Int64("n", 12)
			}
			e.Str("secret", "word")
			e.Nested("t", func(e *encode.Encoder) { e.Str("u", "deep") })
		})})
		if i == 3 { // so that some are in columns
			a.Writer().Seal()
		}
	}
	const all = "'acme' 3, 'ace' 2, 'o''neil' 1"
	for src, want := range map[string]string{
		"tenant = ":                "9: " + all,
		"tenant<>":                 "8: " + all,
		"tenant = ac":              "9: 'acme' 3, 'ace' 2",
		"tenant = 'o''n":           "9: 'o''neil' 1",
		"n > 1 AND (tenant = acm":  "20: 'acme' 3",
		"tenant IN (":              "11: " + all,
		"tenant NOT IN (a, 'b', o": "23: 'o''neil' 1",
		"NOT n >= 1":               "9: 12 6",
		"$exchange = s":            "12: shop 6",
		`"t".u = `:                 "8: 'deep' 6",
		"t = ":                     "4: ",
		"secret = ":                "9: ",
		"tenant = x":               "9: ",
		"":                         "no value",
		"ten":                      "no value",
		"= ":                       "no value",
		", , ":                     "no value",
		"tenant = acme ":           "no value",
		"tenant = 'acme'":          "no value",
		"type(n) = ":               "no value",
	} {
		got := "no value"
		if v, ok := ValueBefore(src, len(src)); ok {
			f, err := Parts{{v.Filter, a.Snapshot(), PageRequest{}}}.Facet(t.Context(), v.Operand, 10)
			if err != nil {
				t.Fatal(err)
			}
			var items []string
			for _, c := range v.Completions(f) {
				items = append(items, fmt.Sprint(c.Insert, " ", c.Count))
			}
			got = fmt.Sprint(v.Start, ": ", strings.Join(items, ", "))
		}
		if got != want {
			t.Errorf("%q is completed by %q, want %q", src, got, want)
		}
	}
}
