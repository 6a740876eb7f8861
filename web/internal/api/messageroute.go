package api

import (
	"errors"
	"net/http"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/routereport"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/internal/respond"
)

// ErrNoRouting is the error for the route of a message whose source has no management API.
var ErrNoRouting = errors.New("api: no management API lists the bindings")

type messageRoute struct {
	Queues   []string       `json:"queues" doc:"the queues that any leg is known to reach by today's bindings"`
	Complete bool           `json:"complete" doc:"it is known to reach no other queue"`
	Legs     []routeLeg     `json:"legs" doc:"the publish, and each dead-lettering or republish after it"`
	Bindings []routeBinding `json:"bindings" doc:"for each leg, those that match or may match, then the others, nearest miss first"`
	Omitted  int            `json:"bindings_omitted" doc:"how many bindings are not listed"`
	Notes    []string       `json:"notes"`
}

type routeLeg struct {
	Exchange string   `json:"exchange"`
	Keys     []string `json:"routing_keys"`
}

type routeBinding struct {
	Leg         int    `json:"leg" doc:"an index into legs"`
	Source      string `json:"source"`
	Destination string `json:"destination"`
	Type        string `json:"destination_type" enum:"queue,exchange"`
	Key         string `json:"routing_key"`
	Alternate   bool   `json:"alternate" doc:"the destination is the source's alternate exchange"`
	Matched     *bool  `json:"matched" doc:"null: unknown"`
	Why         string `json:"why"`
}

// MessageRoute serves the route of one message.
func (a *API) MessageRoute(w http.ResponseWriter, r *http.Request) error {
	req, err := a.Parser.ParseAnyFilter(r)
	if err != nil {
		return err
	}
	m, err := params.Message(req.View, r)
	if err != nil {
		return err
	}

	load := req.View.Routing(m)
	if load == nil {
		return ErrNoRouting
	}

	respond.Pause(r.Context())
	model, incomplete := load(r.Context())
	if err := respond.Resume(r.Context()); err != nil {
		return err
	}
	return Write(w, messageRouteOf(model.Explain(m, incomplete)))
}

func messageRouteOf(report *routereport.Report) messageRoute {
	route := messageRoute{
		Queues: orEmpty(report.Queues), Complete: report.Complete, Notes: orEmpty(report.Notes),
		Legs: []routeLeg{}, Bindings: []routeBinding{},
	}

	for i, leg := range report.Legs {
		route.Legs = append(route.Legs, routeLeg{leg.Root.Name, orEmpty(leg.Keys)})
		route.Notes = append(route.Notes, leg.Notes...)
		route.Omitted += leg.Omitted
		for _, b := range slices.Concat(leg.Taken, leg.Missed) {
			route.Bindings = append(route.Bindings, routeBindingOf(i, b))
		}
	}
	return route
}

func routeBindingOf(leg int, b routereport.Binding) routeBinding {
	binding := routeBinding{
		Leg: leg, Source: b.Source, Destination: b.Destination, Type: "queue", Key: b.Key, Alternate: b.Alternate, Why: b.Why,
	}
	if b.ToExchange {
		binding.Type = "exchange"
	}
	if b.Matched != routereport.Unknown {
		binding.Matched = new(b.Matched == routereport.Yes)
	}
	return binding
}
