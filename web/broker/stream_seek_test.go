package broker

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/history"
)

func (c *client) recreateStream(t *testing.T) {
	t.Helper()
	_, err := c.QueueDelete("s", false, false, false)
	must(t, err)
	c.declare(t, "s", amqp.Table{"x-queue-type": "stream"})
	// A channel that published to the old stream may hear of its deletion late, and then confirms messages that it dropped.
	c.connect(t)
}

// readStream runs one start on the history in dir, and checks what the history has afterwards.
func (c *client) readStream(t *testing.T, dir string, cfg Config, want []string) {
	t.Helper()
	cfg.URL = c.url()
	cfg.Queue = "s"
	cfg.Mode = source.Stream
	cfg.History = openHistory(t, dir, history.Config{})
	r := run(t, cfg)
	r.untilKept(t, len(want))
	must(t, r.stop(t))
	if got := r.bodies(); !slices.Equal(got, want) {
		t.Fatalf("from %s with filter %v: got %v, want %v", cfg.Offset, cfg.StreamFilters, got, want)
	}
	must(t, cfg.History.Close())
}

func TestNodeStreamRecreatedWhileItIsRead(t *testing.T) {
	t.Parallel()
	c, want := stream(t, 50)
	p, through := via(t, c.url())
	r := run(t, Config{URL: through, Queue: "s", Mode: source.Stream, Offset: "first"})
	r.untilStored(t, 50)
	p.refuse(true) // so that the new stream is full before the reader is back
	c.recreateStream(t)
	want = append(want, c.publish(t, "", "s", 0, 80)...) // the same bytes at the same offsets
	p.refuse(false)
	r.untilStored(t, 130)
	r.untilNote(t, "deleted and declared again")
	if got := r.bodies(); !slices.Equal(got, want) {
		t.Errorf("%v", got)
	}
}

func TestNodeStreamRecreatedBetweenStarts(t *testing.T) {
	t.Parallel()
	c, want := stream(t, 50)
	dir := filepath.Join(t.TempDir(), "history")
	c.readStream(t, dir, Config{Offset: "first"}, want)
	for _, n := range []int{80, 10} { // longer than what was read, then shorter
		c.recreateStream(t)
		want = append(want, c.publish(t, "", "s", len(want), n)...)
		c.readStream(t, dir, Config{Offset: "first"}, want)
	}
	want = append(want, c.publish(t, "", "s", len(want), 1)...)
	c.readStream(t, dir, Config{Offset: "first"}, want)
}

func TestNodeStreamOffsetPastTheEnd(t *testing.T) {
	t.Parallel()
	c, _ := stream(t, 50)
	r := run(t, Config{URL: c.url(), Queue: "s", Mode: source.Stream, Offset: "1000"})
	r.untilState(t, source.Consuming)
	r.untilNote(t, "Offset 1000 is past the end of the stream. Reading starts with the next message, at offset 50.")
	want := c.publish(t, "", "s", 50, 20)
	r.untilStored(t, 20)
	if got := r.bodies(); !slices.Equal(got, want) {
		t.Errorf("%v", got)
	}
}

func TestNodeStreamEarlierOffsetFillsTheHistory(t *testing.T) {
	t.Parallel()
	c, all := stream(t, 60)
	dir := filepath.Join(t.TempDir(), "history")
	c.readStream(t, dir, Config{Offset: "40"}, all[40:])
	later := c.publish(t, "", "s", 60, 5)
	want := slices.Concat(all[40:], all[:40], later)
	c.readStream(t, dir, Config{Offset: "first"}, want)
	want = append(want, c.publish(t, "", "s", 65, 1)...)
	c.readStream(t, dir, Config{Offset: "first"}, want)
}

func TestNodeStreamNewFilterFillsTheHistory(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "s", amqp.Table{"x-queue-type": "stream"})
	for _, body := range strings.Fields("a1 b1 c1 a2 b2 c2 a3") {
		confirm, err := c.PublishWithDeferredConfirm("", "s", false, false, amqp.Publishing{
			Headers: amqp.Table{streamFilterKey: body[:1]}, Body: []byte(body),
		})
		must(t, err)
		confirm.Wait()
	}
	dir := filepath.Join(t.TempDir(), "history")
	c.readStream(t, dir, Config{Offset: "first", StreamFilters: []string{"a"}}, strings.Fields("a1 a2 a3"))
	c.readStream(t, dir, Config{Offset: "first", StreamFilters: []string{"a", "b"}}, strings.Fields("a1 a2 a3 b1 b2"))
	c.publish(t, "", "s", 0, 1)
	c.readStream(t, dir, Config{Offset: "first"}, strings.Fields("a1 a2 a3 b1 b2 c1 c2 1"))
}

func TestNodeCompatStreamShowsTheGapOfCompressedEntries(t *testing.T) {
	t.Parallel()
	c, _ := stream(t, 1)
	// This is how the stream protocol's reader writes a sub-entry of five gzipped messages.
	c.node.Eval(t, fmt.Sprintf(`{ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"%s">>, queue, <<"s">>)),
		osiris:write(amqqueue:get_pid(Q), undefined, 1, {batch, 5, 1, 4, zlib:gzip(<<"five">>)}).`, c.vhost))
	c.publish(t, "", "s", 6, 1)
	r := run(t, Config{URL: c.url(), Queue: "s", Mode: source.Stream, Offset: "first"})
	r.untilStored(t, 2)
	if c.node.AtLeast(4, 0) {
		r.untilNote(t, "offsets 1–5. Likely cause: a stream client published them as compressed sub-entries")
		return
	}
	// RabbitMQ 3.10 fails on the entry instead of skipping it.
	r.untilNote(t, "skipped, the last at offset 1")
	r.untilNote(t, "offsets 2–5. Likely cause: retention removed them, or a stream client published them as compressed")
}

func TestStreamHasNoGapWhereDeliveriesAreLate(t *testing.T) {
	for name, test := range map[string]struct {
		stall  time.Duration
		warned bool
	}{
		"a short stall gives no warning": {time.Second, false},
		"a delivery clears the warning":  {3 * observeEvery, true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				deliveries := make(chan func(), 1)
				s := &script{product: "RabbitMQ", version: "4.2.5", queueType: "stream", waiting: 1}
				s.consume = func(c *scriptConn, tag string, _ uint16, _ []byte) {
					deliveries <- func() {
						c.deliver(tag, false, encode.Table(func(e *encode.Encoder) { e.Int64(streamOffsetKey, 0) }))
					}
				}
				c, stop := s.start(t, Config{Mode: source.Stream, Offset: "first"})
				defer stop()

				deliver := <-deliveries
				time.Sleep(test.stall)
				synctest.Wait()
				if notes := c.Status().Notes; (len(notes) > 0) != test.warned {
					t.Errorf("notes during the stall: %q", notes)
				}

				deliver()
				synctest.Wait()
				if st := c.Status(); st.Stored != 1 || len(st.Notes) > 0 {
					t.Errorf("%d stored, with the notes %q", st.Stored, st.Notes)
				}
			})
		})
	}
}

func TestStreamShowsAGapAtItsEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &script{product: "RabbitMQ", version: "4.2.5", waiting: 7}
		s.consume = deliverOnce(false, encode.Table(func(e *encode.Encoder) { e.Int64(streamOffsetKey, 0) }))
		c, stop := s.start(t, Config{Mode: source.Stream, Offset: "first"})
		defer stop()
		time.Sleep(3 * observeEvery)
		synctest.Wait()
		if notes := c.Status().Notes; len(notes) != 1 || !strings.Contains(notes[0], "offsets 1–6") {
			t.Errorf("notes: %q", notes)
		}
	})
}

// A query ends when it has caught up, so it must know of the gap by then, also if the broker counts it late.
func TestStreamShowsAGapAtItsEndBeforeItHasCaughtUp(t *testing.T) {
	for lag := time.Duration(0); lag < tailPatience; lag += whileReading {
		synctest.Test(t, func(t *testing.T) {
			countedAt := time.Now().Add(lag)
			s := &script{product: "RabbitMQ", version: "4.2.5", queueType: "stream"}
			s.counted = func(*scriptConn) {
				if !time.Now().Before(countedAt) {
					s.waiting = 7
				}
			}
			c, stop := s.start(t, Config{Mode: source.Stream, Offset: "first"})
			defer stop()

			until(t, "it has caught up", func() bool { return !c.Status().Behind })
			if notes := c.Status().Notes; len(notes) != 1 || !strings.Contains(notes[0], "offsets 0–6") {
				t.Errorf("counted after %s: notes: %q", lag, notes)
			}
		})
	}
}
