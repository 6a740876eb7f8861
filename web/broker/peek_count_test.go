package broker

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestACountThatIsRefusedAdvisesAFilter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &script{product: "RabbitMQ", version: "4.2.6", readOnly: true, queueType: "classic"}
		c, _ := s.start(t, Config{Snapshot: true, CountOnly: true, ExitOnError: true}) // it ends by itself
		time.Sleep(time.Second)
		synctest.Wait()

		if got := c.Status().Error; !strings.Contains(got, "add a filter") {
			t.Errorf("got the error %q, want it to advise a filter", got)
		}
	})
}
