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
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/internal/params"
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

// plan chooses what the explorer shows: the ticked messages, or else all that match.
func plan(ctx context.Context, desk *action.Desk, req *params.Request, r action.Request, form url.Values) (id string, err error) {
	views := Sources(req.View)
	if len(views) == 0 {
		return "", action.UsageError("actions need a source that peeks at a queue")
	}
	if err := readOptions(&r, form); err != nil {
		return "", err
	}
	r.Dialect = req.Query.Dialect
	if !form.Has("m") && !req.Query.Filter.MatchesAll() {
		r.Filter = req.Query.Filter
	}
	var parts []action.SourcePart
	var chosenIn sources.View
	for _, v := range views {
		part := action.SourcePart{Chosen: action.NewChosen(v.Archives()[0])}
		part.Source, _ = v.Single()
		if err := v.EachStored(ctx, req.Query, adder(actionable(v.Status()), part.Chosen)); err != nil {
			return "", err
		}
		if part.Chosen.Len() > 0 || len(views) == 1 {
			parts, chosenIn = append(parts, part), v
		}
	}
	if len(parts) > 1 && (r.Verb != action.Redrive || form.Has("m")) {
		return "", action.UsageError("these messages are in several queues, which only a redrive of all of them can take at once")
	}
	if len(parts) == 1 && form.Has("m") {
		if parts[0].Chosen, err = ticked(chosenIn, form["m"]); err != nil {
			return "", err
		}
	}
	if len(parts) == 0 || parts[0].Chosen.Len() == 0 {
		hints := req.View.Hints(ctx, req.Query, sources.Outcome{})
		return "", action.UsageError(strings.Join(append([]string{"none of these messages is in the queue"}, hints.Lines()...), ". "))
	}
	if r.Verb == action.Redrive && (req.Together || req.View.Skips()) {
		r.Leave = req.View.Leaving()
	}
	return desk.PlanAll(parts, r)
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
		if err := add(m); err != nil {
			return nil, err
		}
	}
	return chosen, nil
}

// readOptions reads what the flags of the command say. A field that was left empty is its default.
func readOptions(r *action.Request, form url.Values) (err error) {
	field := func(name string) string { return cmp.Or(strings.TrimSpace(form.Get(name)), "0") }
	r.To = form.Get("to")
	if r.Verb == action.Delete {
		r.To = ""
	}
	if r.Limit, err = strconv.Atoi(field("limit")); err != nil {
		return action.UsageError("the limit must be a number of messages, such as 1000")
	}
	if r.Rate, err = strconv.ParseFloat(field("rate"), 64); err != nil || math.IsNaN(r.Rate) || math.IsInf(r.Rate, 0) {
		return action.UsageError("the rate must be a number of messages a second")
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
		return action.UsageError("trial_wait must be a duration, such as 30s")
	}
	return nil
}

// formLines splits the values of a text area, whose lines a browser ends with CR LF. A program's value may have a bare
// line feed in it.
func formLines(values []string) (lines []string) {
	for _, value := range values {
		lines = append(lines, strings.Split(value, "\r\n")...)
	}
	return slices.DeleteFunc(lines, func(line string) bool { return line == "" })
}
