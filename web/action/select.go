package action

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/action/internal/framework"
	"github.com/headerglass/headerglass/web/action/internal/journal"
	"github.com/headerglass/headerglass/web/internal/actionplan"
	"github.com/headerglass/headerglass/web/sources"
)

// selector is the reader that makes a plan. It decides on each delivery as it arrives, writes those that it selects
// to the journal, and keeps only an item of each.
type selector struct {
	q        *queueRun
	sender   sender
	forecast forecast

	filter    *redactedFilter
	plan      *queuePlan
	rows      *rowKeeper
	selected  int // whether they can go or not
	batch     *batch
	recipes   recipes
	staying   int
	undecided int
	chosen    []chosenItem
	copies    *copyCheck
	moved     func() movedAside // read at the first delivery, when the broker has told its name
	restore   *restoreForecast  // of a delete
	hinter    planHinter
	pastLimit int // matches that were read after the limit was reached
}

type chosenItem struct {
	*item
	key journal.Fingerprint
}

func newSelector(ctx context.Context, q *queueRun) *selector {
	s := &selector{q: q, forecast: forecast{q: q}, plan: newPlan(q.Verb, &q.record)}
	s.copies = q.copies.check(&q.record, q.accepts(source.RiskDuplicates))
	s.restore = newRestoreForecast(q.Queue)
	s.moved = sync.OnceValue(func() movedAside { return readMovedAside(q.copies.journal, q.copies.moves, &q.record) })
	s.batch = newBatch(q)
	s.rows = newRowKeeper(q.listRules, q.Queue)
	s.filter = newRedactedFilter(q.Request)
	s.hinter = newPlanHinter(q.Request)
	s.sender.name, s.sender.impersonates = q.broker.User(ctx)
	if q.Chosen != nil {
		q.Chosen.reset()
	}
	return s
}

func (s *selector) unackedLater() int {
	if s.q.DryRun {
		return 0
	}
	return s.staying
}

func (s *selector) take(ctx context.Context, m archive.Message) error {
	s.q.failures.plan(m.Header().Payload())
	defer s.q.failures.plan(nil)

	s.plan.Read++
	checksum := s.q.sent.read(m)
	s.batch.received(m.Redelivered())
	if s.q.Filter != nil {
		// A hint that depended on a redacted value would tell whether a guess of it is right.
		shown := s.q.censor.shown(s.q.filtered(m))
		s.hinter.add(shown)
		if s.batch.full() && s.filter.matches(s.q.Filter, shown) {
			s.pastLimit++
		}
	}
	if s.batch.full() {
		return nil
	}
	s.staying++
	key, chosen, ok := s.matches(m)
	if !ok {
		return nil
	}
	it := &item{Original: journal.Original{Print: journal.FingerprintOf(m)}, tag: m.DeliveryTag(), name: s.q.censor.nameOf(m)}
	if why := s.whySkipped(m, it.Print); why != "" {
		s.plan.Skipped.Add(it.name, why)
		return nil
	}
	s.selected++
	out, reason := s.q.prepare(ctx, m, s.q.To, s.sender)
	it.deadline = out.deadline
	if reason == "" && s.q.Verb == Redrive {
		it.foreignWay = s.q.sites.wayOf(m, &s.q.record)
		reason = s.q.whyStaysForeign(it.foreignWay)
	}
	if reason == "" && it.overdue() {
		reason = whyMissed(it.deadline)
		s.plan.Overdue.Add(it.deadline.Header, 1)
	}
	if reason != "" {
		s.plan.Refused.Add(it.name, reason)
		return nil
	}
	if s.q.entry != nil {
		if err := s.q.entry.AddOriginal(m, out.queue, &it.Original); err != nil {
			return err
		}
		it.recipe = s.recipes.of(m.Header().Payload(), m.Body(), &out)
	}
	if chosen {
		s.chosen, it.stored = append(s.chosen, chosenItem{it, key}), s.q.Chosen.latest(key)
	}
	s.q.noteFailure(it, m)
	it.repeat = s.q.earlier.mayHavePublished(it.Print)
	to := s.plan.add(it, &out)
	s.rows.keep(m, it, to)
	if s.q.Verb == Delete {
		it.headerBytes += routeBytes(string(m.RoutingKey()), s.q.Queue, framework.Route{})
		s.restore.add(s.q.preparer, m)
	} else if len(s.plan.targets[0].items) == 1 {
		s.q.broker.PrepareToSend(ctx)
	}
	if s.q.Verb == Redrive {
		it.checksum = checksum
		it.signature = s.q.sent.sign(s.q.preparer, m, &out)
		it.second = s.forecast.of(ctx, &out)
	}
	s.staying--
	return s.batch.add(ctx, it, to)
}

func (s *selector) whySkipped(m archive.Message, sum journal.Fingerprint) (why string) {
	if s.q.Leave != nil {
		why = s.q.Leave(m)
	}
	if why == "" && (s.q.Leave != nil || s.q.SkipSent) && s.copies != nil {
		why = s.moved().skip(m, s.q.copies)
	}
	if why != "" || s.copies == nil {
		return why
	}

	if f := s.q.failures.of(m, s.q.Dialect); f != nil {
		return s.copies.skip(m, sum, f.Time)
	}
	if s.q.SkipSent { // the user has said that the queue holds copies, and a consumer may park one without any record
		return s.copies.skip(m, sum, time.Time{})
	}
	return ""
}

// matches reports whether a message is selected. If the explorer has chosen it, key identifies it there.
func (s *selector) matches(m archive.Message) (key journal.Fingerprint, chosen, ok bool) {
	switch c := s.q.Chosen; {
	case c != nil:
		key, chosen = c.take(m, journal.FingerprintOf(m))
		judgedByPage := c.others == nil || c.others.meet(key)
		return key, chosen, chosen || (!judgedByPage && s.takesOther(m, key))
	case s.q.Filter == nil:
		return key, false, true
	}

	selected, undecided := s.filter.selects(s.q.filtered(m))
	if undecided {
		s.undecided++
	}
	return key, false, selected
}

// takesOther counts a message that the page has not chosen, and reports whether the plan includes it.
func (s *selector) takesOther(m archive.Message, key journal.Fingerprint) bool {
	others, counts := s.q.Chosen.others, &s.plan.Others
	verdict, obstacle := others.judge(m, s.q.Dialect)

	switch {
	case obstacle == "" && verdict == query.Damaged:
		s.undecided++
	case obstacle == "" && verdict != query.Yes:
	case obstacle == "" && others.Include:
		counts.Included++
		s.q.Chosen.include(key)
		return true
	case s.wouldSkip(m):
	case obstacle == "":
		counts.Omitted++
	default:
		counts.Undecided++
		counts.Obstacle = obstacle
	}
	return false
}

// wouldSkip is whySkipped for a message that is not sent, and so must not make other queues skip its copies.
func (s *selector) wouldSkip(m archive.Message) bool {
	if s.copies != nil {
		planned := s.copies.own
		defer func() { s.copies.own = planned }()
	}
	return s.whySkipped(m, journal.FingerprintOf(m)) != ""
}

// finish completes the plan once everything is read.
func (s *selector) finish(ctx context.Context, read source.Status) (*queuePlan, error) {
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	p, q := s.plan, s.q
	s.refuseAmbiguous()
	s.batch.refuseBlocked(p)
	p.checkFrames(read.FrameMax)
	if q.Verb == Delete {
		p.Warnings = append(p.Warnings, s.restore.warnings(ctx, q.lookup)...)
	} else if err := q.checkTargets(ctx, p, q.promised); err != nil {
		return nil, err
	}
	s.copies.commit()
	s.addNotes(read)
	p.complete()
	p.rows = s.rows.first()
	p.Warnings = append(p.Warnings, s.batch.warnings(read, p.Count)...)

	p.foreignFilter = s.filter.foreign && p.Count > 0 && !q.accepts(source.RiskFilter)

	var err error
	if p.mistaken, err = s.countMistaken(); err != nil {
		return nil, err
	}
	return p, nil
}

// refuseAmbiguous takes out chosen messages that the explorer's copy cannot tell from others.
func (s *selector) refuseAmbiguous() {
	ambiguous := map[*item]string{}
	for _, c := range s.chosen {
		if s.q.Chosen.ambiguous(c.key) {
			ambiguous[c.item] = "it differs from a message that was not chosen only in what the explorer has truncated or redacted, " +
				"or in a header that the broker may have stamped"
		}
	}
	for _, t := range s.plan.targets {
		s.plan.refuse(t, func(it *item) string { return ambiguous[it] })
	}
}

func (s *selector) addNotes(read source.Status) {
	p, q := s.plan, s.q
	missing := 0
	if q.Chosen != nil {
		missing = q.Chosen.missing()
	}
	byFilter := q.Chosen == nil || q.Chosen.others != nil
	enough := s.batch.full() || (!byFilter && missing == 0)
	if note := q.partialRead(read); note != "" && !enough {
		p.Warnings, p.Partial = append(p.Warnings, note), true
	}
	if q.Chosen != nil && byFilter {
		s.noteOthers()
	}
	p.readyOnly = read.ReadyOnly() && !enough
	if read.Consumers > 0 && p.Read > 0 && !q.DryRun {
		p.Warnings = append(p.Warnings, "The queue's consumers get new arrivals, but none of the messages that were read until this action ends. "+
			"A TTL of those runs on meanwhile.")
	}
	if missing > 0 && !enough {
		p.Warnings = append(p.Warnings, fmt.Sprintf("Not found in the queue: %d of the chosen messages.", missing))
	}
	if s.undecided > 0 {
		p.Warnings = append(p.Warnings, fmt.Sprintf("The filter cannot decide %s, with damaged headers, a body that is not JSON or has an unknown encoding, "+
			"or no time of failure or publishing for $time. They stay.", plural.Of(s.undecided, "message")))
	}
	p.Warnings = slices.Concat(p.Warnings, s.filter.warnings(), s.hints(read), q.Edits.unmatched(p), p.conversions(read.Broker()),
		p.dropWarnings(), q.holding.warnings(), s.q.earlier.notes(p))
}

// noteOthers makes the plan partial if it leaves out matches. A plan that has reached its limit has all that was asked for.
func (s *selector) noteOthers() {
	p := s.plan
	s.q.record.Chosen += p.Others.Included

	if s.batch.full() {
		p.Others = actionplan.Others{Included: p.Others.Included}
	} else {
		p.Others.Unread = s.q.Chosen.others.Unread
		p.Others.Uncounted = p.Partial
	}

	p.Partial = p.Others.Omitted > 0 || p.Others.Unknown()
	p.Warnings = slices.Concat(p.Others.Lines(p.Name), p.Warnings)
}

func (s *selector) hints(read source.Status) []string {
	matches := s.selected + s.plan.Skipped.Total + s.plan.Others.Omitted
	matched := matches+s.plan.Others.Undecided > 0
	isPartial := s.q.partialRead(read) != ""
	hints := s.hinter.lines(matched, isPartial)
	if s.batch.full() && isPartial { // the first few messages often all match a right filter
		return hints
	}
	if s.q.Filter != nil && !s.q.Filter.MatchesAll() && s.plan.Read > 0 && matches+s.pastLimit == s.plan.Read {
		hints = append(hints, "The filter excludes nothing: it matches every message that was read.")
	}
	return hints
}

// partialRead says what of a queue was not read, or returns "".
func (q *queueRun) partialRead(s source.Status) string {
	switch c := sources.CoverageOfReading(s); {
	case q.holding.contended:
		return fmt.Sprintf("Another action holds this queue, so only %d of its messages were read.", c.Searched)
	case c.Why == "":
		return ""
	case c.Shared:
		return fmt.Sprintf("The queue has other consumers, or another action holds it, so only %d of its messages were read.", c.Searched)
	case c.Why == sources.ShortHidden:
		return fmt.Sprintf("The queue keeps %s, so only %d of its messages were read.", s.Hidden, c.Searched)
	case c.Why == sources.ShortDelayed:
		return fmt.Sprintf("The queue hides messages that wait for a retry, so it may have more than the %d that were read.", c.Searched)
	case c.TakenMeanwhile:
		return fmt.Sprintf("Another client took messages meanwhile, or they expired, so the queue may have more than the %d that were read.", c.Searched)
	case c.Why == sources.ShortHeld:
		return fmt.Sprintf("Another client holds %s unacked, so only %d of the queue's %d messages were read.",
			plural.Of(s.HeldElsewhere, "message"), c.Searched, c.Total)
	case !c.TotalKnown || s.Ready == 0:
		return fmt.Sprintf("Only %d of the queue's messages were read, and it may have more.", c.Searched)
	default:
		return fmt.Sprintf("Only %d of the queue's %d messages were read.", c.Searched, c.Total)
	}
}
