package web

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/web/internal/respond"
)

var errPlace = errors.New("web: the queue of a link is not what its page would show")

// placeOffers words what has become of the queues of one link. Following a link must not read a queue, so an offer
// to open one leads to the dialog.
type placeOffers struct {
	*Server
	link *placedLink
	// cluster asks the listed broker once.
	cluster func() (string, error)
}

// explainPlaces returns the error for a link that cannot be followed without a question.
func (s *Server) explainPlaces(ctx context.Context, link *placedLink) error {
	offers := placeOffers{s, link, sync.OnceValues(func() (string, error) { return s.cfg.Reach.Cluster(ctx) })}

	respond.Pause(ctx)
	var problem kit.Problem
	if len(link.queues) == 1 {
		problem = offers.ofOne(ctx, &link.queues[0])
	} else {
		problem = offers.ofSeveral(ctx)
	}
	if err := respond.Resume(ctx); err != nil {
		return err
	}

	return &sentenceError{&problemError{errPlace, problem}, strings.TrimSpace(problem.Msg + " " + problem.Hint)}
}

func (o *placeOffers) ofSeveral(ctx context.Context) kit.Problem {
	p := kit.Problem{
		Title:  "This link is for " + plural.Of(len(o.link.queues), "queue"),
		Msg:    "Not all of them are open here.",
		Action: "Show the queues that are open",
		URL:    o.link.urlAt(o.prefixOf(o.nameOfAll())),
	}
	if !slices.ContainsFunc(o.link.queues, func(q linkedQueue) bool { return !q.isOpen() }) {
		p.Msg = "Other open queues have its cause too, or are still being read."
	}
	if len(o.sources.Names()) == 0 {
		p.Action = ""
	}

	for i := range o.link.queues {
		q := &o.link.queues[i]
		one := o.ofOne(ctx, q)
		p.Choices = append(p.Choices, kit.Choice{Text: q.Title() + " in " + q.HostLabel(), URL: one.URL, Note: one.Hint})
	}
	return p
}

// ofOne has a URL only if that leads to the queue, or to its namesake at the same address.
func (o *placeOffers) ofOne(ctx context.Context, q *linkedQueue) kit.Problem {
	p := kit.Problem{
		Title: placeLabel(q.Place) + " is elsewhere",
		Msg:   "This link is for " + q.Title() + " in " + q.HostLabel() + ".",
	}

	if q.match != source.OtherBroker {
		o.offerSource(q, &p)
	} else {
		o.offerToOpen(ctx, q, &p)
	}
	return p
}

// offerSource is for a queue whose name and virtual host an open source has.
func (o *placeOffers) offerSource(q *linkedQueue, p *kit.Problem) {
	here := o.sources.LinkedPlace(q.source)
	p.Action = "Show " + visible(placeLabel(here)) + " of " + visible(here.BrokerLabel())
	p.URL = o.link.urlAt(o.prefixOf(q.source), linkedQueue{Place: here, named: q.named})

	switch {
	case q.isOpen():
		p.Hint = "It is open."
	case q.unconfirmed:
		p.Title = "This may be another broker"
		p.Hint = "The broker at " + here.Hosts + " has not told its cluster's name."
	default:
		sayOtherCluster(q, here, p)
	}
}

func sayOtherCluster(q *linkedQueue, here source.Place, p *kit.Problem) {
	p.Title = "Another cluster has this address"
	p.Hint = "The broker at " + here.Hosts + " is now cluster " + here.Cluster + ", and not " + q.Cluster + "."
}

// offerToOpen asks the broker only about what the page's own list could show. The link's address is never dialled.
func (o *placeOffers) offerToOpen(ctx context.Context, q *linkedQueue, p *kit.Problem) {
	reach := o.cfg.Reach
	if reach == nil || o.cfg.Pick == nil {
		p.Hint = remedied("This explorer does not read it, and opens no other queue", o.cfg.Remedies.Pick)
		return
	}

	here := q.Place
	here.Hosts = reach.Hosts
	var err error
	if here.Cluster, err = o.cluster(); err != nil {
		p.Title = "The broker does not answer"
		p.Hint = sentence(err)
		return
	}

	match := q.CompareBroker(here)
	switch {
	case match == source.OtherBroker:
		p.Hint = "This explorer opens the queues of " + here.BrokerLabel() + "."
		return
	case reach.VHost != "" && reach.VHost != q.VHost:
		p.Hint = "This explorer stays within virtual host " + reach.VHost + "."
		return
	case match == source.OnlyHosts:
		sayOtherCluster(q, here, p)
	case q.Cluster != "" && here.Cluster == "":
		p.Title = "This may be another broker"
		p.Hint = "The broker at " + here.Hosts + " tells no cluster's name."
	default:
		p.Title = placeLabel(q.Place) + " is not open"
		p.Hint = "It was closed, or headerglass has restarted."
	}

	o.linkToDialog(ctx, q, here, p)
}

func (o *placeOffers) linkToDialog(ctx context.Context, q *linkedQueue, here source.Place, p *kit.Problem) {
	links := address.Links{Base: o.base}
	if q.IsAllTraffic() {
		p.Action = "Open it on the list of queues"
		p.URL = links.QueuesIn(q.VHost)
		return
	}
	if q.Exchange {
		p.Action = "Find it among the exchanges"
		p.URL = links.QueuesIn(q.VHost, "name", q.Name)
		return
	}

	// With several queues, the dialog says that one is missing. That saves a request for each.
	if len(o.link.queues) == 1 {
		if _, err := o.queue(ctx, Look{VHost: q.VHost, Queue: q.Name}); err != nil {
			p.Hint += " It cannot be opened. " + o.failureOf(err).Msg
			return
		}
	}

	// Once it is open, the same link is followed again, with the broker that the user has agreed to.
	queues := slices.Clone(o.link.queues)
	queues[slices.Index(queues, *q)].Place = here

	p.Action = "Open " + visible(placeLabel(here)) + "…"
	p.URL = links.QueuesIn(q.VHost, "look", q.Name, "then", pageOfSource(o.link.urlAt("", queues...)))
}

// placeLabel leaves out the default virtual host, which many brokers have alone. The sentence below a title names it.
func placeLabel(p source.Place) string {
	if p.VHost == "/" {
		return p.Title()
	}
	return p.Title() + " in " + p.VHost
}

func visible(text string) string { return kit.VisibleText([]byte(text)) }
