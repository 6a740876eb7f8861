package acting

import (
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/opened"
	"github.com/headerglass/headerglass/views/shell"
	"github.com/headerglass/headerglass/web/sources"
)

// OfferAlone adds the actions on an open message, if it could be chosen in the list.
func OfferAlone(all sources.View, m archive.Message, frame shell.Frame, o *opened.Opened) {
	name := all.Key(m).Source
	filter := choosable(all, name)
	if filter == nil || filter.Match(m, nil, new(query.Scratch)) != query.Yes {
		return
	}

	key := o.Message.Key()
	links := frame.Links
	links.Source = name
	links.State = address.State{Dialect: links.State.Dialect, Columns: links.State.Columns}
	o.ActionsURL = links.ActionsOn(key)

	if o.Failure != nil {
		v, _ := all.Alone(name) // choosable has found it
		frame.PlanCountsDelivery = PlanCountsDelivery(v)
		o.Redrive = shell.RedriveButton(frame, shell.Redrive{Label: "Redrive this message…", URL: o.ActionsURL, Seq: key.Stamped()})
	}
}
