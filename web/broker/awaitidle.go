package broker

import (
	"context"
	"fmt"
	"net/url"
	"strings"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/deadletters"
	"github.com/headerglass/headerglass/web/broker/internal/management"
)

// An explorer rereads a queue whenever it changes. For the length of that pass the queue has a consumer and may have no
// ready message, so a single count takes it for one that an application works on. Config.AwaitIdle counts again.

// idleCountEvery is well below the pause between two passes of an explorer.
const idleCountEvery = 100 * time.Millisecond

// awaitIdle counts the busy dead-letter queues again, all in the same few seconds. A queue keeps its first idle count,
// because many queues that are reread in turn are never idle together. It returns the queues that headerglass still holds.
func (l *Lister) awaitIdle(ctx context.Context, counter *depthCounter, host *deadletters.VHost, listed []source.Queue) (held map[string]bool) {
	const listEvery = time.Second

	var busy []int
	for i, q := range host.Queues {
		if host.MayBeReread(q, listed[i]) {
			busy = append(busy, i)
		}
	}

	start := time.Now()
	var holders deadletters.Holders
	var listedAt time.Time
	for len(busy) > 0 {
		if time.Since(listedAt) >= listEvery {
			holders = l.listHolders(ctx, host.Name)
			listedAt = time.Now()
		}

		var still []int
		for _, i := range busy {
			if holders.WorthWaiting(host.Queues[i], time.Since(start)) {
				still = append(still, i)
			}
		}
		if busy = still; len(busy) == 0 || !pause(ctx, idleCountEvery) {
			break
		}

		for _, i := range busy {
			counter.countBacklog(host, i)
			if q := &host.Queues[i]; q.Consumers == 0 && q.Ready > 0 { // what the listing had as unacked is ready again
				q.Unacknowledged = 0
			}
		}
	}

	held = map[string]bool{}
	for i := range host.Queues {
		q := &host.Queues[i]
		if !host.MayBeReread(*q, listed[i]) {
			continue
		}

		holder := holders[q.Name]
		if holders != nil && holder != deadletters.Application && q.Consumers > 0 {
			ofAnyUser, known := l.holderOf(ctx, host.Name, q.Name)
			holder = max(holder, ofAnyUser)
			if known && holder == deadletters.Unlisted && counter.refused[q.Name] { // only old statistics had a consumer
				q.Consumers = 0
			}
		}
		if q.Depth() == 0 && holder != deadletters.Application && host.Name == l.vhost { // the messages may have become unacked since the listing
			if unacked := l.api().UnackedNow(ctx, q.Name); unacked != nil {
				q.Unacknowledged = int64(asCount(*unacked))
			}
		}
		held[q.Name] = q.Consumers > 0 && holder == deadletters.Headerglass && (q.Depth() > 0 || q.DepthUnknown)
	}
	return held
}

// listHolders returns nil if the broker has no statistics. A user without the tag monitoring sees only their own consumers.
func (l *Lister) listHolders(ctx context.Context, vhost string) deadletters.Holders {
	var consumers []struct {
		Tag   string `json:"consumer_tag"`
		Queue struct{ Name string }
	}
	if l.api().Get(ctx, url.Values{"columns": {"consumer_tag,queue.name"}}, &consumers, "the consumers", "consumers", vhost) != nil {
		return nil
	}

	holders := deadletters.Holders{}
	for _, c := range consumers {
		holders[c.Queue.Name] = max(holders[c.Queue.Name], holderWithTag(c.Tag))
	}
	return holders
}

// holderOf asks about one queue, whose details have the consumers of every user.
func (l *Lister) holderOf(ctx context.Context, vhost, queue string) (holder deadletters.Holder, known bool) {
	var stats management.Stats
	if l.api().Get(ctx, nil, &stats, "the queue", "queues", vhost, queue) != nil {
		return deadletters.Unlisted, false
	}

	for _, c := range stats.Details {
		holder = max(holder, holderWithTag(c.Tag))
	}
	return holder, true
}

func holderWithTag(tag string) deadletters.Holder {
	if strings.HasPrefix(tag, consumerTag) {
		return deadletters.Headerglass
	}
	return deadletters.Application
}

func errHeldByHeaderglass(queues []string) error {
	return fmt.Errorf("another headerglass holds the messages of %s: press Release there or let it finish, and run this again", quoteFirst(queues))
}

// idleCount is the first count of a reading. With Config.AwaitIdle it lets a pass end that has begun since the queue was found.
func (s *session) idleCount() (amqp.Queue, error) {
	start := time.Now()
	q, err := s.firstCount()
	if !s.c.cfg.AwaitIdle || !s.c.cfg.Snapshot || s.c.cfg.Mode != source.Peek {
		return q, err
	}

	busy := func() bool {
		waited := time.Since(start)
		requeueing := q.Messages == 0 && s.facts.Queue.Type == "classic" && waited < deadletters.RequeueTime
		return (q.Consumers > 0 || requeueing) && waited < min(deadletters.PassTime, s.c.dialer.Timeout()/2)
	}
	for err == nil && busy() {
		time.Sleep(idleCountEvery) // an interrupt closes the connection, which fails the next count
		q, err = s.awaitCount(s.ch, s.queue)
	}
	return q, err
}
