package acting

import (
	"context"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/actions"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/internal/respond"
	"github.com/headerglass/headerglass/web/sources"
)

const listedEntries = 100

// DescribeActivity fills in the latest actions of a journal. causeTitle names a cause of the stored messages, or returns "".
func DescribeActivity(journal string, v sources.View, causeTitle func(id string) string, page *actions.Activity) {
	records, err := action.List(journal)
	if err != nil {
		page.Damage = "Some actions cannot be read; headerglass journal names them."
	}
	page.Total = len(records)
	if page.Job != "" {
		records = slices.DeleteFunc(records, func(r action.Record) bool { return !r.IsOfJob(page.Job) })
	}

	redacts := mayRedact(v)
	open := Sources(v)
	causes := causeNamer{lookUp: causeTitle, titles: map[string]string{}}

	for _, r := range slices.Backward(records[max(len(records)-listedEntries, 0):]) {
		entry := actions.Entry{
			ID: r.ID, Verb: string(r.Verb), User: r.UserLabel(), Queue: r.Queue, Host: r.Place().HostLabel(),
			Started: r.Started, Planned: r.Planned, Details: details(&r, &causes, redacts), Targets: targets(&r, redacts),
			Place: r.Place(), CameBack: r.CameBack.Count, CountedAt: r.CameBack.At,
		}
		entry.Done, entry.Restored, _ = action.Counts(journal, r.ID) // without its log it has nothing to restore
		_, entry.Reachable = sourceFor(open, &r)
		page.Entries = append(page.Entries, entry)
	}
}

// targets leaves out origins under redaction, since those are read from headers.
func targets(r *action.Record, redacts bool) []string {
	switch {
	case r.To != "":
		return []string{r.To}
	case redacts:
		return nil
	}
	return r.Targets
}

func details(r *action.Record, causes *causeNamer, redacts bool) []string {
	list, filter := causes.name(r, redacts)
	if several := targets(r, redacts); len(several) > 1 {
		list = append(list, "to "+strings.Join(several, ", "))
	}

	switch {
	case r.Filter != "" && redacts:
		list = append(list, "by a filter")
	case filter != "":
		list = append(list, filter)
	}

	if redacts && len(r.Edits) > 0 {
		list = append(list, plural.Of(len(r.Edits), "edit"))
	} else {
		list = append(list, r.Edits...)
	}

	if !r.Finished {
		list = append(list, "not finished")
	}
	return list
}

// sourceFor returns the source of an action's queue, or else another in its virtual host. Without a cluster's name, a
// broker at another address may be the same, and the restore asks about that.
func sourceFor(open []sources.View, r *action.Record) (found sources.View, ok bool) {
	was := r.Place()
	var best []int
	for _, v := range open {
		here := v.Place()
		match := was.CompareBroker(here)
		if here.VHost != was.VHost || (!match.Same() && was.Cluster != "" && here.Cluster != "") {
			continue
		}

		if fit := []int{int(match), int(was.Compare(here))}; slices.Compare(fit, best) > 0 {
			found = v
			best = fit
		}
	}
	return found, best != nil
}

// planRestore plans to undo an action of the journal, which may be of an earlier run or of a command.
func planRestore(ctx context.Context, desk *action.Desk, v sources.View, r action.Request, id string) (string, error) {
	record, err := action.Find(desk.Journal, id)
	if err != nil {
		return "", action.UsageError("the journal has no readable action with this id")
	}

	from, ok := sourceFor(Sources(v), &record)
	if !ok {
		return "", action.UsageError("open the action's queue first")
	}

	name, _ := from.Single()
	r.ID = id // it may select a part of the action
	if id == "last" {
		r.ID = record.ID
	}
	r.Chosen = action.NewChosen(from.Archives()[0]) // for its redaction

	respond.Pause(ctx)
	return desk.Plan(withPlaces(from, []action.SourcePart{{Source: name, Chosen: r.Chosen, ID: r.ID}}), r)
}

// PlanCountsDelivery reports whether planning an action may cost the messages of a view a delivery.
func PlanCountsDelivery(v sources.View) bool {
	counts := func(f source.Finding) bool {
		return f.Risk == source.RiskRedeliveryCount || f.Risk == source.RiskUnknownLimit
	}
	return slices.ContainsFunc(v.Statuses(), func(s sources.Named) bool {
		return readsQueue(s.Status) && s.Status.Stored > 0 && slices.ContainsFunc(s.Status.Preflight.Findings, counts)
	})
}
