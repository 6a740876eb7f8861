package web

import (
	"encoding/binary"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/wire"
)

// Times are written as times, in the zone of the page.
func TestTimesInColumns(t *testing.T) {
	f := newFixture(t)
	f.add(message{headers: []byte{0, 0, 0, 13, 3, 'd', 'u', 'e', 'T', 0, 0, 0, 0, 0x6a, 0xe8, 0x43, 0x42}})
	f.get("/?cols=due&tz=Asia/Kolkata").want(http.StatusOK).
		wantText(`<time datetime="2026-11-02T08:01:06Z"><span class="day" hidden><span class="year">2026-</span>11-02 </span>13:31:06</time>`)
}

// The list may be about the time that messages were sent or died at: its column, its range and its
// histogram follow.
func TestTimesThatMessagesSay(t *testing.T) {
	f := newFixture(t)
	for i, sent := range []string{"2026-01-05T10:00:00Z", "2026-01-05T10:00:30Z", "2026-01-05T12:00:00Z"} {
		at, _ := time.Parse(time.RFC3339, sent)
		stamp := at.Unix()
		if i == 2 { // many clients write milliseconds
			stamp = at.UnixMilli()
		}
		f.add(message{key: fmt.Sprint("k", i), props: []wire.Property{{
			Name: "timestamp", Raw: binary.BigEndian.AppendUint64(nil, uint64(stamp)),
		}}})
	}
	f.add(message{key: "without"})
	page := f.get("/?time=sent&from=2026-01-05T10:00:10Z&to=2026-01-05T13:00:00Z").want(http.StatusOK)
	if got := strings.Join(page.rows(), " "); got != "3 2" {
		t.Errorf("sent in the range: %s, want 3 2", got)
	}
	page.wantText("2026-</span>01-05 </span>12:00:00</time>", "2 matching messages from 10:00:00 to")
	f.get("/?time=sent").want(http.StatusOK).wantText("3 arrivals from 10:00:00 to")
	f.get("/?time=never").want(http.StatusBadRequest)
	// An age is counted from now, and what was said of an earlier range goes.
	f.get("/?last=2h&to=2020-01-01").want(http.StatusOK).wantText("since ")
}

func TestAPresetEndsNow(t *testing.T) {
	f := newFixture(t)
	f.fill(10)

	// What the form sends after a click on a bar of the chart.
	const bar = "from=2026-03-01+12:00:02&to=2026-03-01+12:00:04"
	if got := len(f.get("/?" + bar).want(http.StatusOK).rows()); got != 2 {
		t.Fatalf("the bar has %d rows, want 2", got)
	}
	for preset, want := range map[string]int{"24h": 10, "7d": 10, "5m": 0, "2026-03-01T12:00:03Z": 7} {
		if got := len(f.get("/?last=" + preset + "&" + bar).want(http.StatusOK).rows()); got != want {
			t.Errorf("last=%s has %d rows, want %d", preset, got, want)
		}
	}
	f.get("/?typed=1&last=1h&"+bar).wantHeader("Location", "?from=1h")
}
