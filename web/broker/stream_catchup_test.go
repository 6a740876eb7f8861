package broker

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/source"
)

func TestStreamIsNotCaughtUpOnAStaleCount(t *testing.T) {
	const messages = 5
	for name, test := range map[string]struct {
		counted    uint32
		stallsAt   int64
		stall      time.Duration
		endIsKnown bool
	}{
		"none counted":            {stall: time.Second},
		"some counted":            {counted: 2, stallsAt: 3, stall: time.Second},
		"a query, none counted":   {stall: 5 * time.Second, endIsKnown: true},
		"a query, on a slow disk": {counted: messages, stall: 5 * time.Second, endIsKnown: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				deliver := func(c *scriptConn, tag string, offset int64) {
					c.deliver(tag, false, encode.Table(func(e *encode.Encoder) { e.Int64(streamOffsetKey, offset) }))
				}
				rest := make(chan func(), 1)
				s := &script{product: "RabbitMQ", version: "4.2.5", queueType: "stream", waiting: test.counted}
				s.consume = func(c *scriptConn, tag string, _ uint16, _ []byte) {
					for offset := range test.stallsAt {
						deliver(c, tag, offset)
					}
					rest <- func() {
						for offset := test.stallsAt; offset < messages; offset++ {
							deliver(c, tag, offset)
						}
					}
				}

				cfg := Config{Mode: source.Stream, Offset: "first"}
				if test.endIsKnown {
					cfg.Writer = discardingWriter{}
					cfg.Snapshot, cfg.ExitOnError = true, true
					s.probed = func(c *scriptConn) { deliver(c, probeTag, messages-1) }
				}
				c, stop := s.start(t, cfg)
				defer stop()

				deliverRest := <-rest
				time.Sleep(test.stall)
				synctest.Wait()
				if !c.Status().Behind {
					t.Error("it has caught up during the stall")
				}

				deliverRest()
				until(t, "it has caught up", func() bool { return !c.Status().Behind })
			})
		})
	}
}
