package acting

import (
	"net/url"
	"slices"

	"github.com/headerglass/headerglass/views/actions"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/shell"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/internal/actionplan"
	"github.com/headerglass/headerglass/web/sources"
)

const selectionField = "selection"

// DescribeJob returns the page of a job, without its frame and links.
func DescribeJob(j *action.Job) actions.Job {
	var offer actions.Offer
	if j.OthersOffered {
		offer = actions.Offer{URL: url.Values(j.Asked).Get(selectionField), Count: j.Others}
	}

	rest := j.Total - j.Report.Done
	if j.Report.Done > 0 && rest > 0 && (j.Report.Done == j.Tried || j.Report.Stopped) {
		offer = actions.Offer{URL: url.Values(j.Asked).Get(selectionField), Count: rest, Unsent: true}
	}

	return actions.Job{
		ID: j.ID, Verb: string(j.Verb), Stage: string(j.Stage), Asked: j.Asked, Offer: offer, Deadline: deadlineOffer(j),
		Abandonable: j.Abandonable(), AllFailed: j.Stage == action.Ended && j.Report.Done == 0 && j.Report.Failed > 0,
		NeedsBCC: j.NeedsBCC, ConsentURL: consentURL(j),
		Plan: j.Plan, Summary: j.Summary, Report: j.Report.Lines, Routine: j.Routine, Finished: j.Finished, ConfirmBy: j.ConfirmBy,
		Total: j.Total, Count: j.Count, Done: j.Done, Sent: j.Report.Done,
		From: j.From, Brokers: j.Brokers, Places: j.Places, Targets: j.Targets,
		Trial: j.Trial, Tried: j.Tried, CameBack: j.CameBack, Undecided: j.TrialResult == string(actionplan.CannotTell),
	}
}

// consentURL returns "" unless a queue was left unread for lack of consent.
func consentURL(j *action.Job) string {
	if !j.LacksConsent {
		return ""
	}
	return url.Values(j.Asked).Get(selectionField)
}

// RememberSelection adds the URL that chose the messages to the form, which a job keeps. A link to the job needs that
// filter, or "Plan again" would choose every message.
func RememberSelection(form url.Values, links address.Links) {
	form.Set(selectionField, links.Actions())
}

// Reminders returns a link to the latest job, if its trial has stopped it.
func Reminders(desk *action.Desk, base string) []shell.WayBack {
	jobs := desk.Jobs()
	if len(jobs) == 0 || jobs[0].Stage != action.Ended || !jobs[0].CameBack {
		return nil
	}
	return []shell.WayBack{linkTo(&jobs[0], base)}
}

// Holds returns the jobs that have not ended. desk may be nil.
func Holds(desk *action.Desk, v sources.View, base string) (holds []shell.Hold) {
	if desk == nil {
		return nil
	}

	isShown := func(name string) bool {
		_, err := v.Alone(name)
		return err == nil
	}
	for _, j := range desk.Jobs() {
		if j.Stage != action.Ended {
			holds = append(holds, shell.Hold{
				Link: linkTo(&j, base), Sources: j.Sources, Running: j.Stage == action.Running, Here: slices.ContainsFunc(j.Sources, isShown),
			})
		}
	}
	return holds
}

func linkTo(j *action.Job, base string) shell.WayBack {
	page := DescribeJob(j)
	return shell.WayBack{Title: page.Reminder(), URL: jobURL(j, base)}
}

func jobURL(j *action.Job, base string) string {
	link, err := url.Parse(url.Values(j.Asked).Get(selectionField))
	if err != nil || link.Path == "" { // a restore has no selection
		return address.Links{Base: base}.Job(j.ID)
	}

	parameters := link.Query()
	parameters.Set("id", j.ID)
	link.RawQuery = parameters.Encode()
	return link.String()
}
