package action

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// Desk runs the actions that are asked for on a page, one at a time on each queue, each in the background between its
// requests. It is safe for concurrent use.
type Desk struct {
	// Journal is the journal's directory.
	Journal string
	// Borrow makes the explorer requeue what it holds of a source's queue, and returns that queue.
	// giveBack is called when the action has ended. Its error is a plain sentence. consents is called before the
	// broker reads a queue that is in use, or whose messages a read would hide.
	Borrow func(ctx context.Context, source string, consents func() bool) (b Broker, queue string, giveBack func(), err error)
	// Left, if set, is told which stored messages an action has taken from the queue. Their archive names the source,
	// because another may have got its name, with other numbers.
	Left func(of *archive.Archive, seqs []uint64)
	// TrialWait replaces DefaultTrialWait, unless it is 0.
	TrialWait time.Duration

	mu      sync.Mutex
	jobs    []*job // the latest, oldest first
	closed  bool
	running sync.WaitGroup
}

const (
	keptJobs = 20
	// confirmTime is how long a plan keeps its queue's messages from everybody else.
	confirmTime = 5 * time.Minute
)

var (
	// ErrBusy refuses an action while another has its queue.
	ErrBusy = errors.New("another action is running; wait for it, or stop it")
	// ErrNoJob is returned for an id that is unknown, or whose job is not at the stage for this step.
	ErrNoJob = errors.New("this action is not waiting any more; plan it again")

	errNotConfirmed = errors.New("the plan was not confirmed in time")
)

// Plan starts to plan a request on one source or more, and returns the job's id. The user's own plan that still waits
// on such a source is replaced. The Desk fills in the broker, the journal and the callbacks.
func (d *Desk) Plan(parts []SourcePart, r Request) (id string, err error) {
	r.Chosen = parts[0].Chosen
	r.ID = parts[0].ID
	r.TrialWait = cmp.Or(r.TrialWait, d.TrialWait)
	if err := r.check(); err != nil {
		return "", err
	}

	if id := d.planningAlready(&r, parts); id != "" {
		return id, nil
	}

	replaced, err := d.replaceOwnPlans(parts, r.User)
	if err != nil {
		return "", err
	}
	for _, id := range replaced {
		d.Await(context.Background(), id, replaceTimeout, Planned)
	}

	d.mu.Lock()
	defer d.mu.Unlock()
	r.listRules = d.listRulesOf(&r)
	r.censor = newCensor(r.listRules.redaction)
	if err := d.makeRoom(parts); err != nil {
		return "", err
	}

	ctx, stop := context.WithCancel(context.Background())
	j := newJob(&r, parts, stop)
	d.jobs = append(d.jobs, j)
	d.running.Go(func() {
		defer stop()
		report, err := d.run(ctx, j, r, parts)

		var ended Job
		d.update(func() { ended = j.ended(report, err) })
		if r.Ended != nil {
			r.Ended(ended)
		}
		d.update(func() {
			j.Job = ended
			d.remember(j, report.sent)
		})
	})
	return j.ID, nil
}

// listRulesOf returns the rules of the explorer in which the messages were chosen. For a restore, that
// was done for an earlier job.
func (d *Desk) listRulesOf(r *Request) listRules {
	if r.Chosen != nil {
		return listRules{redaction: r.Chosen.shadow.Redact, bodyLimit: r.Chosen.shadow.BodyLimit}
	}
	for _, j := range d.jobs {
		if slices.Contains(j.Report.Entries, r.ID) || (j.Verb == Restore && j.restoredIDs[0] == r.ID) {
			return j.listRules
		}
	}
	return listRules{}
}

func (d *Desk) run(ctx context.Context, j *job, r Request, parts []SourcePart) (Report, error) {
	r.Journal, r.ConfirmRest = d.Journal, true
	r.onPage = true
	r.job = j.ID
	progress, before := 0, 0 // what was dealt with in all, and before the current plan
	r.Progress = func(done int) {
		progress = done
		d.update(func() { j.Done = done - before })
	}
	r.Confirm = func(ctx context.Context, p *Plan) error {
		before = progress
		d.update(func() { j.show(p) })
		if p.Count == 0 {
			return nil
		}
		d.update(func() {
			j.Stage = Planned
			j.ConfirmBy = time.Now().Add(confirmTime)
		})
		select {
		case p.ticked = <-j.confirmed:
			d.update(func() { p.trialWaived = j.Trial == 0 })
			return nil
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(confirmTime):
			return errNotConfirmed
		}
	}
	consents := func() bool {
		d.update(func() { j.LacksConsent = !r.ReadAccepted })
		return r.ReadAccepted
	}
	return d.carryOut(ctx, r, parts, consents)
}

func (d *Desk) update(change func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	change()
}

func (d *Desk) find(id string) *job {
	if i := slices.IndexFunc(d.jobs, func(j *job) bool { return j.ID == id }); i >= 0 {
		return d.jobs[i]
	}
	return nil
}

// Jobs returns the latest jobs, the newest first.
func (d *Desk) Jobs() (jobs []Job) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, j := range slices.Backward(d.jobs) {
		jobs = append(jobs, j.Job)
	}
	return jobs
}

// Await returns a job once it has left the given stages, or as it is after the timeout.
func (d *Desk) Await(ctx context.Context, id string, timeout time.Duration, while ...Stage) (_ Job, ok bool) {
	for deadline := time.Now().Add(timeout); ; time.Sleep(10 * time.Millisecond) {
		jobs := d.Jobs()
		i := slices.IndexFunc(jobs, func(j Job) bool { return j.ID == id })
		if i < 0 {
			return Job{}, false
		}
		if !slices.Contains(while, jobs[i].Stage) || ctx.Err() != nil || time.Now().After(deadline) {
			return jobs[i], true
		}
	}
}

// Confirm carries out a plan. For a delete, count must be its number of messages.
func (d *Desk) Confirm(id, user string, count int, accept ...source.Risk) error {
	return d.confirm(id, user, count, true, accept)
}

// ConfirmWithoutTrial carries out the plan of a redrive at once.
func (d *Desk) ConfirmWithoutTrial(id, user string, accept ...source.Risk) error {
	return d.confirm(id, user, 0, false, accept)
}

func (d *Desk) confirm(id, user string, count int, withTrial bool, accept []source.Risk) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	switch j := d.find(id); {
	case j != nil && j.replaced:
		return fmt.Errorf("it was replaced by your newer plan, so %w", ErrNoJob)
	case j == nil || j.Stage != Planned:
		return ErrNoJob
	case !j.belongsTo(user):
		return UsageError("a plan can be confirmed only by the user who made it")
	case j.Verb == Delete && count != j.Count:
		return UsageError("to delete the messages, type their number")
	case j.NeedsBCC && !slices.Contains(accept, source.RiskBCC):
		return UsageError("nothing was sent, because " + uncheckedKey + "; tick the box to accept that, or in the API add accept=bcc")
	default:
		if !withTrial {
			j.Trial = 0
		}
		j.Stage = Running
		j.Confirmed = true
		j.confirmed <- accept
		return nil
	}
}

// Stop ends a job at any stage. What is in flight is finished, and the rest is requeued.
func (d *Desk) Stop(id string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if j := d.find(id); j != nil {
		j.stop()
	}
}

// Abandon is Stop for a user who leaves a plan. It does nothing unless that is the user's own, and [Job.Abandonable].
func (d *Desk) Abandon(id, user string) (stopped bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	j := d.find(id)
	if j == nil || !j.belongsTo(user) || !j.Abandonable() {
		return false
	}

	j.stop()
	return true
}

// Close stops what is running, and returns when its messages are requeued.
func (d *Desk) Close() {
	d.mu.Lock()
	d.closed = true
	for _, j := range d.jobs {
		j.stop()
	}
	d.mu.Unlock()
	d.running.Wait()
}
