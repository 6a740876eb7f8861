package acting

import (
	"net/url"
	"slices"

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
	if e.Outcome = "requested"; slices.Contains([]string{"confirm", "stop", "restore"}, do) {
		e.Step, e.Verb, e.Source, e.Job, e.Count = do, string(job.Verb), job.Source, job.ID, job.Count
	} else if e.Step, e.To = "plan", form.Get("to"); slices.Contains([]action.Verb{action.Redrive, action.Move, action.Delete}, action.Verb(do)) {
		e.Verb = do
		e.Source, _ = req.View.Single()
	}
	if err := a.Log.Write(*e); do != "stop" { // what runs can always be stopped
		return err
	}
	return nil
}

func (a *Audit) refused(err error) {
	if e := a.Entry; err != nil {
		e.Outcome = "failed"
		_ = a.Log.Write(e) // it is logged
	}
}

func (a *Audit) ended(job action.Job) {
	e := a.Entry
	e.Step, e.Verb, e.Job, e.Journal, e.Count, e.Outcome = "end", string(job.Verb), job.ID, job.Report.ID, job.Report.Done, "ok"
	if job.Error != "" {
		e.Outcome = "failed"
	}
	_ = a.Log.Write(e) // it is logged, and the journal has the action
}
