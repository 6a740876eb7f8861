package action

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/action/internal/crossing"
	"github.com/headerglass/headerglass/web/internal/actionplan"
)

// maxSites limits the sites that a plan names, so that a publisher cannot make a plan of any size.
const maxSites = 5

// foreignFailure says that a planned message has failed at another site.
type foreignFailure struct {
	*crossing.Crossing
	site string // "" if it may not be shown
}

// siteCheck finds the dead letters of a redrive that have failed at another site.
type siteCheck struct {
	dialect *fieldtable.Dialect
	judges  map[crossing.Here]*crossing.Judge
	// censor also redacts for a terminal, which the request's own does not.
	censor *censor
	// misjudging has the filters that redaction leads to another verdict on some message.
	misjudging []string
}

func newSiteCheck(r *Request) *siteCheck {
	return &siteCheck{
		dialect: r.Dialect,
		judges:  map[crossing.Here]*crossing.Judge{},
		censor:  newCensor(cmp.Or(r.listRules.redaction, r.Redact)),
	}
}

// judgeAt returns the judge for the queue of an action. One plan can have queues of several virtual hosts.
func (c *siteCheck) judgeAt(at *Record) *crossing.Judge {
	here := crossing.Here{Nodes: at.Broker, Cluster: at.Cluster, VHost: at.VHost}
	if c.judges[here] == nil {
		c.judges[here] = crossing.NewJudge(c.dialect, here)
	}
	return c.judges[here]
}

// check returns nil unless m has failed elsewhere.
func (c *siteCheck) check(m archive.Message, at *Record) *foreignFailure {
	if !crossing.HasLinkHeader(m) {
		return nil
	}

	judge := c.judgeAt(at)
	shown := c.censor.shown(m)
	if shown.Redacted() {
		c.misjudging = appendNew(c.misjudging, judge.Misjudging(m, shown)...)
	}

	how := judge.Of(m)
	if how == nil {
		return nil
	}
	return &foreignFailure{Crossing: how, site: how.Site(shown)}
}

// warnOfOtherSites counts the planned messages that have failed elsewhere, and offers one filter for all queues.
func (r *run) warnOfOtherSites(p *Plan) {
	counts := map[string]int{}
	var keep []string
	for it := range r.plannedItems {
		if it.foreign == nil {
			continue
		}

		way := it.foreign.way()
		if counts[way] == 0 && len(counts) >= maxSites {
			way = "from further sites"
		}
		counts[way]++
		keep = appendNew(keep, it.foreign.Keep)
	}
	if keep == nil {
		return
	}

	total := 0
	for _, way := range slices.Sorted(maps.Keys(counts)) {
		total += counts[way]
		p.say(fmt.Sprintf("Warning: %s failed at another site, and came here %s.", plural.Of(counts[way], "message"), way))
	}

	offer := actionplan.Elsewhere{Count: total, Filter: narrowed(r.Filter, keep)}
	advice := fmt.Sprintf("This plan sends %s to a queue of this site, whose consumer may have handled %[1]s already. To leave %[1]s out, ",
		plural.Verb(total, "it", "them"))
	needsRedacted := slices.ContainsFunc(keep, func(condition string) bool { return slices.Contains(r.sites.misjudging, condition) })
	if needsRedacted && r.censor != nil {
		p.say(advice + "redrive in a terminal, since this page redacts what the filter reads: " + offer.Filter)
		return
	}
	p.say(advice + "select with: " + offer.Filter)
	p.elsewhere = offer
}

func (f *foreignFailure) way() string {
	if f.site == "" {
		return "by " + f.By
	}
	return "by " + f.By + " from " + strconv.Quote(f.site)
}

// narrowed returns the filter, which may be nil, with further conditions.
func narrowed(filter *query.Filter, conditions []string) (text string) {
	if filter != nil {
		text = filter.String()
	}
	for _, condition := range conditions {
		text = query.Conjoin(text, condition)
	}
	return text
}

// plannedItems iterates over the messages that will be acted on.
func (r *run) plannedItems(yield func(*item) bool) {
	for _, q := range r.queues {
		if q.plan == nil {
			continue
		}
		for _, t := range q.plan.targets {
			for _, it := range t.items {
				if !yield(it) {
					return
				}
			}
		}
	}
}
