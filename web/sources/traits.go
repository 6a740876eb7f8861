package sources

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// Traits returns for each group the values that set it apart from the other matches of q. It begins
// with the first group, and those that it does not reach within limit have none.
func (v View) Traits(ctx context.Context, q Query, groups []FailureGroup, limit time.Duration) [][]Change {
	const perGroup = 2
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	r, traits := q.Request(), make([][]Change, len(groups))
	for i, g := range groups {
		of, err := query.Compile(query.Conjoin(q.Filter.String(), g.Filter()))
		if err != nil { // the filter has become too long
			continue
		}
		// Comparing with all matches, the group included, needs no second filter, and ranks the same.
		changes, err := v.Changes(ctx, Side{of, r.From, r.To}, Side{q.Filter, r.From, r.To}, r, limit)
		if err != nil || !changes.Complete {
			break
		}
		for _, c := range changes.List {
			if len(traits[i]) < perGroup && c.Value != nil && 2*c.Count >= g.Count && changes.difference(&c) > 0 &&
				!repeatsCause(c.Operand) {
				traits[i] = append(traits[i], c)
			}
		}
	}
	return traits
}

// repeatsCause reports whether an operand says again what a group's cause or publishers say.
func repeatsCause(operand string) bool {
	name := strings.ToLower(operand)
	return name == "$app_id" || name == "origin" || slices.ContainsFunc(
		[]string{"death", "exception", "fault", "failedq", "error", "mt-reason", "source-queue"},
		func(part string) bool { return strings.Contains(name, part) })
}

// AllInMode reports whether every source of v reads in this mode.
func (v View) AllInMode(mode source.Mode) bool {
	return !slices.ContainsFunc(v.members, func(m *member) bool { return m.Status().Mode != mode })
}

// MostlyFailed reports whether most messages record a failure, judging by a sample.
func (v View) MostlyFailed() bool { return v.shareWith("$failure.convention") > 0.5 }

// FailureColumns returns the columns for a list of failed messages that the sample has values for.
func (v View) FailureColumns() []string {
	return slices.DeleteFunc([]string{"$failure.reason", "$failure.queue", "$failure.message", "$message_id"},
		func(operand string) bool { return v.shareWith(operand) == 0 })
}

func (v View) shareWith(operand string) float64 {
	var with, all int
	for _, snap := range v.snaps {
		w, n := SampleWith(snap, operand)
		with, all = with+w, all+n
	}
	return float64(with) / float64(max(all, 1))
}

// SampleWith counts how many of the newest few messages have a value for a valid operand.
func SampleWith(snap archive.Snapshot, operand string) (with, sampled int) {
	const sample = 50
	o, err := query.CompileOperand(operand)
	if err != nil {
		return 0, 0
	}
	var scratch query.Scratch
	for seq := snap.Last(); seq >= snap.First() && seq > 0 && sampled < sample; seq-- {
		m, err := snap.Get(seq)
		if sampled++; err == nil && o.Cell(m, nil, &scratch).Set {
			with++
		}
	}
	return with, sampled
}
