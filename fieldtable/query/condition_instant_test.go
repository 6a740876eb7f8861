package query

import "testing"

func TestInstant(t *testing.T) {
	m := bodyMessage(`{"eta":"2026-12-01T10:00:00.5+02:00","utc":"2026-12-01T10:00:00Z","max":"9999-12-31T23:59:59","word":"soon"}`, 0)
	expectVerdicts(t, m, map[string]Verdict{
		"$body.eta > '2026-12-01T09:00:00Z'":                                   Yes,
		"instant($body.eta) > '2026-12-01T09:00:00Z'":                          No,
		"instant($body.eta) IN (2026-01-01, '2026-12-01T08:00:00.5Z')":         Yes,
		"instant($body.eta) BETWEEN '2026-12-01 08:00' AND '2026-12-01 08:01'": Yes,
		"instant($body.max) > '2300-01-01'":                                    Yes,
		"(instant($body.word) > '2026-01-01') IS NULL":                         Yes,
	})

	for filter, want := range map[string]bool{
		"$body.eta > '2026-12-01T09:00:00Z'":              true,
		"$body.eta = '2026-12-01T08:00:00.5Z'":            true,
		"$body.eta BETWEEN '2026-01-01' AND '2027-01-01'": true,
		"$body.utc > '2026-12-01 11:00'":                  true,
		"$body.utc > '2026-12-01T09:00:00Z'":              false,
		"$body.eta > '2026-12-01T09:00:00+02:00'":         false,
	} {
		if got := compile(t, filter).TimesAsText()[0].Match(m, nil, new(Scratch)) == Yes; got != want {
			t.Errorf("%s misleads: got %v, want %v", filter, got, want)
		}
	}

	for _, filter := range []string{"instant(a)", "instant(a) > soon", "instant(a) > 5", "instant($body) > '2026-01-01'"} {
		if _, err := Compile(filter); err == nil {
			t.Errorf("%s compiles", filter)
		}
	}
}
