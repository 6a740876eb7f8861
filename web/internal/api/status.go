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
	Adaptive  bool       `json:"adaptive" doc:"the mode is peek while the queue is unused or only sampled, and copy while it is in use"`
	Consumers *uint64    `json:"consumers" doc:"other consumers of the queue; null if unknown"`
	Copying   *copying   `json:"copying" doc:"null unless the source has a temporary queue"`
	Sampling  *sampling  `json:"sampling" doc:"null unless the queue is sampled"`
	ReadAt    instant    `json:"read_at" doc:"when it stopped reading; null while it reads"`
	Change    *change    `json:"change" doc:"null unless the queue has changed since it was read, or may have"`

	Following *following `json:"following" doc:"null unless the queue is followed without holding its messages"`
	Pass      *pass      `json:"pass" doc:"the latest read that requeued at once; null before the first"`
}

type change struct {
	Added    uint64 `json:"added" doc:"by how much the depth has risen"`
	Removed  uint64 `json:"removed" doc:"by how much it has fallen"`
	Replaced bool   `json:"replaced" doc:"messages have come and gone"`
	AtLimit  bool   `json:"at_limit" doc:"the queue drops its oldest message for each new one, which no count shows"`
	Unknown  bool   `json:"unknown" doc:"the broker could not be asked"`
}

type copying struct {
	Queue      *string `json:"queue" doc:"whose bindings are copied; null for the copy of an exchange"`
	Bindings   int     `json:"bindings"`
	Skipped    int     `json:"skipped" doc:"bindings that could not be copied"`
	Overflowed bool    `json:"overflowed" doc:"the temporary queue has reached its length limit, where it drops messages"`
	Missed     uint64  `json:"missed" doc:"at least so many messages reached the queue, and not the copy"`
	Tracing    bool    `json:"tracing" doc:"the firehose is known to be on"`
}

type sampling struct {
	Last         instant `json:"last"`
	Repeats      bool    `json:"repeats" doc:"false if the next sample waits for a request"`
	CopyQuestion *string `json:"copy_question" doc:"the risk of a copy, while the source waits for consent"`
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
	return Write(w, &sourceList{convert(a.Parser.AllSources().View().Statuses(), newSourceStatus)})
}

func newSourceStatus(s sources.Named) sourceStatus {
	result := sourceStatus{
		Name: s.Name, Reads: s.Status.Name, Mode: string(s.Mode), State: state(s.State.String()),
		Since: instant(s.Since), Error: nullIfEmpty(s.Error), Held: s.Held, Stored: s.Kept.Messages,
		Evicted: s.Kept.Evicted, Bytes: s.Kept.Bytes, MaxBytes: s.Kept.MaxBytes, Rate: s.Kept.Rate,
		Notes: orEmpty(s.Notes), Adaptive: s.Adaptive, ReadAt: instant(s.ReadAt),
		Following: newFollowing(s.Status), Pass: newPass(s.Pass),
	}
	if s.Change.Any() {
		result.Change = new(change(s.Change))
	}
	if !s.ObservedAt.IsZero() {
		result.Waiting = new(s.Ready)
		result.Consumers = new(s.Consumers)
	}
	if c := s.Copying; c != nil {
		result.Copying = &copying{nullIfEmpty(c.Queue), c.Bindings, c.Skipped, c.Overflowed, c.Missed, c.Tracing}
	}
	if sample := s.Sampling; sample != nil {
		result.Sampling = &sampling{instant(sample.Last), sample.Repeats, nil}
		if result.Following != nil {
			result.Sampling.CopyQuestion = result.Following.CopyQuestion
		}
	}
	if p := s.Preflight; p.Verdict != "" {
		result.Preflight = &preflight{string(p.Verdict), convert(p.Findings, func(f source.Finding) finding {
			return finding{string(f.Risk), string(f.Verdict), f.Known, f.Accepted, f.Text}
		})}
	}
	return result
}
