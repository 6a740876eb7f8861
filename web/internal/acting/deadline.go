package acting

import (
	"maps"
	"net/url"
	"slices"

	"github.com/headerglass/headerglass/views/actions"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/internal/actionplan"
	"github.com/headerglass/headerglass/web/internal/headeredit"
)

// deadlineOffer returns the job's own form with the deadline's header removed, or nil if no message stays for its deadline.
func deadlineOffer(j *action.Job) *actions.DeadlineOffer {
	var overdue actionplan.Overdue
	for _, q := range j.Queues {
		overdue.Add(q.Overdue.Header, q.Overdue.Count)
	}

	form := url.Values(maps.Clone(j.Asked))
	if overdue.Count == 0 || !form.Has(selectionField) {
		return nil
	}

	form["unset"] = append(formLines(form["unset"]), overdue.Header)
	// A plan that both sets and removes a header is refused.
	form["set"] = slices.DeleteFunc(formLines(form["set"]), func(line string) bool {
		edit, err := headeredit.ParseSet(line)
		return err == nil && edit.SamePath(headeredit.Edit{Path: headeredit.TopLevel(overdue.Header)})
	})
	return &actions.DeadlineOffer{Count: overdue.Count, Header: overdue.Header, URL: form.Get(selectionField), Form: form}
}
