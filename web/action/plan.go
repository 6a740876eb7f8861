package action

import (
	"cmp"
	"fmt"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/internal/actionplan"
)

// Plan is what an action is about to do.
type Plan struct {
	Verb Verb
	// Count is how many messages will be acted on.
	Count int
	// Trial is how many of them go first.
	Trial int
	// Queues is the plan as data. It is empty in the question about the rest after a trial.
	Queues []actionplan.Queue
	// Lines describe it. They may quote publishers.
	Lines []string
	// Summary has the lines that matter most, and Targets the queues that get messages.
	Summary, Targets []string
	// Rows are the first ten of the messages, as they were read from the queue or the journal. Their bodies may be
	// truncated. In an explorer they are redacted like its list.
	Rows []archive.Message

	// Question, if not empty, is a doubt that a general consent does not cover. It is the last of Lines too.
	Question string

	// Mistaken is how many of the messages the filter would leave out if its known mistakes were corrected. A general
	// consent does not cover those either.
	Mistaken int
	// foreignFilter says that the filter seems to be copied from a reader that redacts other values.
	foreignFilter bool

	needsBCC    bool                   // only on a page
	ticked      []source.Risk          // with the confirmation
	trialWaived bool                   // by whoever has confirmed it
	trialResult actionplan.TrialResult // in the question about the rest
}

// DoubtsFilter reports whether a general consent does not cover what the filter has selected.
func (p *Plan) DoubtsFilter() bool { return p.Mistaken > 0 || p.foreignFilter }

func (r *run) describe() *Plan {
	p := &Plan{Verb: r.Verb, Count: r.count()}
	partial := false
	omitted := 0
	for _, q := range r.queues {
		if q.plan == nil || (len(r.queues) > 1 && q.uneventful()) {
			continue
		}
		p.add(q.plan)
		partial = partial || q.plan.Partial
		omitted += q.plan.Others.Omitted + q.plan.Others.Undecided
	}

	r.spellOutTimes(p)
	r.warnOfOtherSites(p)
	if n := r.budget.inherited; n > 0 {
		p.say(fmt.Sprintf("The limit includes the %s that an interrupted run has %s.", plural.Of(n, "message"), r.Verb.past()))
	}
	switch {
	case p.Count == 0 && omitted > 0:
		p.say("No message that the page has stored will be " + r.Verb.past() + ".")
	case p.Count == 0 && partial:
		p.say("No message that could be read will be " + r.Verb.past() + ".")
	case p.Count == 0:
		p.say("There is nothing to " + string(r.Verb) + ".")
	case r.planID != "":
		p.say(r.total(p.Count))
	}

	if r.trial != nil {
		p.Trial = r.trial.size
		p.say(r.trial.describe())
	}
	if p.Mistaken > 0 {
		p.say(fmt.Sprintf("The filter seems to have a mistake: corrected, it would leave out %d of the %s.", p.Mistaken, plural.Of(p.Count, "planned message")))
	}
	if p.Question != "" && p.Count > 0 {
		p.say(p.Question)
	}
	return p
}

// spellOutTimes shows what the selection's durations stand for, since 6m may have been meant as months.
func (r *run) spellOutTimes(p *Plan) {
	if r.Filter != nil {
		for _, meaning := range r.Filter.TimeMeanings() {
			p.say("In the filter, " + meaning + ".")
		}
	}

	// Every queue of a page's plan has the same range.
	if len(r.queues) == 0 {
		return
	}
	if chosen := r.queues[0].Chosen; chosen != nil && chosen.others != nil {
		if sentence := chosen.others.Range(); sentence != "" {
			p.say(sentence)
		}
	}
}

func (r *run) total(count int) string {
	text := fmt.Sprintf("In all: %s of %s.", plural.Of(count, "message"), plural.Of(len(r.sending()), "queue"))
	if r.Verb == Redrive && len(r.held()) < len(r.sending()) {
		text += " Each queue is read again, and only the planned messages are sent."
	}
	return text
}

func (p *Plan) add(q *queuePlan) {
	p.Queues = append(p.Queues, q.Queue)
	p.Lines = append(p.Lines, q.Lines(string(p.Verb))...)
	p.Summary = appendNew(p.Summary, q.Summary(string(p.Verb))...)
	p.Targets = appendNew(p.Targets, q.Targets()...)
	p.Rows = append(p.Rows, q.rows[:min(len(q.rows), shownRows-len(p.Rows))]...)
	p.Question = cmp.Or(p.Question, q.question)
	p.Mistaken += q.mistaken
	p.foreignFilter = p.foreignFilter || q.foreignFilter
	p.needsBCC = p.needsBCC || q.needsBCC()
}

// say adds a sentence about the whole plan.
func (p *Plan) say(sentence string) {
	p.Lines = append(p.Lines, sentence)
	p.Summary = append(p.Summary, sentence)
}
