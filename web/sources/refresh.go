package sources

import (
	"errors"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// summarizeCoverage sets what several sources lack together, and what reading them again would cost.
func summarizeCoverage(sum *source.Status, all []Named) {
	var unseen source.Unseen
	for _, one := range all {
		unseen.Add(one.Unseen())
		sum.ReadAt = earliest(sum.ReadAt, one.ReadAt)
		sum.Resumable = sum.Resumable || (one.Refreshable() && !sum.Released)
		if one.Resumable {
			sum.SourcesStopped++
		}
		sum.Scan.Releasable = sum.Scan.Releasable || (one.Scan.Releasable && one.Following == nil && !sum.Loading())
	}

	// Several queues have no oldest messages in common, so their depth only shows a scan's progress.
	unseen.Depth = 0
	if unseen.Scanning {
		unseen.Depth = sum.Depth
	}
	sum.UnseenOfAll = &unseen
	sum.Change = unseen.Change
	sum.RefreshCounts = slices.ContainsFunc(toRefresh(all), func(one Named) bool { return one.RefreshCounts })
}

// toRefresh leaves out a queue whose deliveries would be spent on nothing new, unless all are such queues.
func toRefresh(all []Named) []Named {
	possible := slices.DeleteFunc(slices.Clone(all), func(one Named) bool { return !one.Refreshable() })
	worthwhile := slices.DeleteFunc(slices.Clone(possible), func(one Named) bool { return one.RefreshCounts && !one.Unseen().Any() })
	if len(worthwhile) == 0 {
		return possible
	}
	return worthwhile
}

// refresh reads a source again, or without a name all that are worth it.
func (s *Set) refresh(name string) error {
	chosen := slices.DeleteFunc(s.View().Statuses(), func(one Named) bool { return name != "" && one.Name != name })

	err := errors.New("no source of this name waits to be read again")
	for _, one := range toRefresh(chosen) {
		if s.LookOn(one.Name) == nil {
			err = nil
		}
	}
	return err
}
