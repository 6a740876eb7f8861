package actions

import (
	"net/url"
	"strings"
	"time"

	"github.com/a-h/templ"
)

// InvalidField is why an option of a form was refused.
type InvalidField struct{ Name, Reason string }

// optionFields fills in the options of one action.
type optionFields struct {
	verb string
	// shown differs from planned when a refused form comes back.
	shown, planned url.Values
	trialWait      time.Duration
	invalid        InvalidField
}

func (c *Choice) optionFields(verb string) optionFields {
	o := optionFields{verb: verb, shown: c.defaults(), trialWait: c.TrialWait}
	if c.Edited.Get("do") == verb {
		o.shown = c.Edited
		o.invalid = c.Invalid
	}
	return o
}

func (j *Job) optionFields() optionFields {
	o := optionFields{verb: j.Verb, shown: j.Asked, planned: j.Asked, trialWait: j.TrialWait, invalid: j.Invalid}
	if j.Edited != nil {
		o.shown = j.Edited
	}
	return o
}

// marks ties the refused field to its reason, and gives it the focus.
func (o *optionFields) marks(name string) templ.Attributes {
	if name != o.invalid.Name {
		return nil
	}
	return templ.Attributes{"aria-invalid": "true", "aria-describedby": "refusal", "autofocus": true}
}

// trialSize returns "" for no trial, which a program may also ask for with 0.
func trialSize(form url.Values) string { return strings.TrimLeft(form.Get("trial"), "0") }

// joinLines drops empty lines at the start. HTML drops the first of them in a text area, which would then look edited.
func joinLines(values []string) string { return strings.TrimLeft(strings.Join(values, "\n"), "\r\n") }
