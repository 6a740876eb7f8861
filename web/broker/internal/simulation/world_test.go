package simulation

import (
	"context"
	"fmt"
	"math/rand/v2"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker"
)

// simReader is a way to open the queue.
type simReader string

const (
	simAsking   simReader = "asking"
	simScripted simReader = "scripted" // it needs a flag where a read costs a delivery
	simSnapshot simReader = "snapshot"
	simPeeking  simReader = "peek" // only in scenarios
)

// simulation runs the real Consumer against a simBroker in virtual time. Its methods are the steps of a history.
type simulation struct {
	t      *testing.T
	broker *simBroker
	kind   simReader
	began  time.Time

	reader  *broker.Consumer // nil until open
	archive *archive.Archive
	stop    func()

	// The broker's mu guards the rest.
	log       []string
	broken    bool
	counted   bool // a lost connection has cost a delivery, so the reader reads again only on request
	cutReads  int  // of a quorum queue
	worker    *simWorker
	wasCutOff bool // so the reader cannot know that the ready messages are the stored ones
	simUse
	simEvidence
}

func simulate(t *testing.T, setup simSetup, kind simReader, history func(*simulation)) {
	// All timers of a bubble share one context of the race detector, which crashes if two threads run timers at once
	// (Go issue 78156). It finds races on one thread too.
	if info, ok := debug.ReadBuildInfo(); ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"}) {
		defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	}

	synctest.Test(t, func(t *testing.T) {
		b := &simBroker{simSetup: setup}
		b.queue = b.newQueue(simQueueName, nil)
		if !setup.Unbound {
			b.queue.bindings[simBinding{simExchange, simKey}] = true
		}
		s := &simulation{t: t, broker: b, kind: kind, began: time.Now(), stop: func() {}}
		s.stored = map[string]int{}
		b.fail = s.fail
		b.onRead = s.checkConsent

		defer s.end()
		history(s)
	})
}

// note adds to the log, which a failure prints. It needs mu.
func (s *simulation) note(format string, args ...any) {
	s.log = append(s.log, fmt.Sprintf("%7.2f  ", time.Since(s.began).Seconds())+fmt.Sprintf(format, args...))
}

// fail reports the first broken invariant. It needs mu.
func (s *simulation) fail(format string, args ...any) {
	if !s.broken {
		s.note("BROKEN: "+format, args...)
		s.t.Errorf("%s reader, %+v\n%s", s.kind, s.broker.simSetup, strings.Join(s.log, "\n"))
	}
	s.broken = true
}

func (s *simulation) step(change func(), format string, args ...any) {
	s.broker.do(func() {
		s.note(format, args...)
		change()
	})
}

// wait lets time pass, and checks the invariants meanwhile.
func (s *simulation) wait(d time.Duration) {
	const checkEvery = 100 * time.Millisecond
	for ; d > 0 && !s.t.Failed(); d -= checkEvery {
		time.Sleep(min(d, checkEvery))
		synctest.Wait()
		if s.reader != nil {
			status := s.reader.Status()
			s.broker.do(func() { s.check(status) })
		}
	}
}

func (s *simulation) open() {
	s.archive = archive.New(archive.Config{})
	cfg := broker.Config{
		URL: "amqp://127.0.0.1:1/", Queue: simQueueName, Archive: s.archive,
		Adaptive: s.kind != simPeeking, Asks: s.kind == simAsking, Snapshot: s.kind == simSnapshot,
		ModeConsents:          s.kind == simSnapshot,
		AcceptRedeliveryCount: s.broker.CountAccepted,
	}
	if s.kind == simAsking { // as an explorer; a script takes the path of an unshared connection
		cfg.Hosts = &broker.Hosts{}
	}
	if !s.broker.NoAPI {
		cfg.ManagementURL = "http://127.0.0.1:1"
	}
	cfg.Network = &broker.Network{Dial: s.broker.dial, Management: s.broker, Random: s.jitter}
	reader, err := broker.New(cfg)
	must(s.t, err)

	s.step(s.noteOpening, "open")
	ctx, cancel := context.WithCancel(s.t.Context())
	done := make(chan error)
	go func() { done <- reader.Run(ctx) }()
	s.reader = reader
	s.stop = func() {
		cancel()
		err := <-done
		if !s.refusedAtOpening() && !s.gaveUp() {
			must(s.t, err)
		}
	}
}

// jitter depends only on the virtual time, which the seed fixes. From one generator, the reader and its copy would draw
// in the order of their goroutines.
func (s *simulation) jitter() float64 {
	return rand.New(rand.NewPCG(uint64(time.Since(s.began)), 0)).Float64() // #nosec G404 G115 -- seeded on purpose
}

func (s *simulation) end() {
	s.stop()
	time.Sleep(time.Second + s.broker.ReplyTime)
	s.broker.do(func() {
		s.broker.ended = true
		for _, c := range s.broker.conns {
			if !c.closed {
				s.fail("a connection is left open")
				c.drop()
			}
		}
	})
	time.Sleep(s.broker.ReplyTime)
}

func (s *simulation) publish(exchange string, n int) {
	s.step(func() { s.broker.publish(exchange, n) }, "publish %d to %q", n, exchange)
}

func (s *simulation) publishElsewhere(n int) {
	s.step(func() {
		for range n {
			s.broker.elsewhere = append(s.broker.elsewhere, time.Now())
		}
	}, "publish %d to another queue", n)
}

// trickle publishes n messages one by one.
func (s *simulation) trickle(exchange string, n int, every time.Duration) {
	s.step(func() {}, "publish %d to %q, one every %s", n, exchange, every)
	for range n {
		s.broker.do(func() { s.broker.publish(exchange, 1) })
		s.wait(every)
	}
}

func (s *simulation) publishDuringCount(exchange string, n int) {
	b := s.broker
	s.step(func() {
		b.duringCount = func() {
			b.publish(exchange, n)
			s.racedAt = time.Now()
		}
	}, "publish %d to %q during the next count", n, exchange)
}

func (s *simulation) subscribe(prefetch int, job time.Duration) {
	s.stopWorker()
	s.step(func() {
		s.worker = s.broker.newWorker(prefetch, job)
		s.broker.queue.consumers = append(s.broker.queue.consumers, &s.worker.simConsumer)
	}, "a worker subscribes with prefetch %d and jobs of %s", prefetch, job)
}

func (s *simulation) poll(batch int, job time.Duration) {
	s.stopWorker()
	s.step(func() {
		s.worker = s.broker.newWorker(batch, job)
		s.worker.polls = true
		s.worker.poll()
	}, "a worker polls for %d at a time, with jobs of %s", batch, job)
}

func (s *simulation) stopWorker() {
	if s.worker != nil {
		s.step(func() {
			s.worker.leave()
			s.noteDeparture()
		}, "the worker stops")
	}
}

func (s *simulation) trace(on bool) { s.step(func() { s.broker.tracing = on }, "tracing: %t", on) }

func (s *simulation) slow(faults simFaults) {
	s.step(func() { s.broker.faults = faults }, "%+v", faults)
}

func (s *simulation) useAMQP10(on bool) {
	s.step(func() { s.broker.amqp10 = on }, "the publisher speaks AMQP 1.0: %t", on)
}

func (s *simulation) publishTwins(on bool) {
	s.step(func() { s.broker.identical = on }, "messages are identical: %t", on)
}

func (s *simulation) purge() { s.step(s.broker.purge, "purge") }

// disconnect cuts the reader off. The outage goes on beside the next steps.
func (s *simulation) disconnect(outage time.Duration) {
	b := s.broker
	s.step(func() {
		b.down = true
		s.wasCutOff = true
		s.counted = s.counted || (b.Quorum && b.queue.unacked > 0)
		if b.Quorum && (slices.ContainsFunc(b.published, (*simMessage).heldByReader) || b.awaitsConsume()) {
			s.cutReads++
		}
		for _, c := range b.conns {
			c.drop()
		}
		b.after(outage, func() { b.down = false })
	}, "the reader is cut off for %s", outage)
}

// consent presses the button that reads the backlog, if the page has it.
func (s *simulation) consent() (pressed bool) {
	synctest.Wait()
	switch status := s.reader.Status(); {
	case status.Scan.Asking:
		s.press(source.AcceptCount)
	case status.Following != nil && status.Following.ReadOffered:
		s.press(source.ReadBacklog)
	case status.Refreshable() && status.Error == "" && s.kind != simSnapshot && !s.refusedReads():
		s.press(source.Refresh)
	default:
		return false
	}
	return true
}

func (s *simulation) press(button source.PeekAction) {
	s.step(s.noteConsent, "the user presses %q", button)
	if err := s.reader.Peek(button); err != nil {
		s.broker.do(func() { s.fail("the button was offered, but %v", err) })
	}
}

// stopWorkerDuringCount lets the next count overtake the requeue of what the worker holds.
func (s *simulation) stopWorkerDuringCount() {
	s.step(func() {
		s.broker.duringCount = s.worker.leave
		s.noteDeparture()
	}, "the worker stops during the next count")
}
