package query

import (
	"iter"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/internal/failure"
)

// This file is for filters that were written from redacted messages, and are applied to whole ones. A text with
// placeholders, and a cause or template that was derived from it, equal nothing in the whole message.

// Versions are one message with more or less of its values.
type Versions struct {
	Whole, Shown archive.Message
	// WithQuotes returns it without the redacted values, but with the texts that quote them.
	WithQuotes func() archive.Message
}

// VersionMatcher is the working memory of [VersionMatcher.Match]. The zero value is ready.
type VersionMatcher struct {
	whole, shown, withQuotes Scratch

	filter   *Filter
	versions Versions
	disputed bool
}

// Match is [Filter.MatchQueued] for a reader that has the whole message, but shows it redacted.
//
// A condition that names a placeholder reads what is shown, and one on a redacted value reads the whole message. Any
// other on which the two disagree is undecided, since either may be meant. disputed says that the verdict depends on one.
func (x *VersionMatcher) Match(q *Filter, v Versions, d *fieldtable.Dialect) (verdict Verdict, disputed bool) {
	x.filter = q
	x.versions = v
	x.disputed = false
	q.beginQueued(v.Whole, d, &x.whole)
	q.beginQueued(v.Shown, d, &x.shown)

	verdict = x.eval(q.root).verdict()
	return verdict, x.disputed && verdict == Damaged
}

func (q *Filter) beginQueued(m archive.Message, d *fieldtable.Dialect, s *Scratch) {
	s.queued = true
	s.marked = false
	s.message = m
	s.start(orLenient(d), nil, q.keys)
}

func (x *VersionMatcher) eval(n node) truths {
	switch n := n.(type) {
	case negation:
		return x.eval(n.of).not()
	case *junction:
		t := isYes
		for _, of := range n.ordered {
			t = t.and(x.eval(of).notIf(n.or))
		}
		return t.notIf(n.or)
	}
	return x.evalCondition(n)
}

func (x *VersionMatcher) evalCondition(n node) truths {
	whole, shown := n.eval(&x.whole), n.eval(&x.shown)
	if shown == whole || (shown != isYes && shown != isNo) {
		return whole
	}

	c, _ := n.(*condition)
	namesShown := c != nil && c.equalsLiteral(&x.shown)
	switch {
	case namesShown && c.mayNamePlaceholder():
		return shown
	case !namesShown && x.evalWithQuotes(n) != whole:
		return whole
	}

	x.disputed = true
	return noOrYes
}

func (x *VersionMatcher) evalWithQuotes(n node) truths {
	x.filter.beginQueued(x.versions.WithQuotes(), x.whole.dialect, &x.withQuotes)
	return n.eval(&x.withQuotes)
}

// equated returns the values of =, <>, IN or NOT IN.
func (c *condition) equated() []literal {
	switch test := c.test.(type) {
	case *inList:
		return test.values
	case *comparison:
		if !isOrdering(test) {
			return []literal{test.to}
		}
	}
	return nil
}

// equalsLiteral reports whether the message has one of the equated values, whether the condition asks for that or not.
func (c *condition) equalsLiteral(s *Scratch) bool {
	_, negated := withoutNegation(c.test)
	return c.equated() != nil && c.eval(s).notIf(negated) == isYes
}

// masksPlaceholders reports whether the operand can be derived from a placeholder without showing it.
func (c *condition) masksPlaceholders() bool {
	return c.prop != nil && (c.prop.name == "failure.cause" || c.prop.name == "failure.template")
}

func (c *condition) mayNamePlaceholder() bool {
	return slices.ContainsFunc(c.equated(), func(l literal) bool {
		return c.masksPlaceholders() || failure.HasPlaceholder(string(l.text))
	})
}

// MayNamePlaceholder reports whether the filter has a value that a message may have only when it is redacted.
func (q *Filter) MayNamePlaceholder() (may bool) {
	visit(q.root, func(c *condition) { may = may || c.mayNamePlaceholder() })
	return may
}

// NamesOtherVersion reports whether the filter has a value that m lacks, but would have under another redaction. The
// filter was then probably copied from a reader that shows m so. guesses are m under likely redactions.
func (q *Filter) NamesOtherVersion(m archive.Message, guesses iter.Seq[archive.Message], d *fieldtable.Dialect, s *Scratch) (names bool) {
	defer func() { s.queued = false }()
	q.beginQueued(m, d, s)

	var masking []*condition
	visit(q.root, func(c *condition) {
		switch {
		case !c.mayNamePlaceholder() || c.equalsLiteral(s):
		case c.masksPlaceholders():
			masking = append(masking, c)
		default:
			names = names || c.namesRedactedText(s)
		}
	})
	if names || masking == nil {
		return names
	}

	for guess := range guesses {
		q.beginQueued(guess, d, s)
		if slices.ContainsFunc(masking, func(c *condition) bool { return c.equalsLiteral(s) }) {
			return true
		}
	}
	return false
}

// namesRedactedText reports whether redaction can turn the message's text into one of the equated values.
func (c *condition) namesRedactedText(s *Scratch) bool {
	if c.body != nil || c.hasEach() || c.lookup(s, &s.datum) != present {
		return false
	}

	return slices.ContainsFunc(c.equated(), func(l literal) bool {
		if string(l.text) == failure.Redacted {
			return strings.HasPrefix(c.operand(), "$failure.")
		}
		return overwrites(l.text, s.datum.bytes)
	})
}

// overwrites reports whether shown is text with asterisks in place of some parts.
func overwrites(shown, text []byte) bool {
	if len(shown) != len(text) {
		return false
	}

	for i, c := range shown {
		if c != '*' && c != text[i] {
			return false
		}
	}
	return true
}
