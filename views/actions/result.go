package actions

import (
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/views/shell"
)

// Returns is what has become of the messages of a redrive.
type Returns struct {
	// CameBack counts those that have failed again, and Left those of them that have left the queue since.
	CameBack, Left int
	// Unstored of CameBack were counted earlier, and are not among the stored messages.
	Unstored int
	// Doubtful arrivals may be more of them, and so may Unread ones.
	Doubtful, Unread int
	// Incomplete says that further arrivals may have been missed.
	Incomplete bool
	// Others counts the remaining messages of the queues.
	Others int
	// LookedAt is zero if a queue is not open.
	LookedAt time.Time
	// URL lists those that came back.
	URL    string
	Causes []ReturnCause
	// Elsewhere names other queues that a second failure goes to, and Dropped says that one would reach none.
	Elsewhere []string
	Dropped   bool
	Stale     []StaleQueue
}

// StaleQueue is one that has changed, and is read again only on request.
type StaleQueue struct {
	Source string
	Status source.Status
	// Automatic says that the page makes the request by itself, since it harms nobody.
	Automatic bool
}

// ReturnCause is why some messages of a redrive came back.
type ReturnCause struct {
	Name, Message, URL string
	Count              uint64
	// AsBefore says that the redrive had messages of this cause.
	AsBefore bool
}

func (r *Returns) certain() bool { return r.Doubtful+r.Unread+r.Unstored == 0 && !r.Incomplete }

// showsResult is true for a redrive that has sent more than a failed trial.
func (j *Job) showsResult() bool { return j.Returns != nil && j.succeeded() }

func (j *Job) queue() string { return strings.TrimPrefix(queuePhrase(" ", j.From), " ") }

func (j *Job) verdict() string {
	r, sent := j.Returns, kit.Num(j.Sent)
	switch {
	case r.CameBack > 0 && (r.certain() || r.CameBack == j.Sent):
		return kit.Num(r.CameBack) + " of " + sent + " came back"
	case r.CameBack > 0:
		return "at least " + kit.Num(r.CameBack) + " of " + sent + " came back"
	case !r.certain():
		return sent + " sent, and some may have come back"
	case r.Dropped || len(r.Elsewhere) > 0:
		return sent + " sent"
	}
	return sent + " sent, none came back so far"
}

func (j *Job) cameBackFigure() string {
	r := j.Returns
	switch {
	case r.certain() || r.CameBack == j.Sent:
		return kit.Num(r.CameBack)
	case r.CameBack == 0:
		return "?"
	}
	return kit.Num(r.CameBack) + "+"
}

func (j *Job) othersLabel() string {
	r := j.Returns
	if r.Doubtful+r.Unread > 0 {
		return "others are in " + j.queue() + ", with those in doubt"
	}
	if r.Others == 1 {
		return "other is in " + j.queue()
	}
	return "others are in " + j.queue()
}

func (j *Job) resultHeading() shell.Heading {
	zone := j.Links.State.Location()
	note := strings.TrimSpace(queuePhrase(" from ", j.From)+queuePhrase(" to ", j.Targets)) + " · finished " + kit.ZonedTime(j.Finished, zone, kit.ToSecond)
	if at := j.Returns.LookedAt; !at.IsZero() {
		note += " · last looked " + at.In(zone).Format(layoutBeside(at.In(zone), j.Finished.In(zone)))
	}
	return shell.Heading{Title: "Redrive: " + j.verdict(), Note: note, Back: j.Back}
}

// layoutBeside leaves out a date that has just been named.
func layoutBeside(t, named time.Time) string {
	if t.Format(time.DateOnly) == named.Format(time.DateOnly) {
		return time.TimeOnly
	}
	return time.DateTime
}

// doubts are sentences on what the figures cannot tell.
func (j *Job) doubts() (lines []string) {
	r := j.Returns
	if r.CameBack < j.Sent {
		lines = j.unknownArrivals()
	}
	if len(r.Elsewhere) > 0 {
		lines = append(lines, "A second failure goes to "+strings.Join(r.Elsewhere, ", ")+", and is not counted here.")
	}
	if r.Dropped {
		lines = append(lines, "A second failure can be dropped without reaching a queue, and is then not counted here.")
	}
	if r.Unstored > 0 {
		lines = append(lines, "Counted earlier, and not among the stored messages: "+kit.Num(r.Unstored)+" of those that came back.")
	}
	if r.Left > 0 {
		lines = append(lines, "Of those that came back, "+kit.Num(r.Left)+" left "+j.queue()+" again.")
	}
	return lines
}

func (j *Job) unknownArrivals() (lines []string) {
	r := j.Returns
	if r.Unread > 0 {
		lines = append(lines, "Not read yet: "+kit.Plural(r.Unread, "message")+" in "+j.queue()+". The arrivals may be redriven messages that came back.")
	}
	if r.Doubtful > 0 {
		lines = append(lines, kit.Plural(r.Doubtful, "arrival")+" may be of this redrive, but cannot be recognized for sure.")
	}

	switch {
	case r.LookedAt.IsZero():
		lines = append(lines, "The page is not looking at "+j.queue()+". Open it to see what has come back.")
	case r.Incomplete:
		lines = append(lines, "The page may have missed arrivals in "+j.queue()+". The status above its messages says why.")
	}
	return lines
}

func (c *ReturnCause) title() string { return strings.TrimSuffix(c.Name+": "+c.Message, ": ") }

// handover is what Copy summary copies.
func (j *Job) handover() []string {
	const mostCauses = 3

	at := func(t time.Time) string { return kit.ZonedTime(t, j.Links.State.Location(), kit.ToSecond) }
	what := capital(j.Verb) + ": " + j.title()
	if j.Verb != "restore" {
		what = capital(j.Verb) + ": " + j.result() + queuePhrase(" from ", j.From) + queuePhrase(" to ", j.Targets)
	}
	lines := []string{what + ", finished " + at(j.Finished)}
	if len(j.Brokers) > 0 {
		lines = append(lines, "On "+strings.Join(j.Brokers, "; "))
	}
	if j.Error != "" {
		lines = append(lines, j.Error)
	}

	if r := j.Returns; r != nil {
		state := capital(j.verdict()) + "; " + kit.Num(r.Others) + " " + j.othersLabel()
		if !r.LookedAt.IsZero() {
			state += ", as of " + at(r.LookedAt)
		}
		lines = append(lines, state)

		for _, c := range r.Causes[:min(len(r.Causes), mostCauses)] {
			line := kit.Num(c.Count) + " came back with " + c.title()
			if c.AsBefore {
				line += ", as before"
			}
			lines = append(lines, line)
		}
		lines = append(lines, j.doubts()...)
	}

	if j.CauseTitle != "" {
		lines = append(lines, "Their cause was: "+j.CauseTitle)
	}
	if j.Filter != "" {
		lines = append(lines, "Filter: "+j.Filter)
	}
	if j.Restorable != "" {
		lines = append(lines, "Journal id: "+j.Restorable)
	}
	return lines
}
