package archive

import (
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

func TestParseRedaction_Separators(t *testing.T) {
	names := []string{"a", "b", "a b", "a;b", "#b", "a#b", "note"}
	for list, want := range map[string][]string{
		"a b":                             {"a", "b", "a b"},
		"a;b":                             {"a", "b", "a;b"},
		"a ; b;":                          {"a", "b"},
		"a|b":                             {"a", "b"},
		"a\tb":                            {"a", "b"},
		"a\u00a0b":                        {"a", "b"},
		"a\nb\n":                          {"a", "b"},
		"a,\\\nb":                         {"a", "b"},
		"a,b\r":                           {"a", "b"},
		"\ufeffa\r\nb\r\n":                {"a", "b"},
		"a,b # note":                      {"a", "b"},
		"a #note":                         {"a"},
		"# note, note\na # note, x\n#b\n": {"a"},
		"$user_id a":                      {"a"},
		"a $body":                         {"a"},
		`a\ b`:                            {"a b"},
		`a\;b`:                            {"a;b"},
		"a, #b":                           {"a", "#b"},
		"a#b":                             {"a#b"},
	} {
		t.Run(list, func(t *testing.T) {
			r, err := ParseRedaction(list)
			if err != nil {
				t.Fatal(err)
			}
			// A history stores String, and lists are joined with commas.
			again, err := ParseRedaction(r.String() + ",other")
			if err != nil {
				t.Fatal(err)
			}
			for _, r := range []*Redaction{r, again} {
				got := slices.DeleteFunc(slices.Clone(names), func(n string) bool { return !r.header([]byte(n)) })
				if !slices.Equal(got, want) {
					t.Errorf("%q redacts %q, want %q", r, got, want)
				}
			}
		})
	}
}

func TestParseRedaction_RefusesWhatCannotBeMeant(t *testing.T) {
	for list, want := range map[string]string{ // #nosec G101 -- header names, not credentials
		"'a,b'":                   "not a valid pattern",
		"“a”":                     "not a valid pattern",
		"[a, b]":                  "not a valid pattern",
		"Authorization: Bearer":   "not a valid pattern",
		"a\u200b":                 "not a valid pattern",
		"a\x1b":                   "not a valid pattern",
		"x-api- *":                "every header",
		"a # the token, x-secret": "is a comment",
		"$bodies":                 "is not a property",
		"$body.card.number":       "is a path",
		"$body.cards[0]":          "is a path",
		"$body.":                  "lacks a name",
	} {
		if _, err := ParseRedaction(list); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", list, err, want)
		}
	}
}

func TestParseRedaction_BodyOnlyByName(t *testing.T) {
	for list, want := range map[string]bool{"$body": true, "a,$BODY": true, "$*": false, "*": false, `\$body`: false} {
		r, err := ParseRedaction(list)
		if err != nil || r.removesBody() != want {
			t.Errorf("%s removes bodies: %t, %v", list, r.removesBody(), err)
		}
	}
}

func TestRedaction_StreamOffsetOnlyByName(t *testing.T) {
	table := encode.Table(func(e *encode.Encoder) {
		e.Int64("x-stream-offset", 7)
		e.Str("x-stream-offset", "text")
		e.Nested("inner", func(e *encode.Encoder) { e.Int64("x-stream-offset", 7) })
	})
	for list, want := range map[string]int{"x-*": 2, "x-*,X-Stream-Offset": 3} {
		r, err := ParseRedaction(list)
		if err != nil {
			t.Fatal(err)
		}
		payload := wire.AppendContentHeaderPayload(nil, 0, wire.Property{Name: "headers", Raw: table})
		if got := New(Config{Redact: r}).Redactor().Redact(payload); len(got) != want {
			t.Errorf("%s redacts %v, want %d values", list, got, want)
		}
	}
}
