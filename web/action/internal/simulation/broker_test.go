package simulation

import (
	"cmp"
	"context"
	"errors"
	"io"
	"iter"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/routereport"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/internal/ackproof"
	"github.com/headerglass/headerglass/web/internal/routing"
	"github.com/headerglass/headerglass/web/internal/unacked"
)

// model is a broker that behaves as RabbitMQ was measured to, at the worst moments.
type model struct {
	setup
	random *rand.Rand
	ready  map[string][]stored
	places int
	// returned is how many messages at the head of a quorum queue were requeued. The next goes after them.
	returned int
	channels []*modelChannel
	// unsynced are the acknowledgements that a crash would undo.
	unsynced []stored
	// newHeld is what settles the deliveries.
	newHeld func(*unacked.Set, []*modelChannel) settler
}

type settler interface {
	Ack([]uint64) error
	Sync() error
	Requeue() error
}

type stored struct {
	message
	place       int
	redelivered bool
}

func newModel(h history) *model {
	return &model{
		setup: h.setup, random: seeded(h.seed, 1), ready: map[string][]stored{},
		newHeld: func(set *unacked.Set, _ []*modelChannel) settler { return set },
	}
}

func (b *model) publish(queue string, messages []message) {
	for _, m := range messages {
		b.enqueue(queue, m)
	}
}

// enqueue reports whether the queue confirms the message.
func (b *model) enqueue(queue string, m message) bool {
	if l := b.limit; queue == work && l.messages > 0 && len(b.ready[work]) >= l.messages {
		switch l.overflow {
		case "reject-publish-dlx":
			b.enqueue(dlq, m)
			return false
		case "reject-publish":
			return false
		}
		b.ready[work] = b.ready[work][1:]
	}
	b.places++
	b.ready[queue] = append(b.ready[queue], stored{message: m, place: b.places})
	return true
}

func (b *model) requeue(messages []stored) {
	for i := range messages {
		messages[i].redelivered = true
	}
	b.ready[dlq] = slices.Insert(b.ready[dlq], b.returned, messages...)
	if b.quorum {
		b.returned += len(messages)
	} else {
		slices.SortFunc(b.ready[dlq], func(a, b stored) int { return cmp.Compare(a.place, b.place) })
	}
}

func (b *model) take(queue string) []message {
	messages := b.contents()[queue]
	b.ready[queue] = nil
	return messages
}

func (b *model) contents() queues {
	for _, ch := range b.channels {
		ch.end()
		ch.apply()
	}
	b.channels, b.unsynced = nil, nil
	all := queues{}
	for name, ready := range b.ready {
		for _, s := range ready {
			all[name] = append(all[name], s.message)
		}
	}
	return all
}

// consumers lets the queue catch up with some of its channels, in any order, and counts their consumers.
func (b *model) consumers() (n int) {
	for _, i := range b.random.Perm(len(b.channels)) {
		if b.random.IntN(2) == 0 {
			b.channels[i].apply()
		}
		n += b.channels[i].consumers()
	}
	return n
}

func (b *model) connect(p *process) connection { return &modelConnection{model: b, p: p} }

var errConnectionLost = errors.New("the connection was lost")

type modelConnection struct {
	*model
	p                  *process
	own                []*modelChannel
	lost, stalled, cut bool
	lose               context.CancelCauseFunc
}

func (c *modelConnection) suffer(f fault) {
	switch f {
	case holdStalls:
		c.stalled = true
	case publishCut:
		c.cut = true
	default:
		c.lost, c.cut = true, true
		c.endChannels()
		if c.lose != nil {
			c.lose(errConnectionLost)
		}
	}
	if f == brokerCrashes {
		c.requeue(c.unsynced[max(len(c.unsynced)-forgottenAcks, 0):])
		c.unsynced = nil
	}
}

func (c *modelConnection) endChannels() {
	for _, i := range c.random.Perm(len(c.own)) {
		c.own[i].end()
	}
}

func (*modelConnection) Location() (string, string)              { return "model:5672", "/" }
func (*modelConnection) User(context.Context) (string, bool)     { return "guest", false }
func (*modelConnection) Cluster(context.Context) (string, error) { return "model", nil }
func (*modelConnection) Close()                                  {}

func (*modelConnection) Accepts(source.Risk) bool                             { return false }
func (*modelConnection) ShareConnections(map[any]io.Closer)                   {}
func (*modelConnection) PrepareToHold(context.Context, string)                {}
func (*modelConnection) PrepareToSend(context.Context)                        {}
func (*modelConnection) MayPublish(context.Context, string, string) bool      { return false }
func (*modelConnection) DelaysRetries(context.Context, string) routing.Answer { return routing.No }
func (*modelConnection) Routing(context.Context) *routing.Model               { return routing.New(routing.Facts{}) }
func (*modelConnection) FreshRouting(context.Context) *routing.Model {
	return routing.New(routing.Facts{})
}

func (*modelConnection) AckStatistics(context.Context, string) (ackproof.Statistics, bool) {
	return ackproof.Statistics{}, false
}

func (*modelConnection) DepthDuring(_ context.Context, _ string, work func()) (action.Depth, error) {
	work()
	return action.Depth{}, nil
}

func (*modelConnection) Bound(context.Context, string, string) []string { return nil }

func (*modelConnection) DeadLettering(context.Context, string) (action.DeadLettering, error) {
	return action.DeadLettering{}, nil
}

func (*modelConnection) Content(context.Context, string) action.Content { return action.Content{} }

func (*modelConnection) MissingPermission(context.Context, action.Route) (string, error) {
	return "", nil
}

func (c *modelConnection) Depth(_ context.Context, queue string) (action.Depth, error) {
	if c.lost {
		return action.Depth{}, errConnectionLost
	}
	d := action.Depth{Counted: true}
	if queue == dlq {
		d.Consumers = int64(c.consumers())
	}
	d.Ready = int64(len(c.ready[queue]))
	return d, nil
}

func (c *modelConnection) Target(ctx context.Context, queue string) (t action.Target, err error) {
	t = action.Target{Room: math.MaxInt64, RoomBytes: math.MaxInt64, LimitKnown: !c.limit.hidden, ExactDepth: true}
	t.Depth, err = c.Depth(ctx, queue)
	if queue != work || c.limit.messages == 0 || c.limit.hidden {
		return t, err
	}
	free := int64(c.limit.messages) - t.Depth.Ready
	t.Overflow = c.limit.overflow
	switch {
	case !c.limit.inBytes:
		t.Room = free
	case t.Depth.Ready > 0 && c.random.IntN(3) == 0: // the statistics lag
		t.RoomBytes, t.UsageUnknown = 0, true
	default:
		t.RoomBytes = free * bodyBytes
	}
	return t, err
}

func (m message) header() []byte {
	table := encode.Table(func(e *encode.Encoder) {
		e.Str("NServiceBus.FailedQ", m.origin())
		e.Int32("g", int32(m.group())) // #nosec G115 -- below 5
	})
	return wire.AppendContentHeaderPayload(nil, bodyBytes, wire.Property{Name: "headers", Raw: table})
}

func parseMessage(body []byte) message {
	n, _ := strconv.Atoi(string(body))
	return message(n)
}

type modelHeld struct {
	settler
	set    *unacked.Set
	status source.Status
}

func (h modelHeld) Status() source.Status { return h.status }
func (h modelHeld) KeepFrom(tag uint64)   { h.set.KeepFrom(tag) }
func (h modelHeld) Requeued() int         { return h.set.Requeued() }
func (modelHeld) Warnings() []string      { return nil }

func (modelHeld) YieldToWorkers() func() { return func() {} }

func (modelHeld) ReadArrivals(context.Context, action.Writer) (bool, error) { return false, nil }

// Hold spreads the deliveries over blocks or channels, and over subscriptions, of random sizes.
func (c *modelConnection) Hold(ctx context.Context, _ string, w action.Writer, use func(context.Context, action.Held) error) error {
	if c.lost {
		return errConnectionLost
	}
	ctx, c.lose = context.WithCancelCause(ctx)
	defer c.lose(nil)
	defer c.endChannels()
	kind := unacked.Classic
	if c.quorum {
		kind = oneOf(c.random, unacked.Quorum, unacked.QuorumFreeNack)
	}
	status := source.Status{Consumers: uint64(c.consumers()), ObservedAt: time.Now()} // #nosec G115 -- a count
	ch := c.open()
	set := unacked.NewSet(kind, ch)
	all := c.ready[dlq]
	c.ready[dlq], c.returned = nil, 0
	inBlocks := !c.quorum || c.random.IntN(2) == 0
	if inBlocks {
		set.RequeueInBlocks(1 + c.random.IntN(len(all)/4+1))
	}
	for rest, i := all, 0; len(rest) > 0; i++ {
		if !inBlocks && i > 0 && c.random.IntN(2) == 0 {
			ch = c.open()
			set.Extend(ch)
		}
		n, tag := min(len(rest), 1+c.random.IntN(len(all))), strconv.Itoa(i)
		ch.deliver(tag, rest[:n], !c.quorum && n == len(rest))
		set.Add(tag, n, !c.quorum && n == len(rest))
		rest = rest[n:]
	}
	for _, s := range all {
		status.Stored++
		w.Begin(&wire.Delivery{
			DeliveryTag: status.Stored, Redelivered: s.redelivered, RoutingKey: []byte(dlq), Header: s.header(), BodySize: bodyBytes,
		}, time.Now())
		w.Body(s.body())
		w.Commit()
	}
	if kind == unacked.Quorum {
		if err := set.KeepSubscribed(); err != nil {
			return err
		}
	}
	held := modelHeld{c.newHeld(set, c.own), set, status}
	err := use(ctx, held)
	return cmp.Or(err, held.Requeue())
}

func (c *modelConnection) open() *modelChannel {
	ch := &modelChannel{conn: c, active: map[string]bool{}}
	c.own, c.channels = append(c.own, ch), append(c.channels, ch)
	return ch
}

func (c *modelConnection) Send(_ context.Context, route action.Route, messages iter.Seq[action.Message], tell func(routereport.Outcome)) (err error) {
	if c.lost {
		return errConnectionLost
	}
	o := routereport.Outcome{Index: -1}
	for m := range messages {
		o = routereport.Outcome{Index: o.Index + 1, Fate: routereport.Confirmed}
		switch {
		case err != nil:
			o.Fate = routereport.Unsent
		case c.cut:
			o.Fate, err = routereport.Unanswered, errConnectionLost
			if !c.lost && c.random.IntN(2) == 0 {
				c.enqueue(route.Queue, parseMessage(m.Body))
			}
		case !c.enqueue(route.Queue, parseMessage(m.Body)):
			o.Fate = routereport.Refused
			o.Reason = "basic.nack"
			o.ByTarget = true
		}
		tell(o)
	}
	return err
}
