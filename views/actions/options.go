package actions

import (
	"net/url"
	"strings"
	"time"
)

// optionFields fills in the options of one action.
type optionFields struct {
	verb string
	// shown differs from planned when a refused form comes back.
	shown, planned url.Values
	trialWait      time.Duration
}

func (c *Choice) optionFields(verb string) optionFields {
	return optionFields{verb: verb, shown: c.defaults(), trialWait: c.TrialWait}
}

func (j *Job) optionFields() optionFields {
	o := optionFields{verb: j.Verb, shown: j.Asked, planned: j.Asked, trialWait: j.TrialWait}
	if j.Edited != nil {
		o.shown = j.Edited
	}
	return o
}

// trialSize returns "" for no trial, which a program may also ask for with 0.
func trialSize(form url.Values) string { return strings.TrimLeft(form.Get("trial"), "0") }

// joinLines drops empty lines at the start. HTML drops the first of them in a text area, which would then look edited.
func joinLines(values []string) string { return strings.TrimLeft(strings.Join(values, "\n"), "\r\n") }
