package framework

import (
	"encoding/json"

	"github.com/headerglass/headerglass/fieldtable/query"
)

func dramatiq() Framework { return Framework{Reencodes: true, ResetBody: resetDramatiq} }

func resetDramatiq(_ *query.Failure, out *Content) {
	var counts struct{ Options struct{ Retries int } }
	if json.Unmarshal(out.Body, &counts) == nil && counts.Options.Retries > 0 {
		out.note("note: Dramatiq's count of retries" + countStays)
	}
}
