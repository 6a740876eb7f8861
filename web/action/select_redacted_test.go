package action

import (
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/sources"
)

func TestAFilterFromARedactingReaderTakesNoOtherMessages(t *testing.T) {
	const token = "Bearer abcdefgh"
	failed := func(text string) archive.Message {
		return messageWith(t, "", "dlq", "{}", func(e *encode.Encoder) {
			e.Str("authorization", token)
			e.Str("x-exception-message", text)
			e.Str("x-exception-stacktrace", "java.lang.IllegalStateException: "+text+"\n\tat a.B.c(B.java:3)")
		})
	}
	messages := map[string]archive.Message{"token": failed("Token " + token + " was refused"), "disk": failed("Disk is full")}
	parse := func(patterns string) *archive.Redaction {
		redaction, err := archive.ParseRedaction(patterns)
		must(t, err)
		return redaction
	}
	causeUnder := func(patterns string) string {
		return query.FailureOf(redactedCopy(&sources.Batch{Redact: parse(patterns)}, messages["token"]), nil).Cause
	}
	spell := strings.NewReplacer("SHOWN", causeUnder("authorization"), "REAL", causeUnder(""), "HIDDEN", causeUnder("x-exception-*"),
		"STARS", "'Token *************** was refused'", "TOKEN", "'"+token+"'")

	for _, c := range []struct{ patterns, filter, want string }{
		{"authorization", "$failure.cause = SHOWN", "token"},
		{"authorization", "$failure.cause != SHOWN", "disk"},
		{"authorization", "NOT $failure.cause IN (SHOWN, other)", "disk"},
		{"authorization", "$failure.cause NOT IN (SHOWN, other)", "disk"},
		{"authorization", "$failure.template != 'Token # was refused'", "disk"},
		{"authorization", "$failure.message = STARS", "token"},
		{"authorization", "x-exception-message != STARS", "disk"},
		{"x-exception-*", "$failure.cause != HIDDEN", ""},
		{"x-exception-*", "$failure.message != '(redacted)'", ""},

		// Redacted values are still read, also beside a cause.
		{"authorization", "authorization = TOKEN", "token disk"},
		{"authorization", "authorization = TOKEN AND $failure.cause = SHOWN", "token"},
		{"authorization", "authorization = other OR $failure.cause != SHOWN", "disk"},
		{"x-exception-*", "$failure.message CONTAINS Disk", "disk"},
		{"x-exception-*", "$failure.cause != REAL", "disk"},

		// A query would count other messages than the real values select.
		{"authorization", "$failure.cause != REAL", "disk disputed"},
		{"authorization", "$failure.cause = REAL", "disputed"},
		{"authorization", "NOT $failure.message CONTAINS abcdefgh", "disk disputed"},

		// The patterns of the page are not known.
		{"", "$failure.cause = SHOWN", ""},
		{"", "$failure.cause != SHOWN", "token disk foreign"},
		{"other", "$failure.cause != SHOWN", "token disk foreign"},
		{"", "$failure.cause != HIDDEN", "token disk foreign"},
		{"", "$failure.template != 'Token # was refused'", "token disk foreign"},
		{"", "x-exception-message != STARS", "token disk foreign"},
		{"", "$failure.message != '(redacted)'", "token disk foreign"},

		// Ordinary jobs are not doubted, even if the cause that they exclude is not in the queue.
		{"", "$failure.cause = REAL", "token"},
		{"", "$failure.cause != REAL", "disk"},
		{"", "$failure.cause != c0123456789", "token disk"},
		{"", "x-exception-message != 'Card ************1234'", "token disk"},
	} {
		filter, err := query.Compile(spell.Replace(c.filter))
		must(t, err)
		f := newRedactedFilter(&Request{Filter: filter, Redact: parse(c.patterns)})

		var got []string
		for _, name := range []string{"token", "disk"} {
			if selected, _ := f.selects(messages[name]); selected {
				got = append(got, name)
			}
		}
		if f.disputed > 0 {
			got = append(got, "disputed")
		}
		if f.foreign {
			got = append(got, "foreign")
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s under %q: got %q, want %q", c.filter, c.patterns, got, c.want)
		}
	}
}
