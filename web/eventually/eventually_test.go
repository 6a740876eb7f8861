package eventually

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

type recorder struct {
	testing.TB
	failure string
}

func (r *recorder) Fatalf(format string, args ...any) { r.failure = fmt.Sprintf(format, args...) }

func TestAFailureHasTheLastValue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &recorder{TB: t}
		polls := 0
		get := func() string {
			polls++
			return fmt.Sprint("poll ", polls)
		}

		for name, wait := range map[string]func(){
			"Equal":    func() { Equal(r, time.Minute, "the end", get, "done") },
			"Contains": func() { Contains(r, time.Minute, "the end", get, "done") },
		} {
			wait()
			if !strings.Contains(r.failure, fmt.Sprint("the end\nlast value: poll ", polls)) {
				t.Errorf("%s after %d polls: %q", name, polls, r.failure)
			}
		}
	})
}

func TestASlowPollIsNotTheLast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		polls := 0
		Equal(t, time.Second, "the second poll", func() int {
			time.Sleep(time.Minute)
			polls++
			return polls
		}, 2)
	})
}
