package broker

import (
	"cmp"
	"context"
	"net/url"
	"regexp"
	"slices"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/deadletters"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/internal/readcost"
)

// sampleRequest asks for the recent past of some queues of one virtual host. A list with samples costs the broker much
// more than one without, so each request names its queues.
type sampleRequest struct {
	pattern string
	// failed get their depths of the last hour, and idle whether they were polled in the last minute. Both are by name.
	failed map[string]*source.DeadLetterQueue
	idle   map[string]*source.Queue
}

// sampleRequests are by virtual host.
type sampleRequests map[string][]*sampleRequest

// naming returns the request to which it has added a queue's name.
func (all sampleRequests) naming(vhost, queue string) *sampleRequest {
	const longestPattern = 750 // RabbitMQ 4.3 refuses a pattern over 1,024 bytes, and one more name is added

	list := all[vhost]
	if len(list) == 0 || len(list[len(list)-1].pattern) > longestPattern {
		list = append(list, &sampleRequest{failed: map[string]*source.DeadLetterQueue{}, idle: map[string]*source.Queue{}})
		all[vhost] = list
	}
	last := list[len(list)-1]
	last.pattern += "|" + regexp.QuoteMeta(queue)
	return last
}

// addSamples asks about the fullest dead-letter queues, and about those of mayBePolled.
func (l *Lister) addSamples(ctx context.Context, all *source.DeadLetters) {
	const mostCharts = 100

	requests := sampleRequests{}
	for i := range all.Queues[:min(len(all.Queues), mostCharts)] {
		if q := &all.Queues[i]; q.Depth() > 0 {
			requests.naming(q.VHost, q.Name).failed[q.Name] = q
		}
	}
	hasCharts := len(requests) > 0
	for _, q := range mayBePolled(all.Rest) {
		requests.naming(q.VHost, q.Name).idle[q.Name] = &q.Queue
	}

	var asking sync.WaitGroup
	for vhost, list := range requests {
		asking.Go(func() {
			for _, r := range list {
				l.askSamples(ctx, vhost, r)
			}
		})
	}
	var uptime time.Duration
	if hasCharts {
		uptime = l.shortestUptime(ctx)
	}
	asking.Wait()

	for i := range all.Queues {
		all.Queues[i].Depths = deadletters.WithoutPadding(all.Queues[i].Depths, uptime)
	}
}

// mayBePolled returns the fullest queues that seem to lack a worker, but have answered a get before. The rates of a list
// cover only five seconds, so a worker that polls would seem absent again and again.
func mayBePolled(queues []source.QueueInVHost) (found []*source.QueueInVHost) {
	const most = 20

	for i := range queues {
		if q := &queues[i]; q.Fetched && !q.Polled && q.LacksConsumer() {
			found = append(found, q)
		}
	}
	slices.SortStableFunc(found, func(a, b *source.QueueInVHost) int { return cmp.Compare(b.Ready, a.Ready) })
	return found[:min(len(found), most)]
}

func (l *Lister) askSamples(ctx context.Context, vhost string, r *sampleRequest) {
	var page struct {
		Items []struct {
			management.Stats
			Lengths struct{ Samples []struct{ Sample int64 } } `json:"messages_details"`
		}
	}
	query := url.Values{
		"page": {"1"}, "page_size": {"500"}, "name": {"^(" + r.pattern[1:] + ")$"}, "use_regex": {"true"},
		"columns": {"name,messages_details"}, "lengths_age": {"3600"}, "lengths_incr": {"60"},
	}
	if len(r.idle) > 0 {
		query.Set("columns", "name,messages_details,message_stats")
		query.Set("msg_rates_age", "60")
		query.Set("msg_rates_incr", "5")
	}
	_ = l.api().Get(ctx, query, &page, "the queues", "queues", vhost) // a broker without statistics has no samples

	for _, listed := range page.Items {
		if q := r.failed[listed.Name]; q != nil && len(listed.Lengths.Samples) > 0 {
			for _, s := range slices.Backward(listed.Lengths.Samples) { // the API has the newest first
				q.Depths = append(q.Depths, s.Sample)
			}
			q.Depths = append(q.Depths, q.Depth())
		}

		minute := statisticsOf(&listed.Stats)
		if q := r.idle[listed.Name]; q != nil && (minute.EmptyGets > 0 || (minute.RecentAck && minute.GetIntervals > 0)) {
			q.Polled = true
			q.Obstacle = readcost.ObstacleTo(q, source.Preflight{})
		}
	}
}
