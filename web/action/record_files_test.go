package action

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestRanSinceFindsOnlyRecentActionsOnTheQueue(t *testing.T) {
	dir := t.TempDir()
	began := time.Date(2026, 5, 1, 12, 0, 0, 0, time.UTC)
	action := filepath.Join(dir, "20260501-120000-abcd")
	if err := os.Mkdir(action, 0o700); err != nil {
		t.Fatal(err)
	}
	record := `{"format":1,"id":"20260501-120000-abcd","verb":"delete","vhost":"shop","queue":"parked",
		"started":"2026-05-01T12:00:00Z","runs":[{"verb":"delete","ended":"2026-05-01T12:05:00Z"}]}`
	if err := os.WriteFile(filepath.Join(action, "action.json"), []byte(record), 0o600); err != nil {
		t.Fatal(err)
	}

	for name, c := range map[string]struct {
		dir, vhost, queue string
		since             time.Time
		want              bool
	}{
		"the same second": {dir, "shop", "parked", began, true},
		"another zone":    {dir, "shop", "parked", began.Add(-time.Second).In(time.FixedZone("", 2*3600)), true},
		"it was running":  {dir, "shop", "parked", began.Add(5 * time.Minute), true},
		"too old":         {dir, "shop", "parked", began.Add(5*time.Minute + time.Second), false},
		"another queue":   {dir, "shop", "orders", began, false},
		"another vhost":   {dir, "/", "parked", began, false},
		"no journal":      {filepath.Join(dir, "missing"), "shop", "parked", began, false},
	} {
		if got := RanSince(c.dir, c.vhost, c.queue, c.since); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
