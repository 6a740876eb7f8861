package web

import (
	"context"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/listing"
	"github.com/headerglass/headerglass/web/internal/params"
)

// listsBody reports whether the sidebar's section Body is open. Until the user decides, it is open if no stored message has
// a header. Asking the matches instead would open and close it with each filter.
func listsBody(req *params.Request) bool {
	if req.BodyFields != "" {
		return req.BodyFields == address.BodyFieldsOpen
	}

	names := req.View.AllNames()
	return names.Matched > 0 && len(names.Keys) == 0
}

// listBody sets body, if that section is open. During a search for a name it sets found, which has fields of bodies too.
func (sum *summary) listBody(ctx context.Context, req *params.Request, limit time.Duration) error {
	if req.Find != "" {
		found, err := req.View.FindFields(ctx, req.Query, req.Find, limit)
		if err != nil {
			return err
		}
		sum.found = &found
	}
	if !listsBody(req) {
		return nil
	}

	sampled, options, err := req.View.BrowseBody(ctx, req.Query, query.ReadChoices(req.Q), browsingOf(req, address.AmongBodyFields), limit)
	if err == nil {
		sum.body = &listing.Facet{Facet: sampled, Options: &options, Kept: req.View.Kept()}
	}
	return err
}

// foundFields counts a search that had no query slot as timed out, so that the page does not deny a name, and asks again.
func (sum *summary) foundFields(req *params.Request) query.FoundFields {
	if sum.found == nil {
		return query.FoundFields{TimedOut: req.Find != ""}
	}
	return *sum.found
}
