package broker

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/preflight"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

// tracker keeps the slow part of the status and logs its changes.
type tracker struct {
	c   *Consumer
	log *slog.Logger // for what the status says too

	mu       sync.Mutex
	s        source.Status
	succeeds uint64 // sessions that came to read
	// lostAt is when the last session that came to read ended; zero: none has.
	lostAt   time.Time
	troubled bool   // see consuming
	stored   uint64 // when the session came to read
	notes    []string
	waits    bool // see standby

	copy       *copyReport // nil until a copy is bound
	copyLostAt time.Time   // when its queue was last seen at its length limit, or to have dropped messages

	offer     *source.CopyOffer // see describeOffer
	missingAt time.Time         // since when every attempt has found no queue or exchange; zero after another failure

	undeliverableAt int64 // the offset of the last message that Status.Undeliverable counts

	releaseNote   release
	elsewhereNote string
	reached       uint64 // how many messages peek held when it last requeued
	afterBacklog  uint64 // see noteBacklog
	hasRead       bool   // a session has come to read; unlike succeeds, it is never reset

	read       reading.LastRead
	readCounts bool // another read would count as a delivery

	managementDown bool
	follows        bool // the session holds nothing between its passes
	lent           bool // to an action
}

func newTracker(c *Consumer) *tracker {
	t := &tracker{c: c, log: statusLog(c.cfg.Logger), s: source.Status{
		State: source.Idle, Since: c.now(), Mode: c.cfg.Mode, URL: c.dialer.String(), VHost: c.dialer.VHost(),
		Name: c.cfg.Queue, Queue: c.cfg.Queue, Window: uint64(c.cfg.Window),
		StreamFilters: c.cfg.StreamFilters, Behind: c.cfg.Mode == source.Stream && c.offset.word != "next",
	}}
	if c.cfg.Mode == source.Copy {
		t.s.Name = cmp.Or(c.cfg.Exchange, c.cfg.Queue)
		t.s.Queue = ""
	}
	if c.cfg.AllTraffic {
		t.s.Name = source.AllTrafficName
		t.s.AllTraffic = &source.AllTraffic{}
	}
	return t
}

// enter changes the state; the caller holds mu.
func (t *tracker) enter(state source.State) {
	if t.s.State != state {
		t.s.State, t.s.Since = state, t.c.now()
	}
	t.s.NextAttempt = time.Time{}
}

func (t *tracker) connecting() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.s.State == source.Idle {
		t.enter(source.Connecting)
		t.log.Info("connecting", "url", t.s.URL, "mode", string(t.s.Mode))
	}
	t.s.NextAttempt = time.Time{}
}

func (t *tracker) greeted(product, version, cluster string, frameMax int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.s.Product, t.s.Version, t.s.FrameMax = product, version, frameMax
	t.s.Cluster = cluster
}

// habits notes what reading does at this broker.
func (t *tracker) habits(browsing bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.s.Browsing = browsing
}

// undrained notes that acknowledging removes nothing.
func (t *tracker) undrained() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.s.Undrained {
		t.c.cfg.Logger.Warn("acknowledged messages stay in the queue: its consumers are non-destructive", "queue", t.s.Queue)
	}
	t.s.Undrained = true
}

// consuming is called when the broker has answered basic.consume. troubled: that was no success
// lately, and the last failure stays until a message is stored.
func (t *tracker) consuming(queue string, troubled bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.s.State != source.Paused {
		t.log.Info(
			"consuming",
			"url",
			t.s.URL,
			"queue",
			queue,
			"mode",
			string(t.s.Mode),
			"broker",
			strings.TrimSpace(t.s.Product+" "+t.s.Version),
		)
		if t.succeeds > 0 {
			t.s.Reconnects++
		}
		t.succeeds++
		t.hasRead = true
		if t.s.Mode == source.Copy && !t.lostAt.IsZero() {
			t.addGap(t.lostAt)
		}
	}
	t.follows = false
	t.enter(source.Consuming)
	t.read.At = time.Time{}
	t.s.Queue, t.s.Blocked, t.troubled = queue, "", troubled
	if !troubled {
		t.s.Error, t.s.Kind, t.s.Attempts = "", "", 0
	}
	t.stored = t.c.counts.stored.Load()
}

// addGap records a gap that ends now; the caller holds mu.
func (t *tracker) addGap(from time.Time) {
	const most = 1000
	gaps := append(slices.Clip(t.s.Gaps), source.Gap{From: from, To: t.c.now()})
	t.s.Gaps = gaps[max(0, len(gaps)-most):]
}

// gapSince records that a copy was connected but unbound until now.
func (t *tracker) gapSince(from time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.addGap(from)
}

// copying publishes a copy's report, and logs what is new in it.
func (t *tracker) copying(r *copyReport) {
	t.mu.Lock()
	defer t.mu.Unlock()
	before := cmp.Or(t.copy, &copyReport{})
	t.copy = r
	t.offer = r.offer
	if r.dropped > before.dropped {
		t.copyLostAt = t.c.now()
	}

	// Counts keep rising, so each is logged only when it first appears.
	news := copyReport{Copying: r.Copying, remedy: r.remedy, notes: r.notes}
	if before.dropped == 0 {
		news.dropped = r.dropped
	}

	var s source.Status
	news.describe(&s, t.c, time.Time{})
	for _, note := range s.Notes {
		if !slices.Contains(before.notes, note) && (before.LeftOut == nil || note != leftOutNote(before.LeftOut, before.remedy)) {
			t.log.Warn(note)
		}
	}
}

// lost notes since when a session that came to read does not any more.
func (t *tracker) lost(at time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.lostAt = at
	t.endRead(at)
}

// preflight publishes the result of the preflight check, and logs the findings that are new.
func (t *tracker) preflight(result source.Preflight) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, f := range result.Findings {
		level := slog.LevelInfo
		if f.Verdict == source.Warn && (f.Known || !f.Accepted) {
			level = slog.LevelWarn
		}
		// A refusal is logged as a whole, as the error that it becomes.
		if result.Verdict != source.Refuse && (f.Known || !f.Accepted) && !slices.Contains(t.s.Preflight.Findings, f) {
			t.log.Log(context.Background(), level, f.Text, "risk", string(f.Risk), "accepted", f.Accepted)
		}
	}
	t.s.Preflight = result
}

// streamNote adds a sentence about where a stream is read, and keeps the latest few.
func (t *tracker) streamNote(note string) {
	const most = 3
	t.mu.Lock()
	defer t.mu.Unlock()
	if !slices.Contains(t.notes, note) {
		t.log.Warn(note)
		t.notes = append(t.notes[max(0, len(t.notes)-most+1):], note)
	}
}

// standby says whether this consumer gets nothing though messages wait and another is there.
func (t *tracker) standby(yes bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if yes && !t.waits {
		t.log.Warn(standbyNote)
	}
	t.waits = yes
}

const standbyNote = "Messages are ready and the queue has another consumer, but none arrive here: " +
	"the queue may serve one consumer at a time (x-single-active-consumer), or the other consumer has a higher priority."

// elsewhere sets the note about messages that others hold; "" removes it.
func (t *tracker) elsewhere(note string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if note != "" && t.elsewhereNote == "" {
		t.log.Warn(note, "queue", t.s.Queue)
	}
	t.elsewhereNote = note
}

// heldElsewhere notes how many messages clients hold that are no consumers.
func (t *tracker) heldElsewhere(n uint64, known, takenMeanwhile bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.s.HeldElsewhere, t.s.HeldElsewhereKnown = n, known
	t.s.TakenMeanwhile = takenMeanwhile
}

// left notes how many stored messages are no longer in the queue.
func (t *tracker) left(n uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.s.Left = n
}

func (t *tracker) caughtUp() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.s.Behind = false
}

// leftOut says how many messages of a stream were left out, the last one at this offset.
func (t *tracker) leftOut(n uint64, offset int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.s.Undeliverable = n
	t.undeliverableAt = offset
}

// counted notes how often a message was given back before.
func (t *tracker) counted(count int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.s.DeliveryCount = max(t.s.DeliveryCount, uint64(max(count, 0)))
}

// deliveriesCounted reports whether a message has arrived with a delivery count.
func (t *tracker) deliveriesCounted() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.s.DeliveryCount > 0
}

func (t *tracker) width(width int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.s.Prefetch = uint64(width)
}

func (t *tracker) paused(until time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.enter(source.Paused)
	t.endRead(t.c.now())
	t.s.NextAttempt = until
	t.log.Info("requeued all messages until the next peek cycle", "queue", t.s.Queue, "at", until.Format(time.RFC3339))
}

// released notes that peek has requeued everything and waits to be asked again.
func (t *tracker) released(note release) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.enter(source.Paused)
	t.s.Released, t.succeeds = true, 0 // reading again is no reconnect
	t.releaseNote = note
	t.readCounts = note != releasedAsAsked
	level := slog.LevelInfo
	if note == releasedRaised || note == releasedTimeout { // the preflight check has not announced these
		level = slog.LevelWarn
	}
	t.log.Log(context.Background(), level, note.note(), "queue", t.s.Queue)
}

// asking notes that peek waits for the user to accept what the preflight check has refused.
func (t *tracker) asking() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.enter(source.AwaitingConsent)
	t.s.Scan.Asking = true
	t.log.Warn(t.s.Preflight.Refusal + " Or accept it on the page.")
}

// takeQuestion reports whether peek waits for that, and lets only one caller answer.
func (t *tracker) takeQuestion(answer source.PeekAction) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.s.Scan.Asking || !accepts(answer, t.s.Preflight) {
		return false
	}

	t.s.Scan.Asking = false
	t.enter(source.Connecting)
	return true
}

// takeRelease reports whether peek waits to be asked, and lets only one caller ask.
func (t *tracker) takeRelease() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	was := t.s.Released
	if t.s.Released = false; was {
		t.enter(source.Connecting)
	}
	return was
}

func (t *tracker) blocked(active bool, reason string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case active:
		t.enter(source.Blocked)
		t.c.cfg.Logger.Warn("the broker has blocked the connection", "reason", reason)
	case t.s.State == source.Blocked:
		t.enter(source.Consuming)
		t.log.Info("the broker has unblocked the connection")
	}
	t.s.Blocked = reason
}

// failed notes a failure. The same sentence again is logged at debug level only.
func (t *tracker) failed(e *Error, next time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	level := slog.LevelWarn
	if t.s.Error == e.Msg {
		level = slog.LevelDebug
	}
	switch {
	case e.awaitsConsent:
		t.enter(source.AwaitingConsent)
	case e.Kind == KindHistoryFull:
		t.enter(source.HistoryFull)
	case e.Kind == KindHistory:
		t.enter(source.HistoryFailed)
	case t.s.State != source.Connecting:
		t.enter(source.Reconnecting)
	}
	t.noteMissing(e)
	t.s.Error, t.s.Kind, t.s.NextAttempt = e.Msg, e.Kind, next
	t.s.Attempts++
	t.log.Log(
		context.Background(),
		level,
		e.Msg,
		"kind",
		string(e.Kind),
		"attempt",
		t.s.Attempts,
		"again in",
		next.Sub(t.c.now()).Round(100*time.Millisecond).String(),
	)
}

func (t *tracker) stopped(e *Error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.s.State == source.Stopped {
		return
	}
	if e != nil && e.awaitsConsent {
		t.enter(source.AwaitingConsent)
	} else {
		t.enter(source.Stopped)
	}
	t.s.Released = false
	if e != nil {
		t.s.Error, t.s.Kind = e.Msg, e.Kind
		t.log.Error(e.Msg, "kind", string(e.Kind))
	}
}

// depthBeforePeek notes the queue's depth while nothing is held.
func (t *tracker) depthBeforePeek(ready int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.s.Depth, t.reached = uint64(max(ready, 0)), 0
}

// requeueing notes how far into the queue peek has come, and reports whether it has seen all of it.
func (t *tracker) requeueing(held uint64) (whole bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.reached = held
	return held >= t.s.Depth && t.s.Consumers == 0 && t.s.HeldElsewhere == 0 && !t.s.TakenMeanwhile
}

func (t *tracker) queueType(name string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.s.QueueType = name
}

func (t *tracker) facts(f preflight.Queue) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.s.QueueType, t.s.Policy = f.Type, f.Policy
	t.s.DeliveryLimit = uint64(max(f.DeliveryLimit, 0))
	t.readCounts = f.Counts() && !f.FreeRequeue
	t.s.DelayedRetry = t.s.Mode == source.Peek && f.CanDelay() && f.DelayedRetry == yes
}

func (t *tracker) managementFailed(err error) {
	sentence := ""
	if err != nil {
		sentence = err.Error()
	}

	t.mu.Lock()
	defer t.mu.Unlock()
	if t.s.Management != sentence && sentence != "" {
		t.log.Warn(sentence)
	}
	t.s.Management = sentence
	t.managementDown = err != nil && !management.IsRefusal(err)
}

// managementIsDown is false for an API that refuses the user, which is a setting and no outage.
func (t *tracker) managementIsDown() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.managementDown
}

// rabbitMQ reports whether the broker is RabbitMQ of this version or a later one.
func (t *tracker) rabbitMQ(major, minor int) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	b := t.s.Broker()
	return b.Product == source.RabbitMQ && b.AtLeast(major, minor)
}

func (t *tracker) snapshot() source.Status {
	t.mu.Lock()
	s := t.s
	if s.Preflight.Verdict != source.Refuse {
		s.Notes = s.Preflight.Warnings()
	}
	s.Notes = append(s.Notes, t.notes...)
	if t.copy != nil {
		t.copy.describe(&s, t.c, t.copyLostAt)
	}
	t.describeOffer(&s)
	t.describeRead(&s)
	if s.Released && t.releaseNote != releasedAsAsked { // which ReadAt says
		s.Notes = append(s.Notes, t.releaseNote.note())
	}
	if t.elsewhereNote != "" {
		s.Notes = append(s.Notes, t.elsewhereNote)
	}
	if s.HeldElsewhere > 0 && !t.follows {
		s.AddNote(source.NoteHeldElsewhere, heldElsewhereNote(s.HeldElsewhere))
	}
	if t.waits {
		s.Notes = append(s.Notes, standbyNote)
	}
	if s.Undeliverable > 0 {
		s.Notes = append(s.Notes, fmt.Sprintf("%s of this stream %s skipped, the last at offset %d: the broker fails "+
			"while it delivers such a message, and its log says why.",
			plural.Of(s.Undeliverable, "message"), plural.Verb(s.Undeliverable, "was", "were"), t.undeliverableAt))
	}
	if t.troubled && s.State == source.Consuming && t.c.counts.stored.Load() > t.stored {
		s.Error, s.Kind, s.Attempts = "", "", 0
	}
	if t.hasRead { // until then the count may be corrected
		s.FirstArrival = t.afterBacklog
	}
	reached := t.reached
	t.mu.Unlock()
	c := t.c
	sink := c.current.Load()
	held, acknowledged, givenBack := c.counts.deliveries(sink)
	s.Acknowledged, s.GivenBack = acknowledged, givenBack
	if held > 0 || s.Mode != source.Peek {
		reached = held + acknowledged
	}
	if s.Mode != source.Stream && !s.Browsing && !s.Undrained {
		s.Unread = s.Depth - min(s.Depth, reached)
	}
	// After those, so that no more seem to be acknowledged than are stored.
	s.Stored, s.Known = c.counts.stored.Load(), c.counts.known.Load()
	s.FirstArrival = firstArrival(&s)
	s.StreamOffset = c.counts.offset.Load()
	s.OffsetGaps, s.LeftOut = c.counts.gaps.Load(), c.counts.leftOut.Load()
	if p := c.delivered.stream; p != nil {
		s.Notes = append(s.Notes, p.gaps.notes()...)
	}
	if c.cfg.History != nil {
		stats := c.cfg.History.Stats()
		s.History = &stats
	}
	if sink == nil || s.Browsing {
		return s
	}
	s.Held = held
	if note := c.asideNote(sink); note != "" {
		s.AddNote(source.NoteHistory, note)
	}
	if s.Mode == source.Peek {
		s.Window = uint64(c.flow.window())
	}
	if at := sink.firstAt.Load(); at != 0 && s.Held > 0 && s.Mode == source.Peek {
		s.HeldSince = time.Unix(0, at)
		s.GiveBackAt = s.HeldSince.Add(c.hold())
		if s.State == source.Consuming && s.Held >= s.Window {
			s.State, s.More = source.WindowFull, c.more(&s)
		}
		c.scan.describe(&s)
	}
	return s
}
