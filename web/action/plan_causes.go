package action

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

const (
	maxRecordedCauses = 3
	longestCauseName  = 120
	otherCauses       = "other causes"
)

// noteCause gives all messages of one cause the name of the first.
func (p *queuePlan) noteCause(it *item, t *trail) {
	if t == nil || t.failure == nil {
		return
	}

	f := t.failure
	if p.causes[f.Cause] == "" && len(p.causes) < maxKeys {
		reason := f.Reason
		if f.Queue != "" {
			reason += " in " + f.Queue
		}
		message, _, _ := strings.Cut(f.RootMessage, "\n")
		p.causes[f.Cause] = fmt.Sprintf("%.*s", longestCauseName, cmp.Or(f.RootType, message, reason))
	}
	it.cause = cmp.Or(p.causes[f.Cause], otherCauses)
}

// noteFailure reads the redacted copy, since an exception that quotes a redacted value has another cause on the page.
func (p *preparer) noteFailure(it *item, m archive.Message) {
	shown := p.censor.shown(m)
	f := p.failures.of(shown, p.Dialect)
	if f == nil {
		return
	}

	it.causeID = f.Cause
	it.failedAt = f.Time
	if f.Time.IsZero() {
		it.failedAt = p.failures.scratch.EventTime(shown, p.Dialect)
	}
}

// countTaken adds a message that has left the queue to its cause.
func (c *courier) countTaken(it *item) {
	taken, known := c.taken[it.causeID]
	if it.causeID == "" || (!known && len(c.taken) >= maxKeys) {
		return
	}

	taken.Count++
	if !known || it.failedAt.Before(taken.First) {
		taken.First = it.failedAt
	}
	c.taken[it.causeID] = taken
}

// causeNames returns the first few causes of the planned messages.
func (p *queuePlan) causeNames() (names []string) {
	for _, t := range p.targets {
		for _, it := range t.items {
			if it.cause != "" {
				names = appendNew(names, it.cause)
			}
			if len(names) > maxRecordedCauses {
				return appendNew(names[:maxRecordedCauses], otherCauses)
			}
		}
	}
	return names
}
