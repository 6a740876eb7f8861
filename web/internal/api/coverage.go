package api

import "github.com/headerglass/headerglass/web/sources"

type coverage struct {
	Complete bool      `json:"complete"`
	Searched uint64    `json:"searched" doc:"messages that the answer covers"`
	Total    *uint64   `json:"total" doc:"messages that a complete answer would cover; null if unknown"`
	Why      shortfall `json:"why" doc:"null if it is complete"`

	ReadAt    *instant `json:"read_at,omitempty" doc:"when the first of its sources stopped reading; absent while all of them read"`
	ReadyOnly bool     `json:"ready_only,omitempty" doc:"it is complete for the ready messages, but nothing can tell whether another client holds more"`
	Unlisted  bool     `json:"unlisted,omitempty" doc:"queues may be missing among the sources; the notes of /api/status say why"`
}

func newCoverage(c sources.Coverage) coverage {
	result := coverage{Complete: c.Why == "", Searched: c.Searched, Why: shortfall(c.Why), Unlisted: c.Unlisted}
	result.ReadyOnly = result.Complete && c.ReadyOnly
	if !c.ReadAt.IsZero() {
		result.ReadAt = new(instant(c.ReadAt))
	}
	if c.TotalKnown {
		result.Total = new(c.Total)
	}
	return result
}

type shortfall sources.Shortfall

func (s shortfall) MarshalJSON() ([]byte, error) { return marshal(nullIfEmpty(string(s))) }

func (shortfall) schema() object {
	return object{"type": []string{"string", "null"}, "enum": []any{
		nil, sources.ShortWindow, sources.ShortOfTime, sources.ShortMemory, sources.ShortGap, sources.ShortDelayed, sources.ShortExport,
		sources.ShortHeld, sources.ShortSample, sources.ShortStale, sources.ShortBody, sources.ShortHidden,
	}}
}
