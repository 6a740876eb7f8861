package query

import (
	"testing"

	"github.com/headerglass/headerglass/fieldtable"
)

func TestAClickRewritesOnlyItsOwnChoice(t *testing.T) {
	facet := Facet{Operand: "t", Matched: 9, With: 8, Values: []FacetValue{
		{Text: "a", Kind: fieldtable.KindLongStr, Tag: 'S', Count: 4},
		{Text: "b", Kind: fieldtable.KindLongStr, Tag: 'S', Count: 1},
		{Text: "3", Kind: fieldtable.KindLongStr, Tag: 'S', Count: 1},
		{Text: "3", Kind: fieldtable.KindInt32, Tag: 'I', Count: 1},
		{Text: "4", Kind: fieldtable.KindInt32, Tag: 'I', Count: 1},
	}}
	const (
		number3 = iota
		text3
		number4
		a
		b
		unset
	)

	for _, c := range []struct {
		filter      string
		option      int
		click, want string
	}{
		{"", a, "only", "t = 'a'"},
		{"", number4, "only", "t = 4"},
		{"", number3, "only", "t = 3 AND type(t) = number"},
		{"", text3, "only", "t = '3' AND type(t) = string"},
		{"", a, "not", "t != 'a' OR t IS NULL"},
		{"", unset, "not", "t IS NOT NULL"},
		{"t = 'a' AND n = 3", b, "toggle", "t IN ('a', 'b') AND n = 3"},
		{"t = a or t = b", b, "toggle", "t = a"},
		{"t = a", unset, "toggle", "t = a OR t IS NULL"},
		{"t = a", a, "toggle", ""},
		{"(n = 1 OR n IS NULL) AND t = a", a, "toggle", "n = 1 OR n IS NULL"},
		{"t IN (a, b)", a, "not", "t = b"},
		{"t = 3", text3, "toggle", "t = 3 AND type(t) = number"},
		{"t = 3 AND type(t) = number", a, "toggle", "(t = 3 AND type(t) = number) OR t = 'a'"},
		{"(NOT t = 'a' OR t IS NULL)", b, "only", "t = 'b'"},
		{"n = 3 AND (t != 'a' OR t IS NULL)", b, "not", "n = 3 AND (t NOT IN ('a', 'b') OR t IS NULL)"},
		{"t != a", b, "not", "t NOT IN (a, 'b')"},
		{"t != a", a, "toggle", "t IS NOT NULL"},
		{"t != a", unset, "toggle", "t != a OR t IS NULL"},
		{"n between 1 and 2 and t: b and x!=1", a, "only", "n between 1 and 2 AND t = 'a' and x!=1"},
		{"t like 'a%' -- why", a, "only", "t like 'a%' AND t = 'a'"},
		{"t = b or n = 1", a, "only", "(t = b or n = 1) AND t = 'a'"},
		{"(t = b)AND(n = 1)", number4, "only", "t = 4 AND (n = 1)"},
	} {
		option := ReadChoices(c.filter).Options(facet).Values[c.option]
		if got := map[string]string{"only": option.Only, "toggle": option.Toggle, "not": option.Not}[c.click]; got != c.want {
			t.Errorf("%q, %s %s: got %q, want %q", c.filter, c.click, option.Condition, got, c.want)
		}
	}
}

func TestAnOpenMessageClicksByTheSameRule(t *testing.T) {
	for _, c := range []struct{ filter, condition, only, not string }{
		{"", "t = 'a'", "t = 'a'", "t != 'a' OR t IS NULL"},
		{"t IN (a, b) AND n", "t = 'a'", "t = 'a' AND n", "t = b AND n"},
		{"t != 'b' OR t IS NULL", "t = 'a'", "t = 'a'", "t NOT IN ('b', 'a') OR t IS NULL"},
		{"tags = vip", "tags[1] = 'eu'", "tags = vip AND tags[1] = 'eu'", "tags = vip AND (tags[1] != 'eu' OR tags[1] IS NULL)"},
		{"n", "t IS NULL", "n AND t IS NULL", "n AND t IS NOT NULL"},
		{"t = 3", "t = 3 AND type(t) = number", "t = 3 AND type(t) = number", "NOT (t = 3 AND type(t) = number) OR t IS NULL"},
	} {
		choices := ReadChoices(c.filter)
		if only, not := choices.Only(c.condition), choices.Not(c.condition); only != c.only || not != c.not {
			t.Errorf("%q, %s: got %q and %q, want %q and %q", c.filter, c.condition, only, not, c.only, c.not)
		}
	}
}
