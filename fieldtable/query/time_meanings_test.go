package query

import (
	"strings"
	"testing"
	"time"
)

func TestTimeMeanings(t *testing.T) {
	t.Parallel()
	const sixMinutes = "NOW() - 6m is 2026-12-01 14:54:00 UTC, 6 minutes ago"

	for filter, want := range map[string]string{
		"$sent < NOW() - 6m":                               sixMinutes,
		"NOW() - 6m > $failure.time":                       sixMinutes,
		"NOW() - $sent > 6m":                               sixMinutes,
		"$sent + 6m < NOW()":                               sixMinutes,
		"created / 1000 < NOW() - 6m":                      sixMinutes,
		"instant(sent) < NOW() - 6m":                       sixMinutes,
		"$body.at < NOW() - 6m":                            sixMinutes,
		"a = 1 OR NOT ($sent > NOW() - 6m)":                sixMinutes,
		"$sent < NOW() - 6m OR $failure.time < NOW() - 6m": sixMinutes,

		"$sent BETWEEN NOW() - 30d AND NOW() - 6m": "NOW() - 30d is 2026-11-01 15:00:00 UTC, 30 days ago; " + sixMinutes,
		"JMSTimestamp < UTC() - 1d12h":             "UTC() - 1d12h is 2026-11-30 03:00:00 UTC, 1 day 12 hours ago",
		"created < NOW() * 1000 - 6m":              "NOW() * 1000 - 6m is 2026-12-01 14:54:00 UTC, 6 minutes ago",
		"due > NOW() + 1d - 1h":                    "NOW() + 1d - 1h is 2026-12-02 14:00:00 UTC, in 23 hours",
		"$sent < NOW() - 30":                       "NOW() - 30 is 2026-12-01 14:59:30 UTC, 30 seconds ago",
		"$sent < NOW() - 7 * 1d":                   "NOW() - 7 * 1d is 2026-12-01 14:59:53 UTC, 7 seconds ago",
		"$sent < NOW() - 0s":                       "NOW() - 0s is 2026-12-01 15:00:00 UTC",
		"$failure.time - $sent < 90s":              "90s is 1 minute 30 seconds",
		"$sent > '2026-01-01' + 6m":                "6m is 6 minutes",
		"finished - started > 6m":                  "6m is 6 minutes beside a timestamp",

		"$sent < NOW()":         "",
		"$sent < NOW() - 1 / 0": "",
		"$sent < NOW() - 1e300": "",
		"price > 30d":           "",
		"ttl = '6m'":            "",
		"":                      "",
	} {
		p := &parser{lex: lexer{src: filter}, now: time.Date(2026, 12, 1, 15, 0, 0, 0, time.UTC)}
		compiled, err := p.compile()
		if err != nil {
			t.Errorf("%s: %v", filter, err)
			continue
		}

		if got := strings.Join(compiled.TimeMeanings(), "; "); got != want {
			t.Errorf("%s: got %q, want %q", filter, got, want)
		}
	}
}
