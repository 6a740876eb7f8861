package broker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/deadletters"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/preflight"
)

var errNoManagement = errors.New("the broker's management API is needed to find its dead-letter queues")

// survey lists all queues of the Lister's virtual host, or of every one that the user may read.
func (l *Lister) survey(ctx context.Context, everyVHost bool) (hosts []deadletters.VHost, err error) {
	if missing := l.Management(ctx); missing != nil {
		if _, brokerIsDown := errors.AsType[management.UnconnectedError](missing); brokerIsDown {
			return nil, missing
		}
		return nil, errNoManagement
	}
	path := []string{"queues", l.vhost}
	if everyVHost {
		path = path[:1]
	}
	var listed queuePage
	query := url.Values{"columns": {"vhost," + queueColumns}}
	if err := l.api().Get(ctx, query, &listed.Items, "the queues", path...); err != nil {
		return nil, err
	}
	// The statistics would show a queue that has just been filled as empty. Asking each queue is quick if they are few.
	const askedDirectly = 1000
	l.addTotals(ctx, &listed, len(listed.Items) <= askedDirectly, query, path...)
	byVHost := map[string][]management.Queue{}
	for _, q := range listed.Items {
		vhost := cmp.Or(q.VHost, l.vhost)
		byVHost[vhost] = append(byVHost[vhost], q)
	}
	names := slices.Sorted(maps.Keys(byVHost))
	if everyVHost {
		names = l.readable(ctx, names)
	}
	for _, name := range names {
		host, policies := deadletters.VHost{Name: name}, l.api().Policies(ctx, name)
		host.Orders = map[string]deadletters.Order{}
		for _, q := range byVHost[name] {
			if !q.IsPrivate() {
				host.Queues = append(host.Queues, q.Describe(policies))
				host.Orders[q.Name] = orderOf(&q, policies)
			}
		}
		slices.SortFunc(host.Queues, func(a, b source.Queue) int { return cmp.Compare(a.Name, b.Name) })
		host.Wiring = l.wiring(ctx, name, management.Listing{Queues: byVHost[name], Policies: policies})
		l.addObstacles(&host, byVHost[name], policies)
		hosts = append(hosts, host)
	}
	return hosts, nil
}

// readable leaves out the virtual hosts that an administrator sees but may not read. Only an administrator can list
// permissions, and the API shows any other user only the virtual hosts that they have permissions in.
func (l *Lister) readable(ctx context.Context, vhosts []string) []string {
	var granted []struct{ VHost, Read string }
	if len(vhosts) < 2 || l.api().Get(ctx, nil, &granted, "the user", "users", l.dialer.User(), "permissions") != nil {
		return vhosts
	}
	return slices.DeleteFunc(vhosts, func(name string) bool {
		return !slices.ContainsFunc(granted, func(p struct{ VHost, Read string }) bool {
			return p.VHost == name && p.Read != "" && p.Read != "^$"
		})
	})
}

// DeadLetters returns an overview of the dead-letter queues from the management API alone. On a broker with very
// many queues its counts can be a few seconds old. Its errors are as those of List. Where only the routing is
// unknown, the queues that names tell of are returned with the error.
func (l *Lister) DeadLetters(ctx context.Context, everyVHost bool) (source.DeadLetters, error) {
	hosts, err := l.survey(ctx, everyVHost)
	all := source.DeadLetters{Others: map[string]int{}}
	if err == nil {
		all.Routes = map[string]func(string) ([]string, bool){}
	}
	for _, host := range hosts {
		host.AddTo(&all)
		all.Routes[host.Name] = host.Model.LeadsTo
		err = cmp.Or(err, host.Incomplete)
	}
	slices.SortStableFunc(all.Queues, func(a, b source.DeadLetterQueue) int { return cmp.Compare(b.Depth(), a.Depth()) })
	l.addSamples(ctx, &all)
	l.addReadCosts(ctx, all.Queues)
	if len(hosts) > 0 {
		all.Cluster = l.clusterName(ctx)
	}
	return all, err
}

// clusterName tells brokers apart that are reached through tunnels on the same host.
func (l *Lister) clusterName(ctx context.Context) string {
	var cluster struct{ Name string }
	_ = l.api().Get(ctx, nil, &cluster, "its name", "cluster-name") // the host names the broker too
	return cluster.Name
}

// shortestUptime returns 0 if it is unknown, as it is to a user without the tag monitoring.
func (l *Lister) shortestUptime(ctx context.Context) (shortest time.Duration) {
	var nodes []struct{ Uptime int64 }
	_ = l.api().Get(ctx, url.Values{"columns": {"uptime"}}, &nodes, "its nodes", "nodes")

	for i, node := range nodes {
		if uptime := time.Duration(node.Uptime) * time.Millisecond; i == 0 || uptime < shortest {
			shortest = uptime
		}
	}
	return shortest
}

// addReadCosts says which queues count a read as a delivery, which depends on the broker's version.
func (l *Lister) addReadCosts(ctx context.Context, queues []source.DeadLetterQueue) {
	version := sync.OnceValue(func() source.Broker {
		var overview struct {
			Version string `json:"rabbitmq_version"`
		}
		query := url.Values{"columns": {"rabbitmq_version"}, "disable_stats": {"true"}}
		if l.api().Get(ctx, query, &overview, "its version", "overview") != nil || overview.Version == "" {
			return source.Broker{}
		}
		return source.Broker{Product: source.RabbitMQ, Version: overview.Version}
	})
	for i := range queues {
		q := &queues[i]
		if q.Depth() == 0 || !q.Counts() || q.Type == "stream" {
			continue
		}
		facts := preflight.Queue{Type: q.Type}
		facts.Complete(version())
		q.ReadCounts = !facts.FreeRequeue
		if !q.Limited && !q.PolicyUnknown && version().AtLeast(4, 0) {
			q.Limited, q.DeliveryLimit = true, preflight.DefaultLimit
		}
	}
}

// SkippedForConsumer is the sentence that names one of DeadLettersToRead that has a consumer. Reading it would take
// messages away from that consumer for a while.
func SkippedForConsumer(queue string) string {
	return fmt.Sprintf("Queue %q has a consumer, so it is skipped.", queue)
}
