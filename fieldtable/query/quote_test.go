package query

import (
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable"
)

func TestWhatTurnsTheTextIsEscaped(t *testing.T) {
	for _, turning := range []string{"\u202e", "\u2067", "\u200f", "\u061c", "\u2028"} {
		value := "it's " + turning + `a\b`
		typed := Text(value)
		for _, filter := range []string{
			FacetValue{Text: value, Kind: fieldtable.KindLongStr}.Filter("a"),
			FacetValue{Text: value}.Filter("$routing_key"),
			Anywhere(value),
			searchCall(value),
			Conjoin("a IN (b, "+typed+")", "c LIKE "+typed),
			ReadChoices("a != b").Not("a = " + typed),
		} {
			escaped := string(appendQuoted(nil, value))
			if strings.Contains(filter, turning) || !strings.Contains(filter, escaped) || !strings.Contains(compile(t, filter).String(), escaped) {
				t.Errorf("got %q, want the value as %s", filter, escaped)
			}
		}
	}
}

func TestAnExpressionInSingleQuotesKeepsThem(t *testing.T) {
	const filter = "a MATCHES '\u202e|5'" // in double quotes, it would match the number 5
	if got := compile(t, filter).String(); got != filter {
		t.Errorf("got %q, want %q", got, filter)
	}
}
