package actions

import (
	"maps"
	"net/url"
	"slices"
	"strconv"

	"github.com/headerglass/headerglass/views/kit"
)

// OthersField is the field of a form that includes the matches which the page has not stored.
const OthersField = "others"

// Offer is a new plan that includes the matches which a partial plan has left out, or which a trial or a stop has left waiting.
type Offer struct {
	// URL is where the form for the new plan is posted, including the filter. It is empty if nothing is offered.
	URL string
	// Count is how many matches were counted. It is 0 if the offer is only to read further queues.
	Count int
	// Unsent says that they were in the plan.
	Unsent bool
}

// DeadlineOffer is a new plan that removes the header whose deadline keeps messages from being redriven.
type DeadlineOffer struct {
	// Count is how many messages stay because of Header.
	Count  int
	Header string
	// Form asks for the new plan, and is posted to URL.
	URL  string
	Form url.Values
}

// offersDeadline is true after a failed trial too, since the deadline may be what has stopped it.
func (j *Job) offersDeadline() bool { return j.Deadline != nil && (j.changeable() || j.succeeded()) }

// offers is false during a trial and after one that has failed, when sending more is not the next step.
func (j *Job) offers() bool {
	return j.Offer.URL != "" && !j.CameBack && (j.changeable() || j.succeeded())
}

func (j *Job) offerLabel() string {
	others := "the other queues"
	if j.Offer.Count > 0 {
		others = "the other " + kit.Plural(j.Offer.Count, "message")
	}

	if j.succeeded() || j.Total == 0 {
		return "Plan a " + j.Verb + " of " + others
	}
	return "Plan again with " + others
}

// offerFields repeats the options of the plan.
func (j *Job) offerFields() [][2]string {
	if !j.Offer.Unsent {
		return j.planFields(j.Asked, [2]string{OthersField, "true"})
	}

	// The limit keeps what has arrived since, such as a late failure of the trial, out of "the other 4".
	replaced := [][2]string{{"limit", strconv.Itoa(j.Offer.Count)}}
	if j.Tried > 0 {
		replaced = append(replaced, [2]string{"trial", ""})
	}
	return j.planFields(j.Asked, replaced...)
}

// planFields returns the hidden fields that ask for a new plan. Those in replaced override the form's.
func (j *Job) planFields(form url.Values, replaced ...[2]string) [][2]string {
	fields := append([][2]string{{"token", j.Token}, {"do", j.Verb}}, replaced...)
	for _, name := range slices.Sorted(maps.Keys(form)) {
		if slices.ContainsFunc(fields, func(field [2]string) bool { return field[0] == name }) {
			continue
		}
		for _, value := range form[name] {
			fields = append(fields, [2]string{name, value})
		}
	}
	return fields
}
