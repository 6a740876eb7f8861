package query

import (
	"fmt"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
)

// failedMessages has 6,000 failures of six causes, some with text that a filter must escape, and 1,000
// messages that did not fail. They fill several segments, so that columns answer too.
func failedMessages() archive.Snapshot {
	texts := []string{"order %d not found", "it's \"%d\" \\ 100%%", "caf\xe9\x00 \u202e%d", "%d", "true %d", "\nsecond line %d"}
	var all []testMessage
	for i := range 7000 {
		all = append(all, testMessage{received: time.Unix(1_800_000_000, 0), table: encode.Table(func(e *encode.Encoder) {
			if kind := i % 7; kind < len(texts) {
				e.Str("exception-type", "Shop.Failure")
				e.Str("exception-message", fmt.Sprintf(texts[kind], i))
				e.Int64("failed-at", 1_796_115_600_000+int64(i)*1000)
			}
		})})
	}
	return archived(archive.Config{MaxBytes: 8 << 20}, all...)
}

func TestCausesAreSelectedByTheirFilters(t *testing.T) {
	s := failedMessages()
	axis := Axis{Start: time.Unix(1_796_115_600, 0), Width: time.Hour, Bars: 2}
	causes, err := Parts{{compile(t, ""), s, PageRequest{}}}.Causes(t.Context(), nil, axis, 0)
	if err != nil || causes.Matched != 7000 || causes.Failed != 6000 || len(causes.Groups) != 6 {
		t.Fatalf("%v: %+v", err, causes)
	}
	for cause, g := range causes.Groups {
		n, err := compile(t, cause.Filter()).Count(t.Context(), s, PageRequest{})
		if err != nil || n.Matched != 1000 || g.Count != 1000 || g.Bars[0]+g.Bars[1] != 1000 || g.Example < 6994 {
			t.Errorf("%s selects %d of %+v: %v", cause.Filter(), n.Matched, g, err)
		}
	}
}

func TestFailureProperties(t *testing.T) {
	s := failedMessages()
	for filter, want := range map[string]uint64{
		"$failure.reason":                              6000,
		"$failure.type IS NULL":                        1000,
		"$failure.convention = wolverine":              6000,
		"$failure.message LIKE 'order 7 %'":            1,
		"$failure.template = 'order # not found'":      1000,
		"$failure.time < '2026-12-01T09:00:07Z'":       6,
		"$time < '2026-12-01T09:00:07Z'":               6,
		"$time = 1800000000":                           1000,
		"$failure.attempts > 0 OR $failure.queue <> a": 0,
	} {
		if n, err := compile(t, filter).Count(t.Context(), s, PageRequest{}); err != nil || n.Matched != want {
			t.Errorf("%s matches %d, want %d: %v", filter, n.Matched, want, err)
		}
	}
}

func TestLostMessagesAreNotKnownToLackAFailure(t *testing.T) {
	s, all, lost := withLostSegment(&testMessage{received: testTime, table: encode.Table(func(e *encode.Encoder) {
		e.Str("exception-type", "Shop.Failure")
		e.Str("exception-message", "no such order")
		e.Int64("failed-at", 1_796_115_600_000)
	})})

	causes, err := Parts{{compile(t, ""), s, PageRequest{}}}.Causes(t.Context(), nil, Axis{}, 0)
	if err != nil || causes.Failed != all-lost || causes.Unrecorded != 0 {
		t.Errorf("%d failed and %d record no failure, want %d and 0: %v", causes.Failed, causes.Unrecorded, all-lost, err)
	}

	for _, filter := range []string{"$failure.reason IS NULL", "exception-message = other"} {
		n, err := compile(t, filter).Count(t.Context(), s, PageRequest{})
		if err != nil || n.Matched != 0 || n.Damaged != lost {
			t.Errorf("%s matches %d and leaves %d undecided, want 0 and %d: %v", filter, n.Matched, n.Damaged, lost, err)
		}
	}
}
