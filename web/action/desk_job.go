package action

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/internal/actionplan"
)

// Stage is how far a Job is.
type Stage string

// The stages of a Job.
const (
	Planning Stage = "planning"
	Planned  Stage = "planned" // it waits for confirmation
	Running  Stage = "running"
	Ended    Stage = "ended"
)

// Job is an action of a Desk at one moment.
type Job struct {
	ID, Source string
	Verb       Verb
	Stage      Stage
	// Plan and Count are set from Planned on. Done counts the messages that are dealt with.
	Plan        []string
	Count, Done int
	// Trial is how many of Count go first. The job is Planned again for the rest.
	Trial int
	// ConfirmBy is when a plan that waits will end by itself.
	ConfirmBy time.Time
	// Report, Error and Finished are set at the end.
	Report   Report
	Error    string
	Finished time.Time

	// Sources has all that it acts on; Source is the first.
	Sources []string
	// Places and labels have an entry for each of Sources.
	Places []source.Place
	labels []string
	// restoredIDs has the journal's id for each of Sources, if it is a restore.
	restoredIDs []string
	// Total, Summary, Targets and Rows are those of the first plan.
	Total            int
	Summary, Targets []string
	Rows             []archive.Message
	// Tried is the size of a trial that has ended, and CameBack says that it has not passed.
	Tried    int
	CameBack bool
	// TrialResult is "came_back", "none_came_back" or "cannot_tell" once a trial has been watched to its end.
	TrialResult string
	// From has the queues of the first plan, and Brokers their brokers with the virtual hosts.
	From, Brokers []string
	// Conditions are those of the request's filter.
	Conditions []string
	// Routine has those lines of the report that the figures of Returns make unimportant, or out of date.
	Routine []string
	// Asked is that of the request.
	Asked map[string][]string
	// Queues has an entry for each of Sources.
	Queues []actionplan.Tally

	// Partial says that the first plan may leave out matches. Others counts those that the page had not stored,
	// and OthersUnknown says that there may be more.
	Partial       bool
	Others        int
	OthersUnknown bool
	// OthersOffered says that a new plan can include more.
	OthersOffered bool
	// NeedsBCC says that the plan can be confirmed only together with source.RiskBCC.
	NeedsBCC bool
	// Confirmed says that a plan of the job has been confirmed.
	Confirmed bool
	// LacksConsent says that a queue was not read, and would be with Request.ReadAccepted.
	LacksConsent bool
	// Forgotten says that only the journal still knows what came back of a redrive.
	Forgotten bool
}

type job struct {
	Job
	user      string
	userName  string
	anonymous bool
	replaced  bool
	confirmed chan []source.Risk // what is accepted
	stop      context.CancelFunc
	listRules listRules
	censor    *censor
	omissions []string     // of the first plan
	watch     *returnWatch // nil unless a redrive has ended, and is remembered
}

func newJob(r *Request, parts []SourcePart, stop context.CancelFunc) *job {
	j := &job{user: r.User, userName: r.UserName, anonymous: r.Anonymous, confirmed: make(chan []source.Risk, 1), stop: stop, censor: r.censor}
	j.listRules = r.listRules
	j.Job = Job{ID: rand.Text(), Source: parts[0].Source, Verb: r.Verb, Stage: Planning, Asked: r.Asked}
	if r.Filter != nil {
		j.Conditions = r.Filter.Conjuncts()
	}
	for _, part := range parts {
		j.Sources = append(j.Sources, part.Source)
		j.Places = append(j.Places, part.Place)
		j.restoredIDs = append(j.restoredIDs, part.ID)
		j.labels = append(j.labels, part.label())
		j.Queues = append(j.Queues, actionplan.Tally{Label: part.Source})
	}
	return j
}

// Abandonable reports whether stopping the job would lose only a plan: nothing has been sent or removed.
func (j *Job) Abandonable() bool { return j.Stage != Ended && !j.Confirmed }

func (j *job) belongsTo(user string) bool { return j.anonymous || j.user == user }

// show takes the first plan, or the question about the rest after a trial.
func (j *job) show(p *Plan) {
	j.Tried = j.Trial
	j.Plan = j.censor.lines(p.Lines...)
	j.Count = p.Count
	j.Done = 0
	j.NeedsBCC = p.needsBCC
	j.Trial = p.Trial
	j.TrialResult = string(p.trialResult)
	if j.Tried > 0 {
		return
	}

	j.Total = p.Count
	j.Rows = p.Rows
	j.Summary = j.censor.lines(p.Summary...)
	j.Targets = j.censor.names(p.Targets)
	j.Queues = slices.Clone(j.Queues) // earlier copies of the Job share it
	for _, q := range p.Queues {
		tally := &j.Queues[slices.Index(j.labels, q.Label)]
		tally.Planned = q.Count
		tally.Skipped = q.Skipped.Total
		tally.Targets = j.censor.names(q.Targets())
		tally.Others = q.Others.Omitted
		tally.Overdue = q.Overdue

		j.Partial = j.Partial || q.Partial
		j.Others += q.Others.Omitted
		j.OthersUnknown = j.OthersUnknown || q.Others.Unknown() || q.LeftOut != ""
		j.OthersOffered = j.OthersOffered || q.Others.Offered()
		j.omissions = append(j.omissions, q.Others.Omissions(q.Name)...)

		if q.LeftOut == "" && (q.Count > 0 || p.Count == 0) {
			j.From = append(j.From, q.Name)
			j.Brokers = appendNew(j.Brokers, q.Broker+", virtual host "+q.VHost)
		}
	}
}

// ended returns the job as it is after this result.
func (j *job) ended(report Report, err error) Job {
	ended := j.Job
	ended.Stage = Ended
	ended.Finished = time.Now()
	ended.Queues = slices.Clone(j.Queues)
	for i, o := range report.Queues {
		ended.Queues[i].Done = o.Done
		ended.Queues[i].Failed = o.Refused.Total + o.Failed.Total
		ended.Queues[i].JournalID = o.JournalID
		ended.Queues[i].Overdue = o.Overdue
		ended.TrialResult = cmp.Or(ended.TrialResult, string(o.Trial))
	}

	ended.Report = report
	ended.Report.Queues = nil // its texts are not redacted
	ended.Report.sent = nil
	ended.Report.Lines = j.censor.lines(report.Lines...)
	ended.Routine = j.censor.lines(report.routine...)
	ended.Report.routine = nil
	if report.Done > 0 { // the plan is out of sight by then
		ended.Report.Lines = slices.Concat(ended.Report.Lines, j.censor.lines(j.omissions...))
	}
	if j.replaced {
		ended.Report.Lines = append(ended.Report.Lines, "This plan was replaced by your newer one for the same queue.")
	}

	if err != nil {
		ended.Error = j.censor.lines(err.Error())[0]
	}
	if errors.Is(err, errTrialFailed) {
		ended.Tried, ended.CameBack = ended.Trial, true
	} else if ended.TrialResult != "" && ended.Tried == 0 { // nobody was asked about a rest
		ended.Tried = ended.Trial
		ended.CameBack = ended.TrialResult == string(actionplan.CannotTell) && report.Done < ended.Total
	}
	return ended
}
