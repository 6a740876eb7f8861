package opened

import (
	"strings"
	"time"

	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/kit"
)

// maxFact limits a publisher's name or a cause, in bytes.
const maxFact = 120

// publisher is the application and the user that the properties name.
func (in *Opened) publisher() string {
	app, user := property(in.Message, "app_id"), property(in.Message, "user_id")
	if app != "" && user != "" {
		return app + " as " + user
	}

	return app + user
}

// headTime is the time that the message's row shows, and a word for what happened then. It is zero if the row has none.
func (in *Opened) headTime() (at time.Time, event string) {
	state := in.Links.State
	if in.Time == nil || in.Time.Equal(in.Message.Received) {
		return in.Message.Received, "Read"
	}

	event = "Sent"
	switch {
	case state.ShowsFailureTime() && in.Failure != nil && in.Failure.TimeIsFirst:
		event = "First failed"
	case state.Clock == address.ClockDied:
		event = "Died"
	case state.Clock == address.ClockEvent && in.Failure != nil && !in.Failure.Time.IsZero():
		event = "Failed"
	}
	return *in.Time, event
}

// headTimeParts is [kit.ZonedTime] in parts, so that a narrow pane can omit the fraction. Only the time of reading has one.
func (in *Opened) headTimeParts(at time.Time) (seconds, fraction, offset string) {
	if at.Equal(in.Message.Received) {
		fraction = at.Format(".000")
	}

	text := kit.ZonedTime(at, in.Links.State.Location(), kit.ToSecond)
	cut := strings.LastIndexByte(text, ' ')
	return text[:cut], fraction, text[cut:]
}

// died is the reason and the queue of the last death; "": it is not told.
func (in *Opened) died() string {
	if in.Deaths == nil {
		return ""
	}
	words := func(reason, queue DeathValue) string {
		return strings.TrimPrefix(reason.plain()+" in "+queue.plain(), " in ")
	}
	if rows := in.Deaths.Rows; len(rows) > 0 && rows[0].Reason.Set {
		return strings.TrimSuffix(words(rows[0].Reason, rows[0].Queue), " in ")
	}
	for i := len(in.Deaths.Flat) - 1; i >= 0; i-- {
		if f := in.Deaths.Flat[i]; f.Reason.Set {
			return strings.TrimSuffix(words(f.Reason, f.Queue), " in ")
		}
	}
	return ""
}

// plain is the value as one text.
func (v DeathValue) plain() string {
	if v.Removed || v.empty() {
		return ""
	}
	var b strings.Builder
	for _, p := range v.Parts {
		b.WriteString(p.Text)
	}
	return b.String()
}
