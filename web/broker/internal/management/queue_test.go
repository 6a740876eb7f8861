package management

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

func TestQueue_IsPrivate(t *testing.T) {
	const bounded = `"arguments": {"x-max-length": 1, "x-max-length-bytes": 1, "x-overflow": "drop-head"}`
	for listed, want := range map[string]bool{
		`{"name": "amq.gen-a", "exclusive": true, ` + bounded + `}`: true,
		`{"name": "headerglass.copy.A", ` + bounded + `}`:           true,
		`{"name": "amq.gen-a", ` + bounded + `}`:                    false,
		`{"name": "orders", "exclusive": true, ` + bounded + `}`:    false,
		`{"name": "headerglass.copy.orders"}`:                       false,
	} {
		var q Queue
		if err := json.Unmarshal([]byte(listed), &q); err != nil {
			t.Fatal(err)
		}
		if private, routedAsCopy := q.IsPrivate(), new(Listing).queue(&q).Copy; private != want || routedAsCopy != want {
			t.Errorf("%s: got private %t and copy %t, want %t", listed, private, routedAsCopy, want)
		}
	}
}

func decodeQueue(t *testing.T, listed string) *Queue {
	t.Helper()
	var q Queue
	if err := json.Unmarshal([]byte(listed), &q); err != nil {
		t.Fatal(err)
	}
	return &q
}

func TestFirstMessageIsDatedInItsPublishersUnit(t *testing.T) {
	sent := time.Unix(1796119200, 0)
	for stamp, want := range map[string]time.Time{
		"1796119200": sent, "1796119200000": sent, "1796119200000000": sent, "1796119200000000000": sent,
		"null": {}, `""`: {}, "0": {}, "7": {}, "-62135596800": {}, "99999999999": {}, "18446744073709551615": {},
		"639317160000000000": {}, "134405928000000000": {}, // .NET's ticks, and a Windows file time
	} {
		q := decodeQueue(t, `{"messages_ready": 1, "head_message_timestamp": `+stamp+`}`)
		if got := q.Describe(nil).FirstSent; !got.Equal(want) {
			t.Errorf("%s: got %v, want %v", stamp, got, want)
		}
	}

	byPriority := decodeQueue(t, `{"messages_ready": 9, "arguments": {"x-max-priority": 5}, "head_message_timestamp": 1796119200}`)
	if got := byPriority.Describe(nil).FirstSent; !got.IsZero() {
		t.Errorf("a priority queue has a first message of %v", got)
	}

	emptied := decodeQueue(t, `{"messages_ready": 0, "head_message_timestamp": 1796119200}`)
	if got := emptied.Describe(nil).FirstSent; !got.IsZero() {
		t.Errorf("an empty queue has a first message of %v", got)
	}
}

func TestLookingAtMessagesIsNoPolling(t *testing.T) {
	for stats, want := range map[string]bool{
		`"get_details": {"rate": 2}`:                             false,
		`"ack_details": {"rate": 2}`:                             false,
		`"get_details": {"rate": 2}, "ack_details": {"rate": 2}`: true,
		`"get_no_ack_details": {"rate": 2}`:                      true,
		`"get_empty_details": {"rate": 2}`:                       true,
	} {
		if got := decodeQueue(t, `{"message_stats": {`+stats+`}}`).Describe(nil).Polled; got != want {
			t.Errorf("%s: got polled %t, want %t", stats, got, want)
		}
	}
}

func TestIsCopyName(t *testing.T) {
	name := NewCopyName()
	for candidate, want := range map[string]bool{
		name: true, name + InletSuffix: true, name + OutletSuffix: true, name + GuardSuffix: true,
		name + ".dlq": false, CopyPrefix + "orders.in": false, CopyPrefix + "ORDERS": false, "x" + name: false,
	} {
		if IsCopyName(candidate) != want {
			t.Errorf("%s: want %v", candidate, want)
		}
	}
}

func TestHiddenMessagesAreWhatTheTotalHasMore(t *testing.T) {
	const counts = `"messages": 9, "messages_ready": 2, "messages_unacknowledged": 1`
	for listed, want := range map[string]source.Hidden{
		`{"type": "quorum", ` + counts + `, "messages_dlx": 4, "messages_delayed": 2}`: {Unrouted: 4, Delayed: 2},
		`{"type": "quorum", ` + counts + `}`:                                           {Either: 6},
		`{"type": "quorum", "messages": 3, "messages_ready": 3}`:                       {},
		`{"type": "quorum", "messages": 3}`:                                            {},
		`{"type": "stream", ` + counts + `}`:                                           {},
	} {
		if got := decodeQueue(t, listed).Describe(nil).Hidden; got != want {
			t.Errorf("%s: got %+v, want %+v", listed, got, want)
		}
	}
}

func TestDeadLettersOnTheirWayAreNotHidden(t *testing.T) {
	samples := func(latestFirst string) string {
		return `{"samples": [{"sample": ` + strings.ReplaceAll(latestFirst, " ", `}, {"sample": `) + `}]}`
	}
	for _, tc := range []struct {
		totals, ready string
		want          uint64
	}{
		{"9 9 9 0", "3 9 9 0", 6},
		{"9 9 9 9", "3 3 3 3", 6},
		{"9 20 40 50", "3 15 38 50", 6},
		{"9 3 12 5", "3 3 3 3", 0},
		{"9 15 3 3", "3 3 3 3", 0},
		{"9 2 4 3", "3 2 4 3", 0},
	} {
		q := decodeQueue(t, `{"type": "quorum", "messages": 9, "messages_ready": 3, "messages_dlx": 6, "messages_details": `+samples(tc.totals)+
			`, "messages_ready_details": `+samples(tc.ready)+`, "messages_unacknowledged_details": `+samples("0 0 0 0")+`}`)
		if got := q.Hidden().Count(); got != tc.want {
			t.Errorf("%+v: %d are hidden", tc, got)
		}
	}
}
