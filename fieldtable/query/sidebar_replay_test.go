package query

import (
	"strings"
	"testing"
)

func TestAfter(t *testing.T) {
	for _, c := range []struct {
		filter string
		click  Click
		want   string // "": an error
	}{
		{"t = 'a'", Click{Verb: "toggle", Subject: "t = 'b'"}, "t IN ('a', 'b')"},
		{"t IN (a, b) AND n", Click{Verb: "toggle", Subject: "t = 'a'"}, "t = b AND n"},
		{"type(t) = int32 AND n", Click{Verb: "toggle", Subject: "type(t) = I"}, "n"},
		{"tags = 'vip'", Click{Verb: "except", Subject: "tags = 'eu'"}, "tags = 'vip' AND (tags != 'eu' OR tags IS NULL)"},
		{"t = 3 AND n AND t >= 1", Click{Verb: "clear", Subject: `"t"`}, "n"},
		{"", Click{Verb: "range", Subject: "t", From: "-5"}, "t >= -5"},
		{"t >= -5 AND n", Click{Verb: "range", Subject: "t", To: "1e3"}, "t <= 1e3 AND n"},
		{"t = 3 AND n", Click{Verb: "range", Subject: "t", From: "5", To: "9"}, "t BETWEEN 5 AND 9 AND n"},
		{"t != 7 AND t > 1", Click{Verb: "range", Subject: "t", From: "5"}, "t != 7 AND t > 1 AND t >= 5"},
		{"t = 3 AND t BETWEEN 1 AND 5", Click{Verb: "range", Subject: "t"}, "t = 3"},
		{"", Click{Verb: "range", Subject: "t", From: "1,000"}, ""},
		{"", Click{Verb: "toggle", Subject: "t = 1 OR n = 1"}, ""},
		{"", Click{Verb: "toggle", Subject: "t ="}, ""},
		{"", Click{Verb: "toggle"}, ""},
		{"", Click{Verb: "press", Subject: "t = 1"}, ""},
	} {
		got, err := ReadChoices(c.filter).After(c.click)
		if got != c.want || (err != nil) != (c.want == "") {
			t.Errorf("%q, %+v: got %q and %v, want %q", c.filter, c.click, got, err, c.want)
		}
	}
}

func TestNotAddsNothingWhereNoMessageLacksTheValue(t *testing.T) {
	filter := ""
	for _, step := range []struct{ click, want string }{
		{"not $routing_key = a", "$routing_key != a"},
		{"not $routing_key = b", "$routing_key NOT IN (a, b)"},
		{"toggle $routing_key = a", "$routing_key != b"},
		{"toggle $routing_key = b", ""},
		{"not $exchange = a", "$exchange != a"},
		{"not $app_id = a", "$exchange != a AND ($app_id != a OR $app_id IS NULL)"},
	} {
		verb, subject, _ := strings.Cut(step.click, " ")
		filter, _ = ReadChoices(filter).After(Click{Verb: verb, Subject: subject})
		if filter != step.want {
			t.Fatalf("%s: got %q, want %q", step.click, filter, step.want)
		}
	}
}
