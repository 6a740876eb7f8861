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
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/action/internal/crossing"
)

// maxSites limits the sites that a plan names, so that a publisher cannot make a plan of any size.
const maxSites = 5

// siteCheck finds the dead letters of a redrive that have failed at another site.
type siteCheck struct {
	dialect *fieldtable.Dialect
	judges  map[crossing.Here]*crossing.Judge
	// censor also redacts for a terminal, which the request's own does not.
	censor *censor
	ways   []string // that the plan names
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

// wayOf says how m has come here after it failed at another site, or returns "".
func (c *siteCheck) wayOf(m archive.Message, at *Record) string {
	how := c.judgeAt(at).Of(m)
	if how == nil {
		return ""
	}

	way := "by " + how.By
	if site := how.Site(c.censor.shown(m)); site != "" {
		way += " from " + strconv.Quote(site)
	}
	if len(c.ways) >= maxSites && !slices.Contains(c.ways, way) {
		return "from further sites"
	}
	c.ways = appendNew(c.ways, way)
	return way
}

// whyStaysForeign returns why a message that has come this way is not sent to the queue that its headers name, or "".
// The consumer of that queue at this site may have done the same job already.
func (q *queueRun) whyStaysForeign(way string) string {
	if way == "" || q.To != "" || q.accepts(source.RiskInheritedOrigin) {
		return ""
	}
	return fmt.Sprintf("it failed at another site, and came here %s%s; or --accept %s sends it to this site's queue of the same name",
		way, needsTarget, source.RiskInheritedOrigin)
}

// warnOfOtherSites counts the planned messages that have failed elsewhere.
func (r *run) warnOfOtherSites(p *Plan) {
	counts := map[string]int{}
	for it := range r.plannedItems {
		if it.foreignWay != "" {
			counts[it.foreignWay]++
		}
	}

	for _, way := range slices.Sorted(maps.Keys(counts)) {
		p.say(fmt.Sprintf("Warning: %s failed at another site, and came here %s.", plural.Of(counts[way], "message"), way))
	}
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
