package sources

import (
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
)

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
