package failures

import (
	"context"
	"io"
	"strings"

	"github.com/a-h/templ"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/kit"
)

// sentence is text with a few marked words. It is built in Go because templ puts a space between any two nodes.
type sentence []phrase

// phrase is text within an element, or within none.
type phrase struct{ element, text string }

func (s *sentence) say(text ...string) { *s = append(*s, phrase{text: strings.Join(text, "")}) }

func (s *sentence) mark(element, text string) { *s = append(*s, phrase{element, text}) }

func (s *sentence) explain(e *Explanation) {
	for i, clause := range e.Clauses {
		if i > 0 {
			s.say(" and ")
		}
		s.mark("code", clause.Path)
		s.say(" ")
		s.mark("bdi", clause.Says)
	}
}

// Render writes all text as a publisher's.
func (s sentence) Render(ctx context.Context, w io.Writer) error {
	var parts []templ.Component
	for _, p := range s {
		text := kit.Visible(kit.Clip([]byte(p.text), 200))
		if p.element == "" {
			parts = append(parts, text)
		} else {
			parts = append(parts, templ.Raw("<"+p.element+">"), text, templ.Raw("</"+p.element+">"))
		}
	}
	return templ.Join(parts...).Render(ctx, w)
}

func clauses(e *Explanation) (s sentence) {
	s.explain(e)
	return s
}

// brief is the explanations of a cause in one line.
func brief(g *Group) (s sentence) {
	const most = 3
	for i := range min(len(g.Explanations), most) {
		switch e := &g.Explanations[i]; {
		case i == 0 && g.Common:
			s.say("In common: ")
		case i == 0:
			s.say(kit.Num(e.Count), " where ")
		case e.Repeats || g.Common:
			s.say(", ")
		default:
			s.say("; ", kit.Num(e.Count), " where ")
		}
		s.explain(&g.Explanations[i])
	}

	if v, ok := g.telling(); ok {
		if len(s) > 0 {
			s.say(".")
		}
		s.sayShared(g, &v)
	}
	return s
}

// lead is what a colleague would write about a cause.
func lead(p *CausePage, c clock) (s sentence) {
	say := func(before, when, after string) {
		s.say(before)
		s.mark("b", when)
		s.say(after)
	}
	first, last := "The first of these failed at ", "This failed at "
	switch p.TimesOf {
	case query.TimesOfSending:
		first, last = "The first of these was sent at ", "These were sent at "
	case query.TimesOfSending | query.TimesOfFailure:
		first, last = "The first of these failed or was sent at ", "These failed or were sent at "
	}
	if p.Count == 1 && p.TimesOf == query.TimesOfSending {
		last = "This was sent at "
	}

	switch since, until := p.hot(); {
	case !p.HasTimes():
		s.say("These messages do not record when they failed.")
	case since.IsZero() && p.NoTime.Count > 0:
		say("Only "+kit.Num(p.Count-p.NoTime.Count)+" of these can be dated: ", c.between(p.First, p.Last), ".")
	case p.TimesOf == query.TimesOfSending && p.New && until.IsZero():
		say("This is new: the first was sent at ", c.at(since), ".")
	case p.TimesOf == query.TimesOfSending && !since.IsZero() && until.IsZero():
		say("This fails "+howOften(p.Factor)+" for messages sent at ", c.at(since), " or later.")
	case p.TimesOf == query.TimesOfSending && p.New:
		say("This has stopped. Its messages were sent at ", c.between(since, until), ".")
	case p.TimesOf == query.TimesOfSending && !since.IsZero():
		say("This failed "+howOften(p.Factor)+" for messages sent at ", c.between(since, until), ".")
	case p.New && until.IsZero():
		say("This is new since ", c.at(since), ".")
	case p.Retried.Count > 0 && (p.New || since.IsZero()):
		say(plural.Verb(p.Count, "This", "These")+" first failed at ", c.between(p.First, p.Last), ".")
	case p.New:
		say("This failed for a while, and has stopped: ", c.between(since, until), ".")
	case since.IsZero() && c.at(p.First) == c.at(p.Last):
		say(last, c.at(p.Last), ".")
	case since.IsZero():
		say(first+c.at(p.First)+", and the last at ", c.at(p.Last), ".")
	case until.IsZero():
		say("Since ", c.at(since), " this fails "+howOften(p.Factor)+".")
	default:
		say("This failed "+howOften(p.Factor)+" for a while: ", c.between(since, until), ".")
	}
	s.sayRetried(&p.Group)

	if p.leadsWithExplanation() {
		s.sayShare(p)
	}
	switch v, telling := p.leadingValue(); {
	case telling:
		s.sayShared(&p.Group, &v)
	case p.leadsWithExplanation():
	case p.Baseline > 0:
		s.say(" No field was found that sets them apart from ", kit.Plural(p.Baseline, "other message"), " to the same queue.")
	case !p.Since.IsZero():
		s.say(" No field was found that sets those messages apart from the failures at other times.")
	}
	return s
}

// sayRetried keeps the times before it from passing for the last failures.
func (s *sentence) sayRetried(g *Group) {
	who := kit.Num(g.Retried.Count) + " of them"
	switch g.Retried.Count {
	case 0:
		return
	case g.Count:
		who = plural.Verb(g.Count, "It", "They")
	}
	s.say(" ", who, " failed again (", g.Retried.Attempts(), "), and RabbitMQ does not record when.")
}

// leadsWithExplanation reports whether the lead has the first explanation, or the first oddity. Healthy messages
// overrule an oddity: it has not set the failures apart from them.
func (p *CausePage) leadsWithExplanation() bool {
	return len(p.Explanations) > 0 && (!p.Common || (p.Explanations[0].Blank && p.Baseline == 0))
}

// leadingValue returns the shared value that the lead has.
func (p *CausePage) leadingValue() (_ query.SharedValue, ok bool) {
	v, telling := p.telling()
	return v, telling && p.Baseline == 0
}

// firstListed is the index of the first explanation that the lead leaves to the table.
func (p *CausePage) firstListed() int {
	if p.leadsWithExplanation() {
		return 1
	}
	return 0
}

func (s *sentence) sayShare(p *CausePage) {
	e := &p.Explanations[0]
	during, before := p.shares(e)
	ofRise := !p.Since.IsZero() && !p.Common
	if !ofRise {
		during = [2]uint64{e.Count, p.Explained.Count}
	}

	switch {
	case during == [2]uint64{1, 1}:
		s.say(" In the only message")
	case during[0] == during[1]:
		s.say(" In all ", kit.Plural(during[1], "message"))
	default:
		s.say(" In ", kit.Num(during[0]), " of the ", kit.Plural(during[1], "message"))
	}
	if len(p.Explained.Queues) > 0 {
		s.say(" of ", strings.Join(p.Explained.Queues, ", "))
	}
	if ofRise {
		s.say(" of that time")
	}
	s.say(", ")
	s.explain(e)
	s.say(".")
	if ofRise && before[1] > 0 {
		s.say(" At other times, that holds for ", kit.Num(before[0]), " of ", kit.Num(before[1]), ".")
	}
}
