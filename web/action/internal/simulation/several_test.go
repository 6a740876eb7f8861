package simulation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/action"
)

var (
	errTarget = errors.New("a message went to the wrong queue")
	errLimit  = errors.New("the limit is exceeded")
	errTrial  = errors.New("the trial has misjudged")
	errDesk   = errors.New("an operator has overridden another")
)

// command is a redrive from several queues.
type command struct {
	step
	queues []string
	trial  int
	onPage bool
}

// wiredSimulation runs one command, perhaps with a kill, then runs it again, and finally restores the whole journal.
type wiredSimulation struct {
	*wiredBroker
	command
	seed  uint64
	root  *inode
	twins map[message]int
}

// commandResult is what was seen of one run.
type commandResult struct {
	planned, trial int
	targets        []string
	report         action.Report
	failed, killed bool
	dropped        bool
	sent           []placed
}

func newWiredSimulation(seed uint64) *wiredSimulation {
	random := seeded(seed, 3)
	sometimes := func(most int) int { return oneOf(random, 0, 0, 1+random.IntN(most)) }
	b := &wiredBroker{
		services: map[string]*service{}, ready: map[string][]letter{},
		catchAll: random.IntN(2) == 0, deliveryLimit: oneOf[int32](random, 0, 0, 3),
	}
	for _, name := range []string{work, other} {
		consumer := oneOf(random, absent, acknowledges, acknowledges, acknowledges, rejects, prefetches)
		b.services[name] = &service{consumer: consumer, lostDLX: random.IntN(8) == 0, room: sometimes(12)}
	}

	s := &wiredSimulation{wiredBroker: b, seed: seed, root: newDirectory(), twins: map[message]int{}}
	for range 4 + random.IntN(16) {
		l := letter{failure{message: message(random.IntN(30))}, random.Int32N(b.deliveryLimit + 1)}
		s.twins[l.message]++
		b.deadLetter(l)
		if b.catchAll && random.IntN(5) == 0 { // its home has lost it
			home := l.origin() + ".dlq"
			b.ready[home] = b.ready[home][:len(b.ready[home])-1]
		}
	}

	s.queues = []string{"work.dlq", "other.dlq", catchAllQueue}
	random.Shuffle(len(s.queues), func(i, j int) { s.queues[i], s.queues[j] = s.queues[j], s.queues[i] })
	s.groups = sometimes(4)
	s.limit = sometimes(15)
	s.trial = sometimes(5)
	s.at = sometimes(90)
	s.onPage = s.at == 0 && random.IntN(3) == 0
	s.dryRun = !s.onPage && random.IntN(10) == 0
	s.shop.subscriber = oneOf(random, neverBound, boundEarly, boundAfterPlan, explorerAfterPlan)
	return s
}

func (s *wiredSimulation) request(verb action.Verb, p *process) action.Request {
	r := action.Request{Verb: verb, Journal: "journal", User: "first", TrialWait: 2 * time.Second}
	r.Broker = wiredConnection{&modelConnection{p: p}, s.wiredBroker}
	r.Disk = disk{s.root, p}
	r.Confirm = func(context.Context, *action.Plan) error { return nil }
	return r
}

func (s *wiredSimulation) redrive(ctx context.Context, killAt int) (result commandResult, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	p := &process{faultAt: killAt}
	p.strike = func() {
		p.dead = true
		cancel()
	}

	r := s.request(action.Redrive, p)
	r.Limit = s.limit
	r.Trial = s.trial
	r.DryRun = s.dryRun
	if r.Filter, err = query.Compile(fmt.Sprint("g < ", cmp.Or(s.groups, 5))); err != nil {
		return result, err
	}

	before, droppedBefore := len(s.sent), len(s.dropped)
	if s.onPage {
		result, err = s.atDesk(ctx, r)
	} else {
		result = s.inTerminal(ctx, r)
	}

	result.sent, result.killed = s.sent[before:], p.dead
	result.dropped = len(s.dropped) > droppedBefore
	s.root.losePower(seeded(s.seed, 2))
	return result, err
}

func (s *wiredSimulation) inTerminal(ctx context.Context, r action.Request) (result commandResult) {
	var parts []action.Part
	for _, queue := range s.queues {
		parts = append(parts, action.Part{Name: queue, Open: func(context.Context) (action.Broker, string, error) { return r.Broker, queue, nil }})
	}
	r.Confirm = func(_ context.Context, p *action.Plan) error {
		result = commandResult{planned: p.Count, trial: p.Trial, targets: p.Targets}
		return nil
	}

	report, err := action.RunAll(ctx, r, parts)
	result.report, result.failed = report, err != nil
	return result
}

func (s *wiredSimulation) atDesk(ctx context.Context, r action.Request) (result commandResult, _ error) {
	desk := &action.Desk{Journal: r.Journal, Borrow: func(_ context.Context, queue string, _ func() bool) (action.Broker, string, func(), error) {
		return r.Broker, queue, func() {}, nil
	}}
	defer desk.Close()

	var parts []action.SourcePart
	for _, queue := range s.queues {
		parts = append(parts, action.SourcePart{Source: queue})
	}
	id, err := desk.Plan(parts, r)
	if err != nil {
		return result, err
	}

	job, _ := desk.Await(ctx, id, time.Hour, action.Planning)
	result = commandResult{planned: job.Count, trial: job.Trial, targets: job.Targets}
	for job.Stage == action.Planned {
		colleague := r
		colleague.User = "second"
		if _, err := desk.Plan([]action.SourcePart{{Source: s.queues[1]}}, colleague); !errors.Is(err, action.ErrBusy) || desk.Confirm(id, "second", 0) == nil {
			return result, errDesk
		}
		if err := desk.Confirm(id, r.User, 0); err != nil {
			return result, err
		}
		job, _ = desk.Await(ctx, id, time.Hour, action.Running)
	}

	result.report, result.failed = job.Report, job.Error != ""
	return result, nil
}

func (s *wiredSimulation) run(ctx context.Context) error {
	first, err := s.redrive(ctx, s.at)
	if err = cmp.Or(err, s.checkRun(first), s.checkComplete(first)); err != nil {
		return fmt.Errorf("%w\n%+v", err, first)
	}
	unfinished := first.killed && len(s.acked) < first.planned && s.trial == 0

	second, err := s.redrive(ctx, 0)
	if err = cmp.Or(err, s.checkRun(second), s.checkOnce(first)); err != nil {
		return fmt.Errorf("%w\n%+v\n%+v", err, first, second)
	}
	if unfinished && s.limit > 0 && len(s.acked) > s.limit {
		return fmt.Errorf("%w: %d were taken over a kill", errLimit, len(s.acked))
	}
	return s.checkRestorable(ctx)
}

func (s *wiredSimulation) checkRun(r commandResult) error {
	if s.shop.err != nil {
		return s.shop.err
	}
	for _, m := range r.sent {
		if m.queue != m.origin() {
			return fmt.Errorf("%w: %+v", errTarget, m)
		}
	}

	// On the page, a person may send the rest to a queue that drops failures.
	unsafe := s.trial > 0 && slices.ContainsFunc(r.targets, func(name string) bool {
		return s.services[name].consumer != acknowledges || (s.services[name].lostDLX && !s.onPage)
	})
	want := r.planned
	if s.dryRun {
		want = 0
	}

	switch sent := len(r.sent); {
	case s.limit > 0 && sent > s.limit:
		return fmt.Errorf("%w: %d were sent", errLimit, sent)
	case unsafe && sent > r.trial:
		return fmt.Errorf("%w: %d were sent", errTrial, sent)
	case r.killed:
	case sent != r.report.Done, !unsafe && (sent != want || r.failed != r.dropped):
		return fmt.Errorf("%w: %d were sent", errReport, sent)
	}
	return nil
}

// checkComplete is for the first run.
func (s *wiredSimulation) checkComplete(r commandResult) error {
	want := 0
	for m, twins := range s.twins {
		if s.selects(m) {
			want += twins
		}
	}

	if got := r.planned + r.report.Failed; !r.killed && s.limit == 0 && got != want {
		return fmt.Errorf("%w: it accounts for %d of %d failures", errReport, got, want)
	}
	return nil
}

// checkOnce allows a repeat only of what a killed run has published.
func (s *wiredSimulation) checkOnce(first commandResult) error {
	sent := s.sent
	if first.killed {
		sent = sent[len(first.sent):]
	}

	counts := map[failure]int{}
	for _, m := range sent {
		counts[m.failure]++
		if counts[m.failure] > s.twins[m.message] {
			return fmt.Errorf("%w: %+v", errDuplicates, m)
		}
	}
	return nil
}

// checkRestorable wants back every message that an action has taken, or has made its queue drop.
func (s *wiredSimulation) checkRestorable(ctx context.Context) error {
	s.sent = nil
	ids, _ := disk{s.root, new(process)}.Subdirs("journal")
	for _, id := range slices.DeleteFunc(ids, func(id string) bool { return strings.HasPrefix(id, ".") }) {
		r := s.request(action.Restore, new(process))
		r.ID = id
		if _, err := action.Run(ctx, r); err != nil {
			return fmt.Errorf("%w: %w", errRestore, err)
		}
	}

	for _, m := range slices.Concat(s.acked, s.dropped) {
		at := slices.Index(s.sent, m)
		if at < 0 {
			return fmt.Errorf("%w: the journal lacks %+v", errLost, m)
		}
		s.sent = slices.Delete(s.sent, at, at+1)
	}
	return nil
}

// TestSimulation_SeveralQueues covers copies, trials, limits, last deliveries and the desk.
func TestSimulation_SeveralQueues(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		for seed := *firstSeed; seed < *firstSeed+(historyCount()+2)/3; seed++ {
			s := newWiredSimulation(seed)
			if err := s.run(t.Context()); err != nil {
				t.Fatalf("seed %d: %#v, work %+v, other %+v, delivery limit %d:\n%v",
					seed, s.command, s.services[work], s.services[other], s.deliveryLimit, err)
			}
		}
	})
}
