package broker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"sync"

	"github.com/headerglass/headerglass/fieldtable/source"
)

var errNoManagement = errors.New("the broker's management API is needed to find its dead-letter queues")

// vhostQueues is every queue of a virtual host, by name.
type vhostQueues struct {
	name   string
	queues []source.Queue
	routes *deadLetterRoutes
}

// survey lists all queues of the Lister's virtual host, or of every one that the user may read.
func (l *Lister) survey(ctx context.Context, everyVHost bool) (hosts []vhostQueues, err error) {
	if l.management == nil {
		return nil, errNoManagement
	}
	path := []string{"queues", l.vhost}
	if everyVHost {
		path = path[:1]
	}
	var listed queuePage
	query := url.Values{"columns": {"vhost," + queueColumns}}
	if err := l.management.get(ctx, query, &listed.Items, "the queues", path...); err != nil {
		return nil, errors.New(l.dialer.Mask(err.Error()))
	}
	// The statistics would show a queue that has just been filled as empty. Asking each queue is quick if they are few.
	const askedDirectly = 1000
	l.addTotals(ctx, &listed, len(listed.Items) <= askedDirectly, query, path...)
	byVHost := map[string][]*listedQueue{}
	for i, q := range listed.Items {
		vhost := cmp.Or(q.VHost, l.vhost)
		byVHost[vhost] = append(byVHost[vhost], &listed.Items[i])
	}
	names := slices.Sorted(maps.Keys(byVHost))
	if everyVHost {
		names = l.readable(ctx, names)
	}
	for _, name := range names {
		host, policies := vhostQueues{name: name}, l.management.policies(ctx, name)
		for _, q := range byVHost[name] {
			host.queues = append(host.queues, q.queue(policies))
		}
		slices.SortFunc(host.queues, func(a, b source.Queue) int { return cmp.Compare(a.Name, b.Name) })
		if host.routes, err = l.deadLetterRoutes(ctx, name, host.queues); err != nil {
			return nil, errors.New(l.dialer.Mask(err.Error()))
		}
		hosts = append(hosts, host)
	}
	return hosts, nil
}

// readable leaves out the virtual hosts that an administrator sees but may not read. Only an administrator can list
// permissions, and the API shows any other user only the virtual hosts that they have permissions in.
func (l *Lister) readable(ctx context.Context, vhosts []string) []string {
	var granted []struct{ VHost, Read string }
	if len(vhosts) < 2 || l.management.get(ctx, nil, &granted, "the user", "users", l.dialer.User(), "permissions") != nil {
		return vhosts
	}
	return slices.DeleteFunc(vhosts, func(name string) bool {
		return !slices.ContainsFunc(granted, func(p struct{ VHost, Read string }) bool {
			return p.VHost == name && p.Read != "" && p.Read != "^$"
		})
	})
}

// DeadLetters returns an overview of the dead-letter queues from the management API alone. On a broker with very
// many queues its counts can be a few seconds old. Its errors are as those of List.
func (l *Lister) DeadLetters(ctx context.Context, everyVHost bool) (source.DeadLetters, error) {
	hosts, err := l.survey(ctx, everyVHost)
	all := source.DeadLetters{Others: map[string]int{}}
	for _, host := range hosts {
		fed, marked := host.routes.feeders(host.queues, l.exchangeKinds(ctx, &host)), 0
		for _, q := range host.queues {
			if q.HoldsDeadLetters = host.routes.holdsDeadLetters(q); !q.HoldsDeadLetters {
				continue
			}
			one := source.DeadLetterQueue{Queue: q, VHost: host.name, FedBy: fed[q.Name]}
			if one.FedBy == nil {
				one.FedBy = namesake(q.Name, host.queues)
			}
			all.Queues, marked = append(all.Queues, one), marked+1
		}
		all.Others[host.name] = len(host.queues) - marked
	}
	slices.SortStableFunc(all.Queues, func(a, b source.DeadLetterQueue) int { return cmp.Compare(b.Depth(), a.Depth()) })
	l.addDepths(ctx, all.Queues)
	l.addReadCosts(ctx, all.Queues)
	return all, err
}

func (l *Lister) exchangeKinds(ctx context.Context, host *vhostQueues) map[string]string {
	var listed []struct{ Name, Type string }
	if len(host.routes.bindings) > 0 { // without the types, every binding counts
		_ = l.management.get(ctx, url.Values{"columns": {"name,type"}, "disable_stats": {"true"}}, &listed, "exchanges", "exchanges", host.name)
	}
	kinds := map[string]string{}
	for _, x := range listed {
		kinds[x.Name] = x.Type
	}
	return kinds
}

// addDepths asks for the last hour of the fullest queues. A list with samples costs the broker much more than one
// without, so each request names its queues.
func (l *Lister) addDepths(ctx context.Context, queues []source.DeadLetterQueue) {
	const most, longestPattern = 100, 1500 // the API refuses a long URL
	type request struct {
		pattern string
		queues  map[string]*source.DeadLetterQueue
	}
	requests := map[string][]*request{}
	for i := range queues[:min(len(queues), most)] {
		q := &queues[i]
		if q.Depth() == 0 {
			break
		}
		list := requests[q.VHost]
		if len(list) == 0 || len(list[len(list)-1].pattern) > longestPattern {
			list = append(list, &request{queues: map[string]*source.DeadLetterQueue{}})
		}
		last := list[len(list)-1]
		last.pattern = last.pattern + "|" + regexp.QuoteMeta(q.Name)
		last.queues[q.Name] = q
		requests[q.VHost] = list
	}
	var asking sync.WaitGroup
	for vhost, list := range requests {
		asking.Go(func() {
			for _, r := range list {
				l.askDepths(ctx, vhost, "^("+r.pattern[1:]+")$", r.queues)
			}
		})
	}
	asking.Wait()
}

func (l *Lister) askDepths(ctx context.Context, vhost, pattern string, queues map[string]*source.DeadLetterQueue) {
	var page struct {
		Items []struct {
			Name    string
			Details struct{ Samples []struct{ Sample int64 } } `json:"messages_details"`
		}
	}
	query := url.Values{
		"page": {"1"}, "page_size": {"500"}, "name": {pattern}, "use_regex": {"true"},
		"columns": {"name,messages_details"}, "lengths_age": {"3600"}, "lengths_incr": {"60"},
	}
	_ = l.management.get(ctx, query, &page, "the queues", "queues", vhost) // a broker without statistics has no samples
	for _, listed := range page.Items {
		if q := queues[listed.Name]; q != nil && len(listed.Details.Samples) > 0 {
			for _, s := range slices.Backward(listed.Details.Samples) { // the API has the newest first
				q.Depths = append(q.Depths, s.Sample)
			}
			q.Depths = append(q.Depths, q.Depth())
		}
	}
}

// addReadCosts says which queues count a read as a delivery, which depends on the broker's version.
func (l *Lister) addReadCosts(ctx context.Context, queues []source.DeadLetterQueue) {
	version := sync.OnceValue(func() source.Broker {
		var overview struct {
			Version string `json:"rabbitmq_version"`
		}
		query := url.Values{"columns": {"rabbitmq_version"}, "disable_stats": {"true"}}
		if l.management.get(ctx, query, &overview, "its version", "overview") != nil || overview.Version == "" {
			return source.Broker{}
		}
		return source.Broker{Product: source.RabbitMQ, Version: overview.Version}
	})
	for i := range queues {
		q := &queues[i]
		if q.Depth() == 0 || !q.Counts() || q.Type == "stream" {
			continue
		}
		facts := queueFacts{Type: q.Type}
		facts.complete(version())
		q.ReadCounts = !facts.FreeRequeue
		if !q.Limited && !q.PolicyUnknown && version().AtLeast(4, 0) {
			q.Limited, q.DeliveryLimit = true, defaultLimit
		}
	}
}

// DeadLettersToRead returns the dead-letter queues that hold messages now. Their Ready and Consumers come from the
// queues themselves where the user may ask: the statistics can miss the latest messages, and still show a consumer
// that has left. Its errors are as those of List.
func (l *Lister) DeadLettersToRead(ctx context.Context, everyVHost bool) (list []source.DeadLetterQueue, err error) {
	hosts, err := l.survey(ctx, everyVHost)
	for _, host := range hosts {
		candidates := slices.DeleteFunc(host.queues, func(q source.Queue) bool {
			q.Consumers = 0
			return q.Exclusive || !host.routes.holdsDeadLetters(q)
		})
		l.recount(ctx, host.name, candidates)
		for _, q := range candidates {
			if q.HoldsDeadLetters = host.routes.holdsDeadLetters(q); q.HoldsDeadLetters && (q.Depth() > 0 || q.DepthUnknown) {
				list = append(list, source.DeadLetterQueue{Queue: q, VHost: host.name})
			}
		}
	}
	return list, err
}

// recount declares each queue passively. Where that fails the statistics stand, and reading the queue names the cause.
func (l *Lister) recount(ctx context.Context, vhost string, queues []source.Queue) {
	if len(queues) == 0 {
		return
	}
	cfg := l.cfg
	cfg.VHost = vhost
	conn, _, end, err := dialBriefly(ctx, cfg)
	if err != nil {
		return
	}
	defer end()
	ch, err := conn.Channel()
	for i := 0; i < len(queues) && err == nil; i++ {
		q := &queues[i]
		if q.Type == "stream" { // its readers take nothing away
			q.Consumers = 0
		} else if declared, refused := ch.QueueDeclarePassive(q.Name, false, false, false, false, nil); refused != nil {
			ch, err = conn.Channel()
		} else {
			q.Ready = int64(declared.Messages)
			q.Consumers = declared.Consumers
			q.DepthUnknown = false
			q.ConsumersUnknown = false
		}
	}
}

// SkippedForConsumer is the sentence that names one of DeadLettersToRead that has a consumer. Reading it would take
// messages away from that consumer for a while.
func SkippedForConsumer(queue string) string {
	return fmt.Sprintf("Queue %q has a consumer, so it is skipped.", queue)
}
