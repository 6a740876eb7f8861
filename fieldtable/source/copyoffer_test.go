package source

import (
	"slices"
	"strings"
	"testing"
)

func TestKeysSurviveTheField(t *testing.T) {
	for _, keys := range [][]string{
		nil, {""}, {"error", "warning"}, {"a,b", "", " lead", "trail ", "in side"}, {`"`, `say "hi"`, `back\slash`},
		{"line\r\nbreak", "tab\t", "\u00a0", "größe", "#", "'a'", "`b`"},
	} {
		line := JoinKeys(keys)
		if got, err := SplitKeys(line); err != nil || !slices.Equal(got, keys) || strings.ContainsAny(line, "\r\n") {
			t.Errorf("%q was written as %s, and read as %q, %v", keys, line, got, err)
		}
	}
	if got := JoinKeys([]string{"error", "", "a b"}); got != `error, "", a b` {
		t.Errorf("ordinary keys are written as %s", got)
	}
}

func TestSplitKeysOfWhatPeopleType(t *testing.T) {
	for line, want := range map[string][]string{
		" ": nil, ",": nil, "a,b": {"a", "b"}, " a , b, ": {"a", "b"}, "a,,a": {"a"}, `"a" , 5"`: {"a", `5"`},
	} {
		if got, err := SplitKeys(line); err != nil || !slices.Equal(got, want) {
			t.Errorf("%q is read as %q, %v; want %q", line, got, err, want)
		}
	}
	for _, line := range []string{`"a`, `"a" b`, `ok, "\q"`} {
		if got, err := SplitKeys(line); err == nil {
			t.Errorf("%q is read as %q; want an error", line, got)
		}
	}
}

func TestAnOfferAcceptsOnlyItsRefusals(t *testing.T) {
	offer := CopyOffer{Findings: []Finding{{Risk: RiskMandatory, Verdict: Refuse}, {Risk: RiskAutoDelete, Verdict: Warn}}}
	if got := offer.Accepts(); !slices.Equal(got, []Risk{RiskMandatory}) {
		t.Errorf("it accepts %v, want only mandatory", got)
	}

	offer.Refusal = "It has an alternate exchange."
	if got := offer.Accepts(); got != nil {
		t.Errorf("a forbidden step accepts %v", got)
	}
}
