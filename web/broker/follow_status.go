package broker

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/preflight"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
	"github.com/headerglass/headerglass/web/internal/readcost"
)

// status joins the status of the queue's reader, that of its temporary queue, and the machine's view.
func (f *follower) status() source.Status {
	f.mu.Lock()
	defer f.mu.Unlock()

	now := f.c.now()
	f.machine.Step(now, f.arrivalState())
	v := f.machine.View(now)
	s := f.c.status.snapshot()
	s.Adaptive = f.adaptive()
	askable := f.refusal != nil && f.c.cfg.Asks && !f.c.cfg.ExitOnError && s.Preflight.Confirmable()
	limitUnknown := askable && s.Preflight.Consent() == source.AcceptUnknownLimit
	asking, asksAhead := false, false
	if askable && f.accepted == nil && !v.Standby {
		asking, asksAhead = f.asks(v, s.Preflight)
	}

	var private source.Status
	if f.arrivals != nil {
		private = f.arrivals.Status()
		s = f.withArrivals(s, private, v, asking || asksAhead)
	}
	if f.style == reading.CopyOnly {
		s.Mode = source.Copy
	}
	if !f.active {
		s.Change.Unknown = s.Change.Unknown || (f.adaptive() && s.State == source.Reconnecting) // a hold misses arrivals
		return s
	}

	s.Following = &source.Following{InUse: v.InUse, Worker: v.Worker, JustArrived: v.JustArrived, Unverified: v.Unverified}
	if v.FirstMarked {
		s.Following.InUse += ", and that one message is now marked as redelivered"
	}
	if s.State == source.Connecting || s.State == source.Reconnecting {
		s.Following.Unverified = "There is no connection to the broker."
	}
	s.Sampling = v.Sampling
	readable := s.State.Ready() && !v.Suspended && (f.refusal == nil || askable || f.style == reading.CopyOnly)
	s.Scan = source.Scan{Asking: asking && readable}
	s.Scan.SampleOffered = readable && v.Shared && !v.SamplePending && !v.Standby && !limitUnknown
	s.Following.AsksAhead = asksAhead && readable
	if f.style != reading.CopyOnly {
		f.describeQueue(&s, v)
	}
	if s.Copying != nil {
		s.Copying.Tracing = s.Copying.Tracing || v.Traced // the API has only its own node's flag
		f.describeTraceOff(&s)
	}
	if f.arrivals != nil && v.Shared {
		f.describeTraffic(&s, private, v)
	}
	notes := f.notes(&s, v, askable)
	s.Notes = slices.Concat(notes, s.Notes)
	addUnseenNotes(&s, v.Causes)
	return s
}

// asks says whether messages wait for consent to a read, or only the next ones would. It needs mu.
//
// An unknown delivery limit always makes the source wait, because nothing is then copied either.
func (f *follower) asks(v reading.View, checked source.Preflight) (now, ahead bool) {
	now = (v.Unread > 0 && !v.JustArrived) || v.Sampling != nil || (v.Uncountable && !v.Shared)
	onlyWay := f.adaptive() && !v.Worker && v.Consumers == 0 && f.arrivalState().Bindings == 0
	now = now || (onlyWay && !v.Shared && checked.Consent() == source.AcceptUnknownLimit)
	return now, onlyWay && !now
}

func (f *follower) withArrivals(queue, private source.Status, v reading.View, asking bool) source.Status {
	s := queue
	switch {
	case f.style == reading.CopyOnly:
		s = private
		s.GivenBack += queue.GivenBack
	case f.active && v.Shared && private.Copying != nil && queue.Error == "":
		s.Queue = private.Queue
		s.Preflight = private.Preflight
		s.Notes, s.NoteKinds = private.Notes, private.NoteKinds
		s.Copying = private.Copying
	case f.active && private.Copying != nil: // a pass finds whatever the copy has missed
		s.Copying = &source.Copying{Queue: queue.Name, Bindings: private.Copying.Bindings, Tracing: private.Copying.Tracing}
		if f.refusal != nil && v.Unread == 0 && private.Copying.Bindings > 0 { // the copy is all that runs
			s.Preflight = private.Preflight
		}
	}
	if asking { // the question quotes it
		s.Preflight = queue.Preflight
		s.DeliveryLimit = queue.DeliveryLimit
	} else if f.adaptive() && v.Shared && f.refusal == nil {
		s.Preflight = queue.Preflight
	}

	s.Stored = queue.Stored + private.Stored
	s.Management = cmp.Or(private.Management, queue.Management)
	s.Gaps = slices.DeleteFunc(slices.Clone(private.Gaps), func(g source.Gap) bool {
		return g.To.Before(v.GapsClosed) || (!f.active && v.InUse == "")
	})
	return s
}

// describeQueue replaces what the tracker knows of holding with the machine's counts.
func (f *follower) describeQueue(s *source.Status, v reading.View) {
	s.Ready = unsigned(v.Ready)
	s.Depth = s.Ready
	s.Unread = min(unsigned(v.Unread), s.Depth-min(s.Depth, s.Held))
	s.Consumers = unsigned(v.Consumers)
	s.ObservedAt = v.CountedAt
	s.HeldElsewhere = unsigned(v.HeldElsewhere)
	s.TakenMeanwhile = s.TakenMeanwhile && !v.Shared // no pass would come to end it, and the audit takes over
	s.Change = v.Change
	s.FirstArrival = f.first
	s.GiveBackAt = time.Time{}
	s.ReadAt = time.Time{}
	s.More = 0
	if v.Shared && f.adaptive() && (v.Sampling == nil || (s.Copying != nil && s.Copying.Bindings > 0)) {
		s.Mode = source.Copy
	}
	if !s.State.Ready() {
		return
	}

	offer := s.Following
	offer.Reading = v.Reading || f.accepted != nil
	offer.NoRepeat = v.NoRepeat
	offer.Waiting = v.Waiting
	offer.ReadOffered = f.refusal == nil && !v.Suspended && !v.Standby
	offer.ReadCost = "The messages are requeued at once. Workers then get them marked as redelivered, " +
		"which some frameworks count as a failure, and possibly in another order."
	if v.Cost != "" {
		offer.ReadCost += " In this queue, " + v.Cost + "."
	}

	switch {
	case v.Shared:
	case s.Scan.Asking && !v.OnlyDoubted: // an outage alone must not raise an alert on a copied queue
		s.State = source.AwaitingConsent
	case v.Released:
		s.State = source.Paused
		s.Released = true
		s.ReadAt = v.ReadAt
		s.Change.Added = min(s.Unread, unsigned(v.Added))
		s.Unread -= s.Change.Added
		s.Depth -= s.Change.Added
	case v.Doing == reading.Read:
		s.State = source.Consuming
		f.c.scan.describe(s)
		s.Scan.Offered = false
	case v.AtWindow && !v.Reading:
		s.State = source.WindowFull
		s.More = f.c.more(s)
		f.c.scan.describe(s)
	}
}

// notes returns those that come first, and adds those of a kind to s. They have no counts, so that each is logged once.
func (f *follower) notes(s *source.Status, v reading.View, askable bool) (notes []string) {
	remedies := f.c.cfg.Remedies
	if s.Sampling != nil && f.refusal == nil {
		s.AddNote(source.NoteSample, "This is a sample. Sampled messages are requeued within 250 ms, are marked redelivered, and may be reordered.")
	}

	wanted := s.Sampling != nil || (v.Unread > 0 && !v.Reading && !v.JustArrived)
	uncopied := !v.Worked && f.adaptive() && (s.Copying == nil || s.Copying.Bindings == 0)
	switch {
	case f.refusal != nil && !askable && (wanted || f.refusal.Kind == KindLocked || f.style == reading.CopyOnly):
		s.AddNote(source.NoteUnread, "The messages in the queue are not read: "+sentence(f.refusal.Msg))
	case v.Standby && wanted:
		s.AddNote(source.NoteUnread, "The ready messages cannot be read while a worker is subscribed, "+
			"because the queue serves one consumer at a time (x-single-active-consumer).")
	case f.refusal != nil:
	case v.AwaitsDelay:
		s.AddNote(source.NoteUnread, remedied("The waiting messages are not read, because "+readcost.DelayReason,
			remedies.forRisk(source.RiskDelayedRetry))+".")
	case v.NoRepeat != "" && uncopied && wanted:
		s.AddNote(source.NoteUnread, remedied("The queue is read again only on request, because "+v.NoRepeat, remedies.Hold)+".")
	case v.NoRepeat != "" && wanted:
		s.AddNote(source.NoteUnread, "The queue is read again only on request, because "+v.NoRepeat+".")
	case uncopied && (v.AtLimit || v.AtWindow):
		notes = append(notes, remedied("Arrivals are not shown, because the queue is deep or full and cannot be copied", remedies.Hold)+".")
	case uncopied && v.Shared && f.c.expiry.seen():
		notes = append(notes, remedied("Messages expire in this queue, which no count can tell from a worker that polls", remedies.Hold)+".")
	}
	return notes
}

func addUnseenNotes(s *source.Status, causes reading.Causes) {
	if s.Following.Bypass != nil {
		s.AddNote(source.NoteBypass, bypassNote(s.Following))
	}
	if s.Copying != nil && s.Copying.Missed > 0 {
		s.AddNote(source.NoteMissed, missedNote(s, causes))
	}
	if s.HeldElsewhere > 0 {
		s.AddNote(source.NoteHeldElsewhere, heldElsewhereNote(s.HeldElsewhere))
	}
}

func missedNote(s *source.Status, causes reading.Causes) string {
	var why []string
	if causes.Outage {
		why = append(why, "probably while it had no temporary queue, or that was unbound")
	}
	if causes.NewBinding {
		why = append(why, "probably through a new binding, in the seconds before the copy had it too")
	}
	switch {
	case !causes.Uncopied && len(why) > 0:
	case s.Copying.Skipped > 0:
		why = append(why, "probably through a binding that is not copied")
	default:
		why = append(why, "usually through the default exchange, which cannot be copied")
	}
	return fmt.Sprintf("The copy has missed at least %s published to queue %q, %s.",
		plural.Of(s.Copying.Missed, "message"), s.Name, strings.Join(why, "; others "))
}

// gapEndedAt returns the end of the latest gap, or the zero time.
func (t *tracker) gapEndedAt() time.Time {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.s.Gaps) == 0 {
		return time.Time{}
	}
	return t.s.Gaps[len(t.s.Gaps)-1].To
}

// logNotes logs each note when it appears, whatever its numbers are later.
func (f *follower) logNotes() {
	s := f.status()
	if s.Scan.Asking {
		s.Notes = append(s.Notes, s.Preflight.Refusal+" Or accept it on the page.")
	}

	f.mu.Lock()
	defer f.mu.Unlock()
	f.logWait()
	loggedElsewhere := f.c.status.snapshot().Notes
	if f.style == reading.CopyOnly {
		loggedElsewhere = f.arrivals.Status().Notes
	}
	for _, note := range s.Notes {
		words := strings.Join(strings.FieldsFunc(note, func(r rune) bool { return r < 'A' }), " ")
		if !slices.Contains(f.logged, words) && !slices.Contains(loggedElsewhere, note) {
			f.c.status.log.Warn(note, "queue", f.c.cfg.Queue)
			f.logged = append(f.logged, words)
		}
	}
}

// logWait says once that the queue is in use, whichever signs follow. It needs mu.
func (f *follower) logWait() {
	v := f.machine.View(f.c.now())
	if !v.AwaitsUse || v.Standby || f.loggedWait {
		return
	}
	f.loggedWait = true

	cfg := &f.c.cfg
	left := "Its waiting messages are left unread"
	if cfg.Asks {
		left += " until somebody presses Show messages"
	}
	remedy := cfg.Remedies.forRisk(source.RiskSharedQueue)
	if remedy != "" {
		left += "; to read them unasked, " + remedy
	}
	f.c.status.log.Warn(preflight.InUseText(cfg.Queue, v.InUse, v.FirstMarked)+" "+left+".", "queue", cfg.Queue)
}

// sentence adds a full stop where there is none.
func sentence(text string) string { return strings.TrimSuffix(text, ".") + "." }
