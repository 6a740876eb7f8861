package action

import (
	"cmp"
	"fmt"
	"strings"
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
