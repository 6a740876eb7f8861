package broker

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/shellword"
	"github.com/headerglass/headerglass/web/broker/internal/management"
)

// A URL without a path stands for the virtual host "/", but the page lists the queues of all virtual hosts. Somebody
// who has seen a queue there expects a command with the same URL to find it. This file says where it is instead. It
// reads only listings of the management API, and opens no other virtual host.

// defaultsVHost reports whether the virtual host is "/" only because none was named.
func (cfg *Config) defaultsVHost() bool { return cfg.VHost == "" && !cfg.NamesVHost() }

// queuesElsewhere returns the offer of the other virtual hosts that list a queue with a wanted name, or "".
func (l *Lister) queuesElsewhere(ctx context.Context, wanted func(name string) bool) string {
	if !l.cfg.defaultsVHost() {
		return ""
	}

	var queues []struct{ Name, VHost string }
	query := url.Values{"columns": {"name,vhost"}, "disable_stats": {"true"}}
	if l.api().Get(ctx, query, &queues, "the queues", "queues") != nil {
		return ""
	}

	var vhosts []string
	for _, q := range queues {
		if wanted(q.Name) && !management.IsCopyName(q.Name) {
			vhosts = append(vhosts, cmp.Or(q.VHost, l.vhost))
		}
	}
	slices.Sort(vhosts)
	return l.offerVHosts(ctx, slices.Compact(vhosts), "such a queue")
}

// MatchElsewhere is for a pattern that Match has failed on, or found no queue for. If the URL names no virtual host,
// it returns a clause that names those with such a queue and offers their URLs. Otherwise it returns "".
func (l *Lister) MatchElsewhere(ctx context.Context, pattern string) string {
	ctx, cancel := context.WithTimeout(ctx, suggestionTimeout)
	defer cancel()

	exact, err := compilePattern(pattern)
	if err != nil || l.Management(ctx) != nil {
		return ""
	}
	return l.queuesElsewhere(ctx, exact.MatchString)
}

// DeadLettersElsewhere is MatchElsewhere for dead-letter queues. The virtual host with the most dead letters comes first.
func (l *Lister) DeadLettersElsewhere(ctx context.Context) string {
	if !l.cfg.defaultsVHost() {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, suggestionTimeout)
	defer cancel()

	hosts, _ := l.survey(ctx, true) // then there is nothing to offer
	depths := map[string]int64{}
	var vhosts []string
	for _, host := range hosts {
		for _, q := range host.Queues {
			if host.HoldsDeadLetters(q) {
				depths[host.Name] += q.Depth()
			}
		}
		if _, has := depths[host.Name]; has {
			vhosts = append(vhosts, host.Name)
		}
	}

	slices.SortStableFunc(vhosts, func(a, b string) int { return cmp.Compare(depths[b], depths[a]) })
	return l.offerVHosts(ctx, vhosts, "a dead-letter queue")
}

// offerVHosts says that vhosts have what was looked for. It leaves out the Lister's own, and those closed to the user.
func (l *Lister) offerVHosts(ctx context.Context, vhosts []string, what string) string {
	const mostURLs = 3

	vhosts = l.readable(ctx, append(vhosts, l.vhost)) // readable checks no list of one
	vhosts = slices.DeleteFunc(vhosts, func(name string) bool { return name == l.vhost })
	if len(vhosts) == 0 {
		return ""
	}

	var urls []string
	for _, vhost := range vhosts[:min(len(vhosts), mostURLs)] {
		urls = append(urls, shellword.Literal(l.dialer.OfferedURL(vhost)))
	}

	form := "vhost %s has %s. Try: %s"
	if len(vhosts) > 1 {
		form = "vhosts %s each have %s. Try: %s"
	}
	return fmt.Sprintf(form, quoteFirst(vhosts), what, strings.Join(urls, " or "))
}
