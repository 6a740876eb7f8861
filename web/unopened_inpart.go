package web

import (
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/sources"
)

// searchedInPart returns the open sources for which the API would call the same search incomplete.
func searchedInPart(req *params.Request) (found []source.SearchedInPart) {
	for _, one := range req.View.Statuses() {
		alone, err := req.View.Alone(one.Name)
		if err != nil {
			continue
		}

		if why := alone.CoverageOf(req.Query).Why; why != "" {
			found = append(found, source.SearchedInPart{
				Name:       one.Name,
				Reason:     shortfallWords(why, &one.Status) + readingWords(&one.Status),
				Rereadable: one.Refreshable() && !one.RefreshCounts,
				Failed:     alone.Backlog().Failed,
			})
		}
	}
	return found
}

func shortfallWords(why sources.Shortfall, s *source.Status) string {
	switch unread := s.Unseen().Queued; {
	case why == sources.ShortWindow && unread > 0:
		return kit.Num(unread) + " not read"
	case why == sources.ShortStale && (s.Change.Unknown || s.Change.AtLimit):
		return "may have changed since it was read"
	}

	return map[sources.Shortfall]string{
		sources.ShortSample:  "only sampled",
		sources.ShortWindow:  "not read to its end",
		sources.ShortHeld:    "another client holds messages, or may",
		sources.ShortMemory:  "messages were evicted",
		sources.ShortGap:     "messages may have passed unseen",
		sources.ShortDelayed: "messages wait for their retry",
		sources.ShortExport:  "an incomplete export",
		sources.ShortStale:   "changed since it was read",
		sources.ShortHidden:  "the queue hides messages",
	}[why]
}

// readingWords follow shortfallWords, and say what the reading waits for.
func readingWords(s *source.Status) string {
	switch {
	case s.Scan.Asking, s.State == source.AwaitingConsent:
		return ", asks first"
	case s.Error != "":
		return ", reading has failed"
	case s.Loading():
		return ", still being read"
	}
	return ""
}
