package broker

import (
	"context"
	"math"
	"slices"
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
