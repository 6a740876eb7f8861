package dial

import (
	"testing"
	"time"
)

func TestLastHeard_BytesThatWaitedProveNothing(t *testing.T) {
	const heartbeat = 10 * time.Second
	start := time.Unix(1_800_000_000, 0)
	at := func(second int) time.Time { return start.Add(time.Duration(second) * time.Second) }

	for name, tc := range map[string]struct {
		reads     []int // in seconds
		failed    bool
		now, want int
	}{
		"an orderly end":                    {[]int{0, 5, 15}, false, 17, 17},
		"a broker that has gone silent":     {[]int{0, 5}, true, 20, 5},
		"frames wait, and then the end":     {[]int{0, 5, 65, 65, 66}, true, 66, 5},
		"connection.close waits":            {[]int{0, 5, 65}, false, 65, 5},
		"a timer notices before any read":   {[]int{0, 5}, false, 65, 5},
		"suspended again while catching up": {[]int{0, 5, 65, 125}, true, 125, 5},
		"the connection has survived":       {[]int{0, 5, 22, 27, 32}, true, 33, 32},
	} {
		var heard lastHeard
		for _, second := range tc.reads {
			heard.note(at(second), heartbeat)
		}
		if got := heard.endedAt(at(tc.now), tc.failed, heartbeat); !got.Equal(at(tc.want)) {
			t.Errorf("%s: it ended after %v, want %d s", name, got.Sub(start), tc.want)
		}
	}
}
