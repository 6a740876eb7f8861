package acting

import (
	"net/url"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/web/access"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/internal/params"
)

// Audit records the steps of actions. Neither filters nor edits are written, as they hold the values of headers.
type Audit struct {
	Log *access.Audit
	// Entry says who takes the step.
	Entry access.Entry
}

// begin is called before a step on a job, which is zero for a new one. An error means that it must not be taken.
func (a *Audit) begin(req *params.Request, form url.Values, job action.Job) error {
	e, do := &a.Entry, form.Get("do")
	e.Outcome = "requested"
	if do == StepLeave {
		if !job.Abandonable() || job.ID == "" {
			return nil
		}
		do = "stop"
	}
	if IsOnJob(form) {
		e.Step = strings.TrimSuffix(do, "-all")
		e.Verb = string(job.Verb)
		e.Source = job.Source
		e.Job = job.ID
		e.Count = job.Count
		e.Queues = auditedQueues(job)
	} else {
		e.Step, e.To = "plan", form.Get("to")
		if slices.Contains([]action.Verb{action.Redrive, action.Move, action.Delete}, action.Verb(do)) {
			e.Verb = do
			e.Source, _ = req.View.Single()
		}
	}
	err := a.Log.Write(*e)
	if do != "stop" { // what runs can always be stopped
		return err
	}
	return nil
}

func (a *Audit) refused(err error) {
	e := a.Entry
	if err != nil {
		e.Outcome = "failed"
		_ = a.Log.Write(e) // it is logged
	}
}

func (a *Audit) ended(job action.Job) {
	e := a.Entry
	e.Step = "end"
	e.Verb = string(job.Verb)
	e.Job = job.ID
	e.Journal = job.Report.ID
	e.Count = job.Report.Done
	e.Queues = auditedQueues(job)
	e.Outcome = "ok"
	if job.Error != "" {
		e.Outcome = "failed"
	}
	_ = a.Log.Write(e) // it is logged, and the journal has the action
}

func auditedQueues(job action.Job) *[]access.QueueEntry {
	if len(job.Queues) == 0 {
		return nil
	}

	var queues []access.QueueEntry
	for _, q := range job.Queues {
		queues = append(queues, access.QueueEntry{Source: q.Label, Planned: q.Planned, Done: q.Done, Journal: q.JournalID})
	}
	return &queues
}
