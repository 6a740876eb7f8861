package acting

import (
	"net/url"

	"github.com/headerglass/headerglass/views/actions"
	"github.com/headerglass/headerglass/web/action"
)

// elsewhereOffer returns the job's selection without the messages that have failed at another site. A filter cannot
// narrow rows that were ticked, so those get no offer.
func elsewhereOffer(j *action.Job) actions.Offer {
	form := url.Values(j.Asked)
	link, err := url.Parse(form.Get(selectionField))
	if j.Elsewhere.Count == 0 || !form.Has(selectionField) || form.Has("m") || err != nil {
		return actions.Offer{}
	}

	parameters := link.Query()
	parameters.Set("q", j.Elsewhere.Filter)
	link.RawQuery = parameters.Encode()
	return actions.Offer{URL: link.String(), Count: j.Elsewhere.Count}
}
