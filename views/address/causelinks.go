package address

import (
	"net/url"
	"slices"
	"time"
)

// Failures is the causes of the failed messages under the current filter and range.
func (l Links) Failures() string { return l.Regrouped("") }

// Regrouped is Failures by the values of a path, or by cause for "".
func (l Links) Regrouped(by string) string {
	s := l.WithoutCause().State.fromStart()
	s.By, s.Left = by, l.State.Left
	return l.urlOn(l.list(PathFailures), s, OnFailureGroups)
}

// Explained is the current page of failures once it has its explanations.
func (l Links) Explained() string {
	s := l.State
	s.Longer = true
	return l.urlOn(l.list(PathFailures), s, OnFailureGroups|onLonger)
}

// FailuresForm is the target of a form that asks for failures.
func (l Links) FailuresForm() string { return l.Base + l.list(PathFailures) }

// FailuresFields are the hidden fields of that form: the selection and the grouping, without what the form asks for.
func (l Links) FailuresFields(without ...string) (kept [][2]string) {
	for _, f := range l.State.fields(OnFailureGroups) {
		if !slices.Contains(without, f.name) {
			kept = append(kept, [2]string{f.name, f.value})
		}
	}
	return kept
}

// SearchFields are the hidden fields of the search box on a page without a list.
func (l Links) SearchFields() [][2]string {
	return l.WithoutCause().State.fromStart().HiddenFields("q", "filter", "and", "damaged")
}

// Cause is the page of one cause, with its messages under the current filter and range.
func (l Links) Cause(id string) string {
	s := l.State.fromStart()
	s.Cause, s.Columns = id, nil
	if s.Clock == ClockEvent && s.From.IsZero() && s.To.IsZero() {
		s.Clock = "" // the default of that page
	}
	return l.PlacedAlone(l.url(l.list(PathList), s))
}

// CauseIn is Cause for the queues of these sources, even on the page of all.
func (l Links) CauseIn(id string, sources []string) string {
	l.Shown = nil
	return l.Placed(l.Cause(id), sources...)
}

// Converting is the page of actions for the matches of a filter, with a change of a header filled in.
func (l Links) Converting(filter, change string) string {
	l.State.Q, l.State.Convert = filter, change
	l.State.Layout = "" // the list may lack the column of that header
	return l.Actions()
}

// Actions is the page on which the matches of the list are redriven, moved or deleted.
func (l Links) Actions() string {
	s := l.State.fromStart()
	s.Convert = l.State.Convert
	s.Layout = l.State.Layout
	return l.urlOn(l.list(PathActions), s, OnActions)
}

// ActionsOn is the page on which one message is redriven, moved or deleted.
func (l Links) ActionsOn(k Key) string { return WithParameter(l.Actions(), "m", k.Stamped()) }

// Activity is the page of the journal.
func (l Links) Activity() string { return l.Base + PathActivity }

// ActivityOf is that page with only the entries of one job.
func (l Links) ActivityOf(job string) string { return WithParameter(l.Activity(), "id", job) }

// Releasing is the target of the form that releases the queue, and leads back to the page of actions.
func (l Links) Releasing() string { return l.queueForm(l.State, OnActions) }

// Job is the page of an action. It keeps the selection, for the way back.
func (l Links) Job(id string) string {
	link := l.Base + l.list(PathActions) + "?id=" + url.QueryEscape(id)
	if selection := l.State.encodeOn(OnActions); selection != "" {
		link += "&" + selection
	}
	return link
}

// JobJSON is that action in the API.
func (l Links) JobJSON(id string) string { return WithParameter(l.Base+PathActionsJSON, "id", id) }

// WithoutCause returns the links of the same page for all causes.
func (l Links) WithoutCause() Links {
	if l.State.Cause != "" {
		l.State.Cause = ""
		l.State.Columns = nil
		l.State.Left = false
	}
	return l
}

// Unfiltered returns the links of the same page without its filter.
func (l Links) Unfiltered() Links {
	l.State.Q = ""
	l.State.Key = ""
	l.State.Damaged = false
	return l
}

// Anytime returns the links of the same page without its time range.
func (l Links) Anytime() Links {
	l.State.From, l.State.To = time.Time{}, time.Time{}
	return l
}

// WithLeft returns the links of the same page with or without the messages that have left their queue.
func (l Links) WithLeft(left bool) Links {
	l.State.Left = left
	return l
}

// Healthy shows a message of the cause beside a healthy one, and takes the form that copies live traffic.
// It has the filter and the time range only for the way back.
func (l Links) Healthy() string {
	return l.urlOn(l.list(PathHealthy), l.State.fromStart(), OnActions)
}
