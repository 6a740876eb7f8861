package query

import (
	"errors"
	"fmt"

	"github.com/headerglass/headerglass/fieldtable"
)

// Click is a click in the sidebar whose link cannot be used, because it has only the filter that the page had before an
// earlier click. A range is one too, because a form cannot write a filter.
type Click struct {
	// Verb is toggle, only or not, with an [Option.Condition] as its Subject. except is not where [Options.Several] is set.
	// The verbs clear and range have an operand.
	Verb, Subject string
	// From and To are the bounds of a range. Either may be "".
	From, To string
}

// After returns the filter after a click, as the link would on a page with this filter.
func (c Choices) After(click Click) (string, error) {
	switch click.Verb {
	case "range":
		return c.between(click.Subject, click.From, click.To)
	case "clear":
		o, err := CompileOperand(click.Subject)
		if err != nil {
			return "", err
		}
		return c.Cleared(o.text), nil
	}

	option, err := c.clicked(click)
	switch {
	case err != nil:
		return "", err
	case click.Verb == "toggle":
		return option.Toggle, nil
	case click.Verb == "only":
		return option.Only, nil
	case click.Verb != "not" && click.Verb != "except":
		return "", fmt.Errorf("there is no click %q", click.Verb)
	case option.Not == "": // it is excluded already
		return c.Cleared(), nil
	}
	return option.Not, nil
}

// clicked returns the option of a condition, without counting anything.
func (c Choices) clicked(click Click) (Option, error) {
	root, _, err := parse(click.Subject)
	if err != nil {
		return Option{}, err
	}
	part := newConjunct(root, click.Subject)
	if len(part.terms) != 1 || part.excludes {
		return Option{}, errors.New("a click names one value or one type")
	}

	t := part.terms[0]
	option := Option{term: t, Unset: t.isUnset()}
	if t.isType() {
		option.Tag = t.types.types[0].tag
		option.Kind = fieldtable.Lenient().Kind(option.Tag)
		if kinds := t.types.types[0].kinds; kinds != nil {
			option.Kind = kinds[0]
		}
	}

	b := optionBuilder{own: c.of(part.operand)}
	b.Several = click.Verb == "except"
	b.addClicks(&option, c)
	return option, nil
}
