package api

import (
	"net/http"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/sources"
)

type status struct {
	Broker      broker         `json:"broker"`
	Mode        string         `json:"mode" enum:"peek,drain,copy,stream,replay,demo,relay,"`
	Held        uint64         `json:"held"`
	Stored      uint64         `json:"stored"`
	Evicted     uint64         `json:"evicted"`
	Bytes       int64          `json:"bytes"`
	Rate        float64        `json:"rate"`
	FullDecodes uint64         `json:"full_decodes"`
	Notes       []string       `json:"notes"`
	Gaps        []gap          `json:"gaps" doc:"when a copy was not connected"`
	History     *history       `json:"history" doc:"what is on disk"`
	Sources     []sourceStatus `json:"sources"`
	Coverage    coverage       `json:"coverage"`
}

type broker struct {
	State state   `json:"state"`
	Since instant `json:"since"`
	Error *string `json:"error"`
}

type gap struct {
	From instant `json:"from"`
	To   instant `json:"to"`
}

type history struct {
	Messages  uint64   `json:"messages"`
	Dropped   uint64   `json:"dropped"`
	Bytes     int64    `json:"bytes"`
	MaxBytes  int64    `json:"max_bytes"`
	Lost      uint64   `json:"lost"`
	Damage    []string `json:"damage"`
	Unindexed uint64   `json:"unindexed" doc:"messages that some queries scan, because they have no index yet"`
}

// Status serves the state and the counts of all sources together.
func (a *API) Status(w http.ResponseWriter, _ *http.Request) error {
	v := a.Parser.Sources.View().Observed()
	s := v.Status()
	result := status{
		Broker: broker{state(s.State.String()), instant(s.Since), nullIfEmpty(s.Error)},
		Mode:   string(s.Mode), Held: s.Held, Stored: s.Kept.Messages, Evicted: s.Kept.Evicted, Bytes: s.Kept.Bytes,
		Rate: s.Kept.Rate, FullDecodes: a.FullDecodes.Load(), Notes: orEmpty(s.Notes),
		Gaps:    convert(s.Gaps, func(g source.Gap) gap { return gap{instant(g.From), instant(g.To)} }),
		Sources: convert(v.Statuses(), newSourceStatus), Coverage: newCoverage(v.CoverageOf(sources.Query{})),
	}
	if h := s.History; h != nil {
		result.History = &history{h.Messages, h.Dropped, h.Bytes, h.MaxBytes, h.Lost, orEmpty(h.Damage), h.Unindexed}
	}
	return Write(w, &result)
}

type sourceList struct {
	Sources []sourceStatus `json:"sources"`
}

type sourceStatus struct {
	Name      string     `json:"name"`
	Reads     string     `json:"reads"`
	Mode      string     `json:"mode" enum:"peek,drain,copy,stream,replay,demo,relay"`
	State     state      `json:"state"`
	Since     instant    `json:"since"`
	Error     *string    `json:"error"`
	Held      uint64     `json:"held" doc:"unacknowledged messages"`
	Waiting   *uint64    `json:"waiting" doc:"messages ready in the queue; null if unknown"`
	Stored    uint64     `json:"stored"`
	Evicted   uint64     `json:"evicted"`
	Bytes     int64      `json:"bytes"`
	MaxBytes  int64      `json:"max_bytes"`
	Rate      float64    `json:"rate" doc:"messages a second"`
	Notes     []string   `json:"notes"`
	Preflight *preflight `json:"preflight" doc:"the result of the check before the source subscribed or bound"`
}

type preflight struct {
	Verdict  string    `json:"verdict" enum:"proceed,warn,refuse"`
	Findings []finding `json:"findings"`
}

type finding struct {
	Risk     string `json:"risk"`
	Verdict  string `json:"verdict" enum:"proceed,warn,refuse"`
	Known    bool   `json:"known" doc:"false if the risk could not be checked"`
	Accepted bool   `json:"accepted"`
	Text     string `json:"text"`
}

// Sources serves what each source reads, what it is doing and what is kept of it.
func (a *API) Sources(w http.ResponseWriter, _ *http.Request) error {
	return Write(w, &sourceList{convert(a.Parser.Sources.View().Statuses(), newSourceStatus)})
}

func newSourceStatus(s sources.Named) sourceStatus {
	result := sourceStatus{
		Name: s.Name, Reads: s.Status.Name, Mode: string(s.Mode), State: state(s.State.String()),
		Since: instant(s.Since), Error: nullIfEmpty(s.Error), Held: s.Held, Stored: s.Kept.Messages,
		Evicted: s.Kept.Evicted, Bytes: s.Kept.Bytes, MaxBytes: s.Kept.MaxBytes, Rate: s.Kept.Rate,
		Notes: orEmpty(s.Notes),
	}
	if !s.ObservedAt.IsZero() {
		result.Waiting = new(s.Ready)
	}
	if p := s.Preflight; p.Verdict != "" {
		result.Preflight = &preflight{string(p.Verdict), convert(p.Findings, func(f source.Finding) finding {
			return finding{string(f.Risk), string(f.Verdict), f.Known, f.Accepted, f.Text}
		})}
	}
	return result
}
