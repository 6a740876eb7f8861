package query

import (
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// tenDaysOld returns a message whose timestamps count in the given unit. Its work took three hours.
func tenDaysOld(unit time.Duration) archive.Message {
	sent := time.Now().Add(-240 * time.Hour).UTC()
	count := func(at time.Time) int64 { return at.UnixNano() / int64(unit) }

	headers := headersOf(func(e *encode.Encoder) {
		e.Timestamp("started", count(sent))
		e.Timestamp("finished", count(sent.Add(3*time.Hour)))
		e.Timestamp("precise", sent.UnixMicro())
		e.Int64("seconds", sent.Unix())
		e.Int64("millis", sent.UnixMilli())
		e.Str("eta", sent.Format(time.RFC3339))
		e.Int32("price", 12)
		e.Int32("5m", 7)
		e.Str("ttl", "2h")
	})
	stamp := binary.BigEndian.AppendUint64(nil, uint64(count(sent))) // #nosec G115 -- it is positive
	return bodyMessage("{}", 0, headers, wire.Property{Name: "timestamp", Raw: stamp})
}

func TestADurationTakesTheUnitOfItsTime(t *testing.T) {
	today := Text(time.Now().UTC().Format(time.RFC3339))
	want := map[string]Verdict{
		"finished - started > 2h":    Yes,
		"finished - started > 1d":    No,
		"started + 4h < finished":    No,
		"finished - $timestamp = 3h": Yes,
		"precise - started > 1h":     Damaged,
		"$sent + 2h IS NULL":         No,

		"NOW() - $sent BETWEEN 9d AND 264h":           Yes,
		"$sent BETWEEN NOW() - 9d AND NOW()":          No,
		"$sent BETWEEN '2020-01-01' AND NOW() - 9d":   Yes,
		"instant(eta) BETWEEN '2020-01-01' AND NOW()": Yes,
		"instant(ttl) <> NOW() - 1d":                  Unknown,
		"(NOW() - $sent) / 60 > 241h":                 No,
	}
	for length, verdict := range map[string]Verdict{"9d": Yes, "11d": No, "11D": No, "239h": Yes, "10d1h": No, "10.5d": No, "90s": Yes, "0s": Yes} {
		for _, around := range [][2]string{
			{"$timestamp < NOW() - ", ""}, {"$timestamp < now()-", ""}, {"$timestamp < NOW() + -", ""}, {"$timestamp < UTC() - ", ""},
			{"$sent + ", " < NOW()"}, {"$sent+", " < NOW()"}, {"", " + $sent < NOW()"}, {"NOW() - $sent > ", ""}, {"", " < NOW() - $time"},
			{"$received - $sent > ", ""}, {"started < NOW() - (1s + ", ")"}, {"seconds < NOW() - ", ""}, {"millis < UTC() - ", ""},
			{"millis < (NOW() - ", ") * 1000"}, {"millis < NOW() * 1000 - ", ""}, {"millis / 1000d + ", " < NOW()"},
			{"$sent < " + today + " - ", ""}, {"started + ", " < " + today}, {"instant(eta) < NOW() - ", ""}, {"UTC() - instant(eta) > ", ""},
		} {
			want[around[0]+length+around[1]] = verdict
		}
	}

	for _, unit := range []time.Duration{time.Second, time.Millisecond} {
		t.Run(unit.String(), func(t *testing.T) { expectVerdicts(t, tenDaysOld(unit), want) })
	}
	expectVerdicts(t, tenDaysOld(time.Second), map[string]Verdict{
		"JMSTimestamp < UTC() - 9d":          Yes,
		"UTC() - p.creation_time > 11d":      No,
		"JMSTimestamp / 1000d < NOW() - 11d": No,
	})
}

func TestElsewhereADurationIsANumberOrAName(t *testing.T) {
	expectVerdicts(t, tenDaysOld(time.Second), map[string]Verdict{
		"price = 12d":      Yes,
		"price + 30d = 42": Yes,
		"price - 2 = 10D":  Yes,
		"$size + 1d = 3":   Yes,
		"ttl = 2h":         Yes,
		"5m = 7":           Yes,
		"price + 5m = 19":  Yes,
		"started > (2h)":   Unknown,
		"$timestamp > 0d":  Yes,

		`started + "5m" - started = 7`:           Yes,
		"JMSTimestamp / 1000d < NOW() - 2592000": No,
		"$sent < NOW() - 9d * 86400":             Yes,
		"$sent < NOW() - 86400d":                 Yes,
		"$sent < NOW() - 30f":                    Yes,
		"$timestamp > 1700000000d":               Yes,
		"$timestamp % 60 < 60d":                  Yes,
		"(NOW() - $sent) / 86400 > 9d":           Yes,
	})
}

func TestADurationIsNotAKey(t *testing.T) {
	filter, err := Compile(`due < NOW() - 2h - 5m AND 5m > 1 AND due < NOW() - "1h"`)
	if err != nil {
		t.Fatal(err)
	}
	again, err := Compile(filter.String())
	if err != nil {
		t.Fatal(err)
	}

	if got, want := again.Keys(), []string{"due", "5m", "1h"}; !slices.Equal(got, want) {
		t.Errorf("%s: got %v, want %v", again, got, want)
	}
}

func seededTimeFilter(r *rand.Rand) string {
	one := func(of ...string) string { return of[r.IntN(len(of))] }
	var sum func(depth int) string
	sum = func(depth int) string {
		if depth == 0 || r.IntN(2) == 0 {
			return one("NOW()", "UTC()", "$sent", "$timestamp", "JMSTimestamp", "started", "millis", "eta", "instant(eta)", "$body.a", "$size",
				"1d", "30D", "2h", "-2h", "+7d", "5m", `"5m"`, "'7d'", "1w", "0d", "1000", "0", "1796137200", "'2026-01-01'", "true")
		}
		return one("(", "(", "- (") + sum(depth-1) + one(" + ", " - ", " - ", " * ", " / ", " % ") + sum(depth-1) + ")"
	}

	return sum(2) + one(" < "+sum(2), " >= "+sum(2), " <> "+sum(1), " BETWEEN "+sum(1)+" AND "+sum(1), " IN ("+sum(1)+", "+sum(1)+")", " IS NULL")
}

// Plans, links and hints pass a filter on in its canonical form.
func TestAFilterWithDurationsKeepsItsMeaningWhenPrinted(t *testing.T) {
	r := rand.New(rand.NewPCG(30, 0)) // #nosec G404 -- a seeded test
	m := tenDaysOld(time.Second)
	names := []archive.KeyCount{{Key: "millis", Tags: map[byte]uint64{'l': 1}}}
	now := time.Now()
	compile := func(text string) (*Filter, error) { return (&parser{lex: lexer{src: text}, now: now}).compile() }

	for range testtier.Pick(1000, 20_000) {
		text := seededTimeFilter(r)
		filter, err := compile(text)
		notes := Corrections(text)
		if err == nil {
			again, err := compile(filter.String())
			if err != nil || again.String() != filter.String() || again.Match(m, nil, new(Scratch)) != filter.Match(m, nil, new(Scratch)) {
				t.Errorf("%s is printed as %s, which is %v: %v", text, filter, again, err)
			}

			values := filter.NewValueSample()
			values.Add(m, nil)
			notes = append(filter.NearMisses(Evidence{Names: names, Values: values}), filter.LiveNotes()...)
		}

		for _, note := range notes {
			for _, offer := range note.Readings {
				if _, err := Compile(offer); err != nil {
					t.Errorf("%s offers %s: %v", text, offer, err)
				}
			}
		}
	}
}
