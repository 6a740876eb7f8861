package acting

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/listing"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/sources"
)

const (
	errNothingChosen action.UsageError = "no message is chosen that an action can take; choose messages in the list"
	errChoiceGone    action.UsageError = "none of the chosen messages is known to be in the queue any more; clear the choice, and choose again"
	errChoiceUnread  action.UsageError = "the queue is still being read, so the chosen messages cannot be found yet; try again in a moment"
	errChoiceSpread  action.UsageError = "the chosen messages are in several queues; choose those of one queue"
	errChoiceUnclear action.UsageError = "the queue has been read anew, and a chosen message cannot be told from others that may differ " +
		"in redacted or cut parts; choose again in the list"
)

// FillCheckboxes gives a value to the checkbox of each row that an action can take. The rows of l are those of ms.
func FillCheckboxes(all sources.View, ms []archive.Message, l *listing.List) {
	if !l.Checkboxes {
		return
	}

	filters := map[string]*query.Filter{}
	var scratch query.Scratch
	for i, m := range ms {
		name := all.Key(m).Source
		filter, known := filters[name]
		if !known {
			filter = choosable(all, name)
			filters[name] = filter
		}
		if filter != nil && filter.Match(m, nil, &scratch) == query.Yes {
			l.Rows[i].CheckboxValue = params.Key(all, m).Stamped()
		}
	}
}

// choosable returns a filter for the messages of a source that an action can take one by one, or nil if it can take none.
func choosable(all sources.View, name string) *query.Filter {
	v, err := all.Alone(name)
	if err != nil || !readsQueue(v.Status()) {
		return nil
	}

	filter, err := query.Compile(lastSeenInQueue(v.Status()))
	if err != nil {
		return nil
	}
	return filter
}

// isFromList tells the fields m that the list sends from the plain numbers of a program. The list always sends an
// empty one, so that a form without a chosen row does not select by the filter.
func isFromList(values []string) bool {
	return slices.ContainsFunc(values, func(value string) bool { return value == "" || strings.Contains(value, "@") })
}

// chosenRows returns the messages that were chosen in the list. The plan counts those that are gone.
func chosenRows(ctx context.Context, all sources.View, values []string) ([]action.SourcePart, error) {
	c, err := resolveChoice(ctx, all, values)
	if err != nil {
		return nil, err
	}

	chosen := action.NewChosen(c.view.Archives()[0])
	for _, m := range c.inQueue {
		chosen.Add(m)
	}
	for range c.gone {
		chosen.AddMissing()
	}

	name, _ := c.view.Single()
	return []action.SourcePart{{Source: name, Chosen: chosen}}, nil
}

// resolvedChoice is what the fields m name now.
type resolvedChoice struct {
	view    sources.View // of their source
	inQueue []archive.Message
	gone    int
}

// resolveChoice fails unless at least one of the messages is known to be in its queue.
func resolveChoice(ctx context.Context, all sources.View, values []string) (c resolvedChoice, err error) {
	refs, err := refsOfOneSource(values)
	if err != nil {
		return c, err
	}

	inQueue := choosable(all, refs[0].Source)
	if c.view, err = all.Alone(refs[0].Source); err != nil || inQueue == nil {
		return c, errChoiceGone
	}

	name, _ := c.view.Single()
	for i := range refs {
		refs[i].Source = name
	}
	resolved, err := c.view.ResolveAll(ctx, refs)
	if err != nil {
		return c, err
	}

	var scratch query.Scratch
	for _, one := range resolved {
		switch {
		case errors.Is(one.Err, sources.ErrAmbiguous):
			return c, errChoiceUnclear
		case errors.Is(one.Err, sources.ErrStillReading):
			return c, errChoiceUnread
		case one.Err == nil && inQueue.Match(one.Message, nil, &scratch) == query.Yes:
			c.inQueue = append(c.inQueue, one.Message)
		default:
			c.gone++
		}
	}

	if len(c.inQueue) == 0 {
		return c, errChoiceGone
	}
	return c, nil
}

func refsOfOneSource(values []string) (refs []sources.Ref, err error) {
	for _, value := range slices.Compact(slices.Sorted(slices.Values(values))) {
		ref, ok := params.ParseRef(value)
		switch {
		case value == "":
		case !ok:
			return nil, errChoiceGone
		case len(refs) > 0 && ref.Source != refs[0].Source:
			return nil, errChoiceSpread
		default:
			refs = append(refs, ref)
		}
	}

	if len(refs) == 0 {
		return nil, errNothingChosen
	}
	return refs, nil
}
