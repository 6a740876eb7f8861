package api

import (
	"net/http"

	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/internal/actionplan"
)

type actionList struct {
	Token   string      `json:"token" doc:"send it with every POST"`
	Actions []actionJob `json:"actions" doc:"the latest of this run, the newest first; after a POST or with id, only that one"`
}

type actionJob struct {
	ID      string        `json:"id"`
	Source  string        `json:"source"`
	Action  string        `json:"action" enum:"redrive,move,delete,restore"`
	Stage   string        `json:"stage" enum:"planning,planned,running,ended"`
	Plan    []octets      `json:"plan"`
	Count   int           `json:"count" doc:"messages in the plan"`
	Trial   int           `json:"trial" doc:"those of them that go first; the stage is then planned again for the rest"`
	Done    int           `json:"done" doc:"messages that were acted on; while it runs, also those that failed"`
	Failed  int           `json:"failed"`
	Partial bool          `json:"partial" doc:"there may be more to do: matches were left out, a queue was not read whole, or it was stopped"`
	Report  []octets      `json:"report"`
	Journal *string       `json:"journal" doc:"its id in the journal"`
	Error   *octets       `json:"error"`
	Queues  []actionQueue `json:"queues" doc:"every queue that it acts on; source is the first"`

	TrialResult string `json:"trial_result" enum:",came_back,none_came_back,cannot_tell" doc:"empty until a trial has ended"`

	Others        int  `json:"others" doc:"matches that the plan leaves out because the page had not stored them; others=true includes them"`
	OthersUnknown bool `json:"others_unknown" doc:"there may be more such matches than others counts"`

	Returns *actionReturns `json:"returns" doc:"what has become of a redrive so far; null unless it has ended, and a GET names its id"`
}

type actionReturns struct {
	CameBack  int  `json:"came_back" doc:"its messages that have failed again"`
	Doubtful  int  `json:"doubtful" doc:"arrivals that may be more of them"`
	Unread    int  `json:"unread" doc:"messages that were not read, and may be more of them"`
	Remaining int  `json:"remaining" doc:"the other messages in its queues, with the doubtful and unread ones"`
	Complete  bool `json:"complete" doc:"no further arrival can have been missed"`
}

type actionQueue struct {
	Source  string   `json:"source"`
	Targets []octets `json:"targets"`
	Planned int      `json:"planned"`
	Skipped int      `json:"skipped" doc:"messages that stay on purpose, such as twins"`
	Others  int      `json:"others" doc:"matches that stay because the page had not stored them"`
	Done    int      `json:"done" doc:"set at the end, like failed and journal"`
	Failed  int      `json:"failed"`
	Journal *string  `json:"journal"`
}

// WriteActions sends jobs, and the token that changes them. returns is nil, or of the only job.
func WriteActions(w http.ResponseWriter, token string, jobs []action.Job, returns *action.Returns) error {
	text := func(line string) octets { return octets(line) }
	queue := func(q actionplan.Tally) actionQueue {
		return actionQueue{
			Source: q.Label, Targets: convert(q.Targets, text), Journal: nullIfEmpty(q.JournalID),
			Planned: q.Planned, Skipped: q.Skipped, Others: q.Others, Done: q.Done, Failed: q.Failed,
		}
	}

	var found *actionReturns
	if r := returns; r != nil {
		found = &actionReturns{CameBack: r.CameBack, Doubtful: r.Doubtful, Unread: r.Unread, Remaining: r.Others}
		found.Complete = !r.Incomplete && r.Unstored == 0
	}

	return Write(w, &actionList{token, convert(jobs, func(j action.Job) actionJob {
		if j.Stage == action.Ended {
			j.Done = j.Report.Done
		}
		return actionJob{
			ID: j.ID, Source: j.Source, Action: string(j.Verb), Stage: string(j.Stage), Plan: convert(j.Plan, text),
			Count: j.Count, Trial: j.Trial, Done: j.Done, Failed: j.Report.Failed, Report: convert(j.Report.Lines, text),
			Journal: nullIfEmpty(j.Report.ID), Error: knownText(j.Error), Queues: convert(j.Queues, queue), TrialResult: j.TrialResult,
			Partial: j.Partial || j.Report.Partial, Others: j.Others, OthersUnknown: j.OthersUnknown, Returns: found,
		}
	})})
}
