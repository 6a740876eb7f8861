package broker

import (
	"context"
	"fmt"
	"math"
	"net/url"
	"slices"
	"strings"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker/internal/channels"
	"github.com/headerglass/headerglass/web/broker/internal/deadletters"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/policy"
)

// depthCounter counts the queues of one virtual host by passive declarations. Where that fails the statistics stand,
// and reading the queue names the cause.
//
// Failures may arrive between two counts. A home queue is therefore always counted after the queues with its copies,
// so that it has the twin of every copy that was counted.
type depthCounter struct {
	conn *amqp.Connection
	ch   *amqp.Channel // nil: nothing can be counted

	backlogs map[string]action.Backlog // by queue
	refused  map[string]bool           // likewise
}

func (l *Lister) openDepthCounter(ctx context.Context, vhost string) (_ *depthCounter, end func()) {
	cfg := l.cfg
	cfg.VHost = vhost
	var wait time.Duration
	if cfg.AwaitIdle {
		wait = deadletters.ReportTime
	}

	c := &depthCounter{backlogs: map[string]action.Backlog{}, refused: map[string]bool{}}
	conn, _, end, err := dialFor(ctx, cfg, wait)
	if err != nil {
		return c, func() {}
	}

	c.conn = conn
	c.openChannel()
	return c, end
}

func (c *depthCounter) openChannel() {
	var err error
	if c.ch, err = channels.Open(c.conn); err != nil {
		c.ch = nil
	}
}

func (c *depthCounter) count(q *source.Queue) {
	if c.ch == nil || c.refused[q.Name] {
		return
	}
	if q.Type == "stream" { // its readers take nothing away
		q.Consumers = 0
		return
	}

	declared, refused := c.ch.QueueDeclarePassive(q.Name, false, false, false, false, nil)
	if refused != nil {
		c.refused[q.Name] = true
		c.openChannel()
		return
	}
	q.Ready = int64(declared.Messages)
	q.Consumers = declared.Consumers
	q.DepthUnknown = false
	q.ConsumersUnknown = false
}

func (c *depthCounter) countBacklog(host *deadletters.VHost, i int) {
	q := &host.Queues[i]
	counted := time.Now()
	c.count(q)
	c.backlogs[q.Name] = backlogOf(*q, host.Orders[q.Name], counted)
}

// recountEmpty counts an empty queue again if one that was counted later has messages, which may be its copies. It
// would not be read otherwise.
func (c *depthCounter) recountEmpty(host *deadletters.VHost) {
	var lastFilled time.Time
	for _, q := range host.Queues {
		if counted := c.backlogs[q.Name].Counted; q.Ready > 0 && host.HoldsDeadLetters(q) && counted.After(lastFilled) {
			lastFilled = counted
		}
	}

	for i := range host.Queues {
		q := &host.Queues[i]
		if q.Depth() == 0 && host.HoldsDeadLetters(*q) && !c.backlogs[q.Name].Counted.After(lastFilled) {
			consumers := q.Consumers
			c.count(q)
			q.Consumers = min(q.Consumers, consumers) // a newcomer may be an explorer that has seen the same arrival
		}
	}
}

func orderOf(q *management.Queue, policies *policy.Set) deadletters.Order {
	if q.Arguments["x-max-priority"] != nil {
		return deadletters.ByPriority
	}

	possible := q.PossiblePolicies(policies)
	for _, limit := range []string{"max-length", "max-length-bytes", "message-ttl"} {
		if q.Lowest(limit, possible) != management.Unlimited {
			return deadletters.DropsHead
		}
	}
	return deadletters.KeepsPositions
}

// backlogOf leaves out unacked messages. A queue with a consumer is not read, and for one without, the statistics may
// still show what an earlier run has held.
func backlogOf(q source.Queue, order deadletters.Order, counted time.Time) action.Backlog {
	if q.DepthUnknown || q.Type == "stream" || order == deadletters.ByPriority {
		return action.Backlog{Counted: counted, Depth: math.MaxUint64, Inexact: true}
	}
	return action.Backlog{Counted: counted, Depth: uint64(max(0, q.Ready)), Inexact: order == deadletters.DropsHead}
}

// compareWithHomes counts again, because every failure that arrives between these counts hides a missing twin.
func (c *depthCounter) compareWithHomes(host *deadletters.VHost, copies source.Queue, homes []string) UnreadCopies {
	c.count(&copies)
	unread := UnreadCopies{VHost: host.Name, Queue: copies.Name, Homes: homes, Depth: int(copies.Depth())}

	unread.Surplus = unread.Depth
	for _, q := range host.Queues {
		if slices.Contains(homes, q.Name) {
			c.count(&q)
			unread.Surplus -= int(q.Depth())
		}
	}
	return unread
}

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
	if l.api().Get(ctx, url.Values{"columns": {"consumer_tag,queue"}}, &consumers, "the consumers", "consumers", vhost) != nil {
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
