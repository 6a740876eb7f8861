package acting

import (
	"cmp"
	"context"
	"errors"
	"math"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/actions"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/internal/respond"
	"github.com/headerglass/headerglass/web/sources"
)

// Sources returns each source of a view on whose queue actions can be taken.
func Sources(v sources.View) (list []sources.View) {
	for _, s := range v.Statuses() {
		if one, err := v.Alone(s.Name); err == nil && readsQueue(s.Status) {
			list = append(list, one)
		}
	}
	return list
}

func readsQueue(s source.Status) bool { return (s.Mode == source.Peek || s.Adaptive) && !s.Browsing }

// Offered reports whether a view may have messages to act on, which it does not if it has only copies of a queue in use.
func Offered(v sources.View) bool {
	return slices.ContainsFunc(v.Statuses(), func(s sources.Named) bool {
		return readsQueue(s.Status) && !onlyCopied(s.Status)
	})
}

// ErrNoMatch refuses a plan for which no queue is worth reading.
const ErrNoMatch action.UsageError = "none of these messages is in the queue"

// choice is the stored matches of one source.
type choice struct {
	action.SourcePart
	view sources.View
	// copyMatches says that a stored message matches which cannot be chosen, such as a copy from a queue in use.
	copyMatches bool
}

// plan chooses what the explorer shows: the messages that the fields m name, or else all that match.
func plan(ctx context.Context, desk *action.Desk, req *params.Request, r action.Request, form url.Values) (id string, err error) {
	if len(Sources(req.View)) == 0 {
		return "", action.UsageError("actions need a source that reads a queue and requeues its messages")
	}
	if err := readOptions(&r, form); err != nil {
		return "", err
	}
	r.Dialect = req.Query.Dialect
	r.ReadAccepted = slices.Contains(form["accept"], string(source.RiskSharedQueue)) || slices.Contains(form["accept"], string(source.RiskDelayedRetry))
	if !form.Has("m") && !req.Query.Filter.MatchesAll() {
		r.Filter = req.Query.Filter
	}

	var parts []action.SourcePart
	if isFromList(form["m"]) {
		parts, err = chosenRows(ctx, req.View, form["m"])
	} else {
		parts, err = matchingParts(ctx, desk, req, r.Verb, form)
	}
	if err != nil {
		return "", err
	}

	if r.Verb == action.Redrive && (req.Together || req.View.Skips()) {
		r.Leave = req.View.Leaving()
	}

	respond.Pause(ctx) // a plan that this one replaces must first requeue its messages
	return desk.Plan(withPlaces(req.View, parts), r)
}

// withPlaces says which queue each part is of, since a job may outlast the name of its source.
func withPlaces(all sources.View, parts []action.SourcePart) []action.SourcePart {
	for i, part := range parts {
		if v, err := all.Alone(part.Source); err == nil {
			parts[i].Label = v.Label(part.Source)
			parts[i].Place = v.Place()
		}
	}
	return parts
}

// matchingParts returns the matches of the filter, or the messages whose plain numbers are in the fields m. The filter
// then only tells which queue the numbers are of.
func matchingParts(
	ctx context.Context, desk *action.Desk, req *params.Request, verb action.Verb, form url.Values,
) (parts []action.SourcePart, err error) {
	matched, unmatched, err := storedMatches(ctx, Sources(req.View), req.Query)
	if err != nil {
		return nil, err
	}
	if len(matched) > 1 && (verb != action.Redrive || form.Has("m")) {
		return nil, action.UsageError("these messages are in several queues, which only a redrive of all of them can take at once")
	}

	if form.Has("m") {
		parts, err = tickedPart(matched, unmatched, form["m"])
	} else {
		parts, err = filteredParts(ctx, desk, req.Query, verb, matched, unmatched, form)
	}
	if err == nil && len(parts) == 0 {
		err = noMatch(ctx, req, unmatched)
	}
	return parts, err
}

func storedMatches(ctx context.Context, views []sources.View, q sources.Query) (matched, unmatched []choice, err error) {
	for _, v := range views {
		c := choice{view: v}
		c.Source, _ = v.Single()
		c.Chosen = action.NewChosen(v.Archives()[0])

		add := adder(actionable(v.Status()), c.Chosen)
		anyMatch := false
		err := v.EachStored(ctx, q, func(m archive.Message) error {
			anyMatch = true
			return add(m)
		})
		if err != nil {
			return nil, nil, err
		}

		if c.Chosen.Len() > 0 {
			matched = append(matched, c)
		} else {
			c.copyMatches = anyMatch && onlyCopied(v.Status())
			unmatched = append(unmatched, c)
		}
	}
	return matched, unmatched, nil
}

// tickedPart returns no part if none of the ticked messages is in the queue.
func tickedPart(matched, unmatched []choice, seqs []string) ([]action.SourcePart, error) {
	if len(matched) == 0 && len(unmatched) > 1 {
		return nil, nil
	}

	c := slices.Concat(matched, unmatched)[0]
	chosen, err := ticked(c.view, seqs)
	if err != nil || chosen.Len() == 0 {
		return nil, err
	}
	return []action.SourcePart{{Source: c.Source, Chosen: chosen}}, nil
}

// filteredParts returns the queues that a plan by filter reads, each with the filter for its other matches.
func filteredParts(
	ctx context.Context, desk *action.Desk, q sources.Query, verb action.Verb, matched, unmatched []choice, form url.Values,
) (parts []action.SourcePart, err error) {
	include, err := strconv.ParseBool(cmp.Or(form.Get(actions.OthersField), "false"))
	if err != nil {
		return nil, action.UsageError("others must be true or false")
	}

	read, unread := addUnmatched(desk, verb, matched, unmatched, include)
	for i, c := range read {
		selection := selectionAt(ctx, c.view, q)
		selection.Include = include
		if i == 0 {
			selection.Unread = unread
		}
		if err := c.Chosen.SelectedBy(selection); err != nil {
			return nil, err
		}
		parts = append(parts, c.SourcePart)
	}
	return parts, nil
}

func noMatch(ctx context.Context, req *params.Request, unmatched []choice) error {
	if slices.ContainsFunc(unmatched, func(c choice) bool { return c.copyMatches || (len(unmatched) == 1 && onlyCopied(c.view.Status())) }) {
		return action.UsageError("the page has only copies from a queue in use, so it is unknown which messages are in it; read the queue first")
	}

	sentences := []string{string(ErrNoMatch) + "."}
	sentences = append(sentences, req.View.Hints(ctx, req.Query, sources.Outcome{}).Lines()...)
	withHints := action.UsageError(strings.TrimSuffix(strings.Join(sentences, " "), "."))
	return errors.Join(withHints, ErrNoMatch)
}

// adder returns a function that chooses a message, if it meets the condition.
func adder(condition string, c *action.Chosen) func(archive.Message) error {
	filter, err := query.Compile(condition)
	if err != nil {
		return func(archive.Message) error { return err }
	}

	var scratch query.Scratch
	return func(m archive.Message) error {
		if filter.Match(m, nil, &scratch) == query.Yes {
			c.Add(m)
		}
		return nil
	}
}

func ticked(v sources.View, seqs []string) (*action.Chosen, error) {
	chosen := action.NewChosen(v.Archives()[0])
	add := adder(lastSeenInQueue(v.Status()), chosen)
	name, _ := v.Single()
	for _, text := range slices.Compact(slices.Sorted(slices.Values(seqs))) {
		seq, _ := strconv.ParseUint(text, 10, 64)
		m, err := v.Get(sources.Key{Source: name, Seq: seq})
		if err != nil {
			return nil, errors.Join(action.UsageError("a ticked message is no longer stored"), err)
		}

		before := chosen.Len()
		if err := add(m); err != nil {
			return nil, err
		}
		if chosen.Len() == before {
			chosen.AddMissing()
		}
	}
	return chosen, nil
}

// readOptions reads what the flags of the command say. A field that was left empty is its default.
func readOptions(r *action.Request, form url.Values) (err error) {
	field := func(name string) string { return cmp.Or(strings.TrimSpace(form.Get(name)), "0") }
	// The list has one form for all actions, so its field must not become the target of a redrive.
	if r.Verb == action.Move && form.Has("move_to") {
		form.Set("to", form.Get("move_to"))
		form.Del("move_to") // or it would overrule a target that is typed later
	}
	r.To = form.Get("to")
	if r.Verb == action.Delete {
		r.To = ""
	}
	if err := readLimit(r, strings.TrimSpace(form.Get("limit"))); err != nil {
		return err
	}
	if r.Rate, err = strconv.ParseFloat(field("rate"), 64); err != nil || math.IsNaN(r.Rate) || math.IsInf(r.Rate, 0) {
		return action.InvalidOption("rate", "the rate must be a number of messages a second")
	}
	if r.Verb != action.Redrive {
		return nil
	}
	if r.Edits, err = action.ParseEdits(formLines(form["set"]), formLines(form["unset"])); err != nil {
		return err
	}
	if r.Trial, err = strconv.Atoi(field("trial")); err != nil {
		return action.UsageError("trial must be a number of messages")
	}
	if r.TrialWait, err = time.ParseDuration(field("trial_wait")); err != nil {
		return action.InvalidOption("trial_wait", `"Watch the trial for" must be a duration, such as 30s`)
	}
	return nil
}

func readLimit(r *action.Request, text string) error {
	if text == "" {
		return nil
	}
	n, err := strconv.Atoi(text)
	if err != nil {
		return action.InvalidOption("limit", "the limit must be a number of messages, such as 1000")
	}
	return r.SetLimit(n)
}

// formLines splits the values of a text area, whose lines a browser ends with CR LF. A program's value may have a bare
// line feed in it.
func formLines(values []string) (lines []string) {
	for _, value := range values {
		lines = append(lines, strings.Split(value, "\r\n")...)
	}
	return slices.DeleteFunc(lines, func(line string) bool { return line == "" })
}
