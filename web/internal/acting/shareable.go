package acting

import (
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/sources"
)

// mayRedact reports whether filters and edits must be hidden, since they can quote any value. With no source open,
// nothing tells what is redacted.
func mayRedact(v sources.View) bool {
	return len(v.Archives()) == 0 || slices.ContainsFunc(v.Archives(), func(a *archive.Archive) bool { return a.Redaction() != nil })
}

// ShareableFilter returns the filter that the user has chosen a job's messages by. Under redaction it has only the cause.
func ShareableFilter(req *params.Request, j *action.Job) (filter string) {
	hidden := false
	for _, condition := range j.Conditions {
		switch {
		case strings.EqualFold(condition, sources.InQueue), strings.EqualFold(condition, notSkipped):
		case mayRedact(req.View) && condition != sources.OfCause(req.Cause):
			hidden = true
		default:
			filter = query.Conjoin(filter, condition)
		}
	}

	if hidden {
		return strings.TrimSpace(filter + " (conditions that could quote a redacted value are left out)")
	}
	return filter
}
