package action

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/plural"
)

// Part is one queue of an action on several.
type Part struct {
	// Name is what the report calls it if it cannot be opened.
	Name string
	// Open connects to its broker. It is called for the plan, and again to carry that out.
	Open func(context.Context) (b Broker, queue string, err error)
	// Chosen and ID replace those of the request, and so does Leave if it is set.
	Chosen *Chosen
	ID     string
	Leave  func(archive.Message) (why string)
}

// plannedPart is a part with the result of its dry run.
type plannedPart struct {
	Part
	index int
	plan  *Plan
}

// RunAll is Run for a redrive from several queues, or for restoring one, with a single confirmation. It holds one
// queue at a time: each is read for the plan and requeued, and read again after the confirmation. Only planned
// messages are sent. A queue that cannot be read is named, and the others go on. Equal dead letters in several
// queues are sent once, also over repeated runs with one journal.
//
// Each queue gets its own entry in the journal. The report's ID is that of their common plan, and Entries has the
// id of each part's entry. r.Broker and r.Queue are not used.
func RunAll(ctx context.Context, r Request, parts []Part) (Report, error) {
	if err := r.check(); err != nil {
		return Report{}, err
	}
	if r.Verb != Redrive && r.Verb != Restore {
		return Report{}, UsageError(string(r.Verb) + " takes one queue at a time")
	}
	s := &several{Request: r, report: Report{Entries: make([]string, len(parts))}}
	planned, err := s.planAll(ctx, parts)
	whole := s.combine(planned)
	if err == nil {
		err = r.Confirm(ctx, whole)
	}
	if err == nil && !r.DryRun && whole.Count > 0 {
		err = s.carryOutAll(ctx, planned, whole.Count)
	}
	err = s.report.endedBy(ctx, err)
	return s.report, err
}

// several is the state of RunAll.
type several struct {
	Request
	report  Report
	leftOut []string // sentences
	handled int      // by the parts that have ended
}

func (s *several) run(ctx context.Context, part Part, r Request) (report Report, err error) {
	if r.Broker, r.Queue, err = part.Open(ctx); err != nil {
		return report, err
	}
	r.Chosen, r.ID = part.Chosen, part.ID
	if part.Leave != nil {
		r.Leave = part.Leave
	}
	report, err = Run(ctx, r)
	return report, cmp.Or(err, ctx.Err())
}

func (s *several) planAll(ctx context.Context, parts []Part) (planned []plannedPart, err error) {
	dry := s.Request
	dry.DryRun = true
	dry.Trial = 0
	dry.Progress = nil
	dry.NoMatchHint = ""
	dry.copies = newCopyLedger(s.openJournal())
	for i, part := range parts {
		var plan *Plan
		dry.Confirm = func(_ context.Context, p *Plan) error {
			plan = p
			return nil
		}
		report, err := s.run(ctx, part, dry)
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		if err != nil || plan == nil {
			s.leftOut, s.report.Partial = append(s.leftOut, fmt.Sprintf("Queue %q is left out: %v", part.Name, err)), true
			continue
		}
		s.report.Failed, s.report.Partial = s.report.Failed+report.Failed, s.report.Partial || report.Partial
		s.report.ReadyOnly = s.report.ReadyOnly || report.ReadyOnly
		s.skipped = append(s.skipped, plan.skipped.lines(fmt.Sprintf("of queue %q skipped", part.Name))...)
		planned = append(planned, plannedPart{part, i, plan})
		if s.Limit > 0 {
			if dry.Limit -= plan.Count; dry.Limit <= 0 {
				break
			}
		}
	}
	// The trial is taken from the first.
	slices.SortStableFunc(planned, func(a, b plannedPart) int { return cmp.Compare(b.plan.Count, a.plan.Count) })
	return planned, nil
}

// combine returns the plan of all parts.
func (s *several) combine(planned []plannedPart) *Plan {
	whole := &Plan{Verb: s.Verb}
	queues := 0
	for _, part := range planned {
		p := part.plan
		if p.Count == 0 && p.refused.total+p.skipped.total == 0 && !p.partial {
			continue
		}
		whole.Count = whole.Count + p.Count
		whole.Lines = append(whole.Lines, p.Lines...)
		whole.Question = cmp.Or(whole.Question, p.Question)
		whole.Targets, queues = appendNew(whole.Targets, p.Targets...), queues+min(p.Count, 1)
		whole.Summary = appendNew(whole.Summary, p.Summary...)
		if p.quorum && p.Count > 0 {
			whole.say(fmt.Sprintf("%q is a quorum queue, and is read twice: before RabbitMQ 4.3, each message that stays in it uses 2 of its deliveries.", part.Name))
		}
	}
	whole.say(s.leftOut...)
	if whole.Count == 0 {
		whole.say("There is nothing to " + string(s.Verb) + ".")
		return whole
	}
	whole.say(fmt.Sprintf("In all: %s of %s. Each queue is read again, and only the planned messages are sent.",
		plural.Of(whole.Count, "message"), plural.Of(queues, "queue")))
	if whole.Trial = min(s.Trial, planned[0].plan.Count); whole.Trial > 0 {
		whole.say(fmt.Sprintf("Trial: %s of queue %q first.", plural.Of(whole.Trial, "message"), planned[0].Name))
	}
	return whole
}

func appendNew(list []string, more ...string) []string {
	for _, one := range more {
		if !slices.Contains(list, one) {
			list = append(list, one)
		}
	}
	return list
}

func (s *several) carryOutAll(ctx context.Context, planned []plannedPart, total int) error {
	plan := newPlanID()
	var failures []error
	for _, part := range planned {
		if part.plan.Count == 0 {
			break
		}
		total -= part.plan.Count
		r := s.requestFor(part.plan, total)
		r.plan = plan
		if s.report.Done > 0 { // otherwise the messages for the trial have left their queue, and the next queue has it
			r.Trial = 0
		}
		report, err := s.run(ctx, part.Part, r)
		s.handled += report.Done
		s.add(part, &report, plan)
		// What ends the trial's queue early ends the whole, since the trial may not have passed.
		if (err != nil && r.Trial > 0) || ctx.Err() != nil || report.stopped {
			failures = append(failures, err)
			break
		} else if err != nil {
			failures = append(failures, fmt.Errorf("queue %q: %w", part.Name, err))
		}
	}
	s.report.Lines = append(s.report.Lines, fmt.Sprintf("In all: %s %s.", plural.Of(s.report.Done, "message"), s.Verb.past()))
	s.report.Lines = slices.Concat(s.report.Lines, s.skipped, s.leftOut)
	return errors.Join(failures...)
}

// requestFor returns the request that carries out one part's plan. The parts after it have so many messages.
func (s *several) requestFor(planned *Plan, others int) Request {
	r := s.Request
	r.only = planned.fingerprints()
	r.laterQueues = others
	r.SameBroker = true // the whole plan has asked
	if r.Limit > 0 {
		r.Limit = planned.Count
	}
	confirmed := false
	r.Confirm = func(ctx context.Context, p *Plan) error {
		if confirmed { // the rest after a trial
			return s.Confirm(ctx, p)
		}
		confirmed = true
		return nil
	}
	if s.Progress != nil {
		r.Progress = func(done int) { s.Progress(s.handled + done) }
	}
	return r
}

func (s *several) add(part plannedPart, report *Report, plan string) {
	all := &s.report
	all.Done, all.Partial = all.Done+report.Done, all.Partial || report.Partial || report.Done < part.plan.Count
	all.Failed += max(report.Failed-part.plan.refused.total, 0)
	all.Entries[part.index] = report.ID
	if report.ID != "" {
		all.ID = plan
	}
	for _, line := range report.Lines {
		all.Lines = append(all.Lines, part.Name+": "+line)
	}
}

// fingerprints counts the planned messages by their fingerprint.
func (p *Plan) fingerprints() map[fingerprint]int {
	counts := map[fingerprint]int{}
	for _, t := range p.targets {
		for _, it := range t.items {
			counts[it.Print]++
		}
	}
	return counts
}
