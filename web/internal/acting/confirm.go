package acting

import (
	"errors"
	"maps"
	"net/url"
	"reflect"
	"strconv"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/web/action"
)

const (
	errEdited     action.UsageError = "nothing was done, because the fields differ from the plan; plan again"
	errTrialEnded action.UsageError = "nothing more was sent, because the trial had already run; read its result first"
)

// confirm carries out a plan, unless the form shows that its user was looking at something else.
func confirm(desk *action.Desk, job *action.Job, user string, form url.Values) error {
	if job.Stage == action.Planned {
		if err := checkConfirmation(job, form); err != nil {
			return err
		}
	}

	var accept []source.Risk
	for _, name := range form["accept"] {
		accept = append(accept, source.Risk(name))
	}
	if form.Get("do") == "confirm-all" {
		return desk.ConfirmWithoutTrial(job.ID, user, accept...)
	}

	count := typedCount(form.Get("count"))
	err := desk.Confirm(job.ID, user, count, accept...)
	if refusal, ok := errors.AsType[action.UsageError](err); ok && job.Verb == action.Delete && count != job.Count {
		return "nothing was deleted, because the count is wrong; " + refusal
	}
	return err
}

func checkConfirmation(job *action.Job, form url.Values) error {
	// Only the page sends this field. Programs rely on the options in their confirmation being ignored.
	if !form.Has("tried") {
		return nil
	}

	// A trial and its rest are confirmed by the same step. "Try 5" in a second tab would otherwise send the rest.
	if form.Get("tried") != strconv.Itoa(job.Tried) {
		return errTrialEnded
	}
	if EditedOptions(job, form) != nil {
		return errEdited
	}
	return nil
}

// EditedOptions returns the form that made a plan, with the fields of a later form in their place. It returns nil if
// they ask for the same. A field that is left out is unchanged.
func EditedOptions(job *action.Job, form url.Values) url.Values {
	edited := url.Values{}
	maps.Copy(edited, job.Asked)
	planned := action.Request{Verb: job.Verb}
	plannedErr := readOptions(&planned, edited)

	maps.Copy(edited, form)
	wanted := action.Request{Verb: job.Verb}
	wantedErr := readOptions(&wanted, edited)

	if errors.Join(plannedErr, wantedErr) == nil && reflect.DeepEqual(planned, wanted) {
		return nil
	}
	return edited
}

// typedCount also reads a number as the page writes it, such as 2,500. It returns 0 for anything else.
func typedCount(text string) int {
	text = strings.TrimSpace(text)
	count, _ := strconv.Atoi(strings.ReplaceAll(text, ",", ""))
	if strings.Contains(text, ",") && text != kit.Num(count) {
		return 0
	}
	return count
}
