package sources

import (
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// recentGap is for how long a disconnection is news.
const recentGap = time.Minute

// Observed is Now for an answer that states its coverage. It notes which sources have more to read, so that
// the answer does not pass for complete if they finish while it is made.
func (v View) Observed() View {
	reading := map[*member]source.Status{}
	for _, m := range v.members {
		if status := m.Status(); hasMore(status) {
			reading[m] = status
		}
	}
	v = v.Now()
	v.reading = reading
	return v
}

func hasMore(s source.Status) bool { return s.Unread > 0 || s.Loading() }

// status is the state of a source together with what is kept of it.
func (v View) status(i int) source.Status { return v.statusWith(i, v.members[i].Archive.Stats()) }

func (v View) statusWith(i int, stats archive.Stats) source.Status {
	m := v.members[i]
	status := m.Status()
	if before, ok := v.reading[m]; ok && !hasMore(status) && m.Archive.Snapshot().Last() > v.snaps[i].Last() {
		status = before // it has read the rest since, but v does not have that
	}
	status.OfQueue = m.OfQueue
	if n := len(status.Gaps); n > 0 {
		status.RecentGap = v.set.Now().Sub(status.Gaps[n-1].To) < recentGap
	}
	status.Kept = source.Kept{
		Messages: uint64(v.snaps[i].Len()),
		Evicted:  stats.Evicted,
		Oldest:   stats.Oldest,
		InMemory: stats.InMemory,
		Bytes:    stats.Bytes,
		MaxBytes: stats.MaxBytes,
		Rate:     v.snaps[i].Rate(v.set.Now()),
	}
	return status
}

// Named is the state of a source with its name in addresses.
type Named struct {
	Name string
	source.Status
	Archive archive.Stats

	label string // "" if it is Name
}

// Statuses are the states of the sources of v, in the order in which they were added.
func (v View) Statuses() []Named {
	list := make([]Named, len(v.members))
	labels := v.Labels()
	for i, m := range v.members {
		stats := m.Archive.Stats()
		list[i] = Named{m.Name, v.statusWith(i, stats), stats, labels[m.Name]}
	}
	return list
}

// Status is the state of the only source of v. Of several it is a summary: the figures of all, and
// the state and the trouble of those that need attention.
func (v View) Status() (s source.Status) {
	if len(v.members) == 1 {
		s = v.status(0)
	} else {
		s = together(v.Statuses())
	}
	if v.lacksQueues() {
		s.UnseenOfAll = new(s.Unseen())
		s.UnseenOfAll.Unlisted = true
	}
	if v.searching && len(v.members) == 0 {
		s.State = source.Connecting
	}
	s.Notes = append(slices.Clip(s.Notes), v.skipNotes()...)
	if v.set.Notes != nil && len(v.members) == len(*v.set.members.Load()) {
		s.Notes = append(slices.Clip(s.Notes), v.set.Notes()...)
	}
	return s
}

// Broker is that of all sources of v; the zero Broker where they have several.
func (v View) Broker() (b source.Broker) {
	for i, m := range v.members {
		s := m.Status()
		if i > 0 && s.Broker() != b {
			return source.Broker{}
		}
		b = s.Broker()
	}
	return b
}

// together sums up.
func together(all []Named) source.Status {
	var sum source.Status
	summarizeState(&sum, all)
	sharedLimits := map[string]int64{} // by directory; a shared limit counts once
	for i, one := range all {
		if i == 0 {
			sum.Product, sum.Version, sum.Mode = one.Product, one.Version, one.Mode
		}
		if one.Mode != sum.Mode {
			sum.Mode = ""
		}
		if one.Product != sum.Product || one.Version != sum.Version {
			sum.Product, sum.Version = "", ""
		}
		k := one.Kept
		sum.Kept.Messages += k.Messages
		sum.Kept.Evicted += k.Evicted
		sum.Kept.Bytes += k.Bytes
		sum.Kept.MaxBytes = max(sum.Kept.MaxBytes, k.MaxBytes) // they share it
		sum.Kept.Rate += k.Rate
		if !k.Oldest.IsZero() && (sum.Kept.Oldest.IsZero() || k.Oldest.Before(sum.Kept.Oldest)) {
			sum.Kept.Oldest = k.Oldest
		}
		if !k.InMemory.IsZero() && (sum.Kept.InMemory.IsZero() || k.InMemory.Before(sum.Kept.InMemory)) {
			sum.Kept.InMemory = k.InMemory
		}
		if h := one.History; h != nil {
			all := source.History{}
			if sum.History != nil {
				all = *sum.History
			}
			all.Messages += h.Messages
			all.Dropped += h.Dropped
			all.Bytes += h.Bytes
			all.MaxBytes += max(h.MaxBytes-sharedLimits[h.SharedIn], 0)
			if h.SharedIn != "" {
				sharedLimits[h.SharedIn] = max(sharedLimits[h.SharedIn], h.MaxBytes)
			}
			all.Lost += h.Lost
			all.Damage = append(slices.Clip(all.Damage), h.Damage...)
			sum.History = &all
		}
		sum.Held += one.Held
		sum.Unread += one.Unread
		if one.Mode == source.Peek {
			sum.Depth += one.Depth
		}
		sum.Left += one.Left
		sum.HeldElsewhere += one.HeldElsewhere
		sum.HeldElsewhereKnown = one.HeldElsewhereKnown && (i == 0 || sum.HeldElsewhereKnown)
		sum.TakenMeanwhile = sum.TakenMeanwhile || one.TakenMeanwhile
		sum.DelayedRetry = sum.DelayedRetry || one.DelayedRetry
		sum.Hidden.Add(one.Hidden)
		sum.PartialExport = sum.PartialExport || one.PartialExport
		sum.RecentGap = sum.RecentGap || one.RecentGap
		sum.Behind = sum.Behind || one.Behind
		sum.Scan.Offered, sum.Scan.Running = sum.Scan.Offered || one.Scan.Offered, sum.Scan.Running || one.Scan.Running
		sum.Scan.BrokerBytes += one.Scan.BrokerBytes
		sum.Undeliverable += one.Undeliverable
		sum.Stored += one.Stored
		sum.Known += one.Known
		sum.GivenBack += one.GivenBack
		sum.Acknowledged += one.Acknowledged
	}
	sum.Notes = knownWarnings(all, sum.Noun())
	addLeftQueues(&sum, all)
	summarizeTraffic(&sum, all)
	summarizeCoverage(&sum, all)
	return sum
}

// addLeftQueues adds each virtual host's note once. All of its sources have it.
func addLeftQueues(sum *source.Status, all []Named) {
	for _, one := range all {
		for note, kind := range one.NoteKinds {
			if kind == source.NoteLeftQueue && !slices.Contains(sum.Notes, note) {
				sum.AddNote(kind, note)
			}
		}
	}
}

// knownWarnings returns the first few preflight warnings about risks that are known to apply. Each
// source's own page has all of its warnings.
func knownWarnings(all []Named, noun string) (texts []string) {
	const most = 3
	for _, one := range all {
		for _, f := range one.Preflight.Findings {
			if f.Verdict == source.Warn && f.Known && !f.Accepted {
				texts = append(texts, f.Text)
			}
		}
	}
	if more := len(texts) - most; more > 0 {
		texts = append(texts[:most], "The pages of the "+noun+"s have "+plural.Of(more, "more warning")+".")
	}
	return texts
}

// Ready reports whether every search has succeeded once, and every source of v consumes, rests as it is meant to,
// or waits for consent. A page that was not ready could not be reached to give that.
func (v View) Ready() bool {
	if v.searching {
		return false
	}
	for _, m := range v.members {
		s := m.Status()
		rests := (len(v.members) > 1 || s.Released) && s.State == source.Paused && s.Error == ""
		if !s.State.Ready() && !rests && s.State != source.AwaitingConsent {
			return false
		}
	}
	return true
}

// attention is how much a state needs it.
func attention(s source.State) int {
	switch {
	case s == source.Stopped || s == "":
		return 4
	case s == source.Reconnecting || s == source.HistoryFailed || s == source.HistoryFull:
		return 3
	case s == source.Connecting || s == source.Idle || s == source.Replaying:
		return 2
	case !s.Ready():
		return 1
	}
	return 0
}
