package query

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
)

func TestTimesCompareAsThePageShowsThem(t *testing.T) {
	at := time.Date(2026, 12, 1, 15, 0, 0, 250e6, time.UTC)
	m := archivedOne(t, testMessage{received: at, table: encode.Table(func(e *encode.Encoder) {
		e.Timestamp("sent", at.Unix())
		e.Timestamp("ms", at.UnixMilli())
		e.Timestamp("ns", at.UnixNano())
		e.Timestamp("never", 253402300799999)
		e.Timestamp("old", 1_000_000_000_000)
	})})

	checkVerdicts(t, m, []verdictCase{
		{"sent = '2026-12-01 15:00:00 UTC'", Yes},
		{"sent = 2026-12-01 15:00:00 UTC AND ms", Yes},
		{"sent = 2026-12-01 15:00:00 AND ms", Yes},
		{"sent = 2026-12-01 16:00:00 CET", Yes},
		{"sent = 2026-12-01 12:00:00 UTC-03", Yes},
		{"sent = 2026-12-01 20:45:00 UTC+0545", Yes},
		{"sent = 2026-12-01T17:00:00+02:00 AND ms", Yes},
		{"sent IN (2026-12-01T17:00:00+0200)", Yes},
		{"sent BETWEEN 2026-12-01T16:00+02:00 AND 2026-12-01T16:30+02:00", No},
		{"sent BETWEEN 2026-12-01 14:00 AND 2026-12-01 15:00", Yes},
		{"sent != '2026-12-01 09:00:00 CST'", Unknown},
		{"ms >= 2026-12-02", No},
		{"ms = 2026-12-01 15:00:00 UTC", Yes},
		{"ms > 2026-12-01 15:00:00 UTC", No},
		{"ms > 2026-12-01T15:00:00Z", Yes},
		{"ms = 2026-12-01 15:00:00.25 UTC", Yes},
		{fmt.Sprint("ms = ", at.UnixMilli()), Yes},
		{"ns < 2026-12-02", Yes},
		{"never > 2026-12-02", Yes},
		{"old > NOW() - 60", No},
		{"old > NOW() * 100", Yes},
		{"$received = 2026-12-01 15:00:00 UTC", Yes},
		{"$received = 2026-12-01T15:00:00Z", No},
	})
}

func TestNowAdvancesForLiveMessages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		matcher := compile(t, "$received < NOW() - 60").Matcher(nil, nil)
		a := archive.New(archive.Config{})
		appendMessage(a.Writer(), &testMessage{received: time.Now()})
		time.Sleep(time.Hour)

		var got []Verdict
		for m := range NewMemos(a).Snapshot().Forward(0) {
			got = append(got, matcher.MatchLive(m), matcher.Match(a.Snapshot(), m.Message))
		}
		if fmt.Sprint(got) != "[yes no]" {
			t.Errorf("MatchLive and Match say %v, want [yes no]", got)
		}
	})
}
