package broker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/routereport"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/broker/internal/channels"
	"github.com/headerglass/headerglass/web/broker/internal/dial"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

const (
	// publishFrame is the largest frame where the broker sets no bound, in octets, overhead
	// included.
	publishFrame = 131072
	// underWay is how many messages are sent ahead of the broker's word on them.
	underWay = 64
	// writeBytes is how much is collected for one write. More would keep the broker waiting.
	writeBytes = 32 << 10

	// publisherName is the default name of a connection that does not consume.
	publisherName = "headerglass publish"

	nackReason = "the broker refused it (basic.nack): a target queue is full or unavailable"
)

// Publication is a message to be published byte for byte.
type Publication struct {
	RoutingKey []byte
	// Header is the payload of its content header. No octet of it is changed.
	Header []byte
	Body   []byte // as many octets as Header announces
	// More promises that the next one, or the end, follows without waiting for an outcome. Both may then share a write.
	More bool
}

// Publisher puts messages on one exchange, as they are: no client library encodes a header table.
type Publisher struct {
	dialer       *dial.Dialer
	exchange     string
	closeTimeout time.Duration

	rate    float64
	caveats []caveat
	// inFlight is how many messages may be unconfirmed. routed says that a Router has checked where they go.
	inFlight int
	routed   bool
	// exchangeOf, if set, replaces exchange for the message with an index.
	exchangeOf func(index int) string
	// Blocked, if set, is called when the broker stops reading, with its reason, and with "" when
	// it reads on.
	Blocked func(reason string)

	answers atomic.Uint64 // confirms and nacks

	mu       sync.Mutex
	waiting  map[uint64]*sent // by publishing sequence number: sent, and not settled
	settled  *sync.Cond       // something was settled, or the connection ended
	ended    *Error           // why nothing more comes
	outcomes func(routereport.Outcome)
	accepted accepted
}

// sent is a message that the broker has not settled yet.
type sent struct {
	index    int
	exchange string
	Publication
	returned string              // why the broker returned it; empty: it did not
	ifAcked  routereport.Outcome // what a confirm without a return means
}

// NewPublisher checks cfg, of which it takes the connection's settings and Exchange, where an empty
// name means the default exchange. It sends at most rate messages a second; 0: as fast as the
// broker takes them. It dials nothing.
func NewPublisher(cfg Config, rate float64) (*Publisher, error) {
	cfg.Name = cmp.Or(cfg.Name, publisherName)
	d, err := newDialer(cfg)
	if err != nil {
		return nil, err
	}
	if len(cfg.Exchange) > 255 {
		return nil, configError(errors.New("an exchange name is limited to 255 bytes"))
	}
	if cfg.CloseTimeout <= 0 {
		cfg.CloseTimeout = DefaultCloseTimeout
	}
	p := &Publisher{
		dialer: d, exchange: cfg.Exchange, closeTimeout: cfg.CloseTimeout,
		rate: rate, inFlight: underWay, waiting: make(map[uint64]*sent),
		caveats: caveats(), accepted: accepted{keys: map[string]bool{}, exchanges: map[string]bool{}},
	}
	p.settled = sync.NewCond(&p.mu)
	return p, nil
}

// Target says where messages go, without the password.
func (p *Publisher) Target() string {
	exchange := "the default exchange"
	if p.exchange != "" {
		exchange = fmt.Sprintf("exchange %q", p.exchange)
	}
	return fmt.Sprintf("%s of %s", exchange, p.dialer)
}

func (p *Publisher) explain(raw *dial.Socket, err error) *Error {
	if p.exchangeOf != nil {
		return explain(raw, blamedExchange(err), err)
	}
	return explain(raw, fmt.Sprintf("exchange %q", p.exchange), err)
}

// Publish sends messages, mandatory and with publisher confirms, and tells the outcome of each, in
// the order in which the broker settles them; calls do not overlap. It returns when all are told.
// The error is why the connection could not be opened or ended early; what was refused or returned
// is told as an outcome only. When ctx ends, nothing more is sent.
//
// RabbitMQ closes the channel or the connection at a message that it rejects. A message that it may
// reject travels alone, so that it is the one that is named.
func (p *Publisher) Publish(ctx context.Context, messages iter.Seq[Publication], tell func(routereport.Outcome)) error {
	c, err := dialPublishing(ctx, p.dialer)
	if err != nil {
		return err
	}
	defer c.close(p.closeTimeout)

	if err := c.openChannel(p.dialer.Timeout()); err != nil {
		return p.explain(c.Socket, err)
	}
	if err := p.checkExchange(c.conn, c.Socket); err != nil {
		return err
	}
	return p.publishOn(ctx, c, messages, tell)
}

// publishOn is Publish on an open connection, which must not be used again after an error.
func (p *Publisher) publishOn(ctx context.Context, c *publishConnection, messages iter.Seq[Publication], tell func(routereport.Outcome)) error {
	p.outcomes = tell
	p.ended = nil

	c.publisher.Store(p)
	defer c.publisher.Store(nil)
	if c.ch.IsClosed() { // while there was nobody to tell
		p.end(p.explain(c.Socket, amqp.ErrClosed))
	}
	return p.sendAll(ctx, c, messages)
}

// checkExchange asks on a channel of its own whether the exchange is there: publishing to one that
// is not closes the channel only after the messages were sent.
func (p *Publisher) checkExchange(conn *amqp.Connection, raw *dial.Socket) error {
	if p.exchange == "" {
		return nil
	}
	ch, err := channels.Open(conn)
	if err != nil {
		return p.explain(raw, err)
	}
	// The type is not compared in a passive declaration.
	if err := ch.ExchangeDeclarePassive(p.exchange, "direct", false, false, false, false, nil); err != nil {
		return p.explain(raw, err)
	}
	return ch.Close()
}

func (p *Publisher) sendAll(ctx context.Context, t *publishConnection, messages iter.Seq[Publication]) error {
	frameMax := t.conn.Config.FrameSize
	if frameMax <= 0 {
		frameMax = publishFrame
	}
	// What is under way when ctx ends is waited for, as long as the broker goes on confirming.
	defer context.AfterFunc(ctx, func() {
		afterStall(p.closeTimeout, p.answers.Load, func() {
			p.end(p.interrupted())
			_ = t.Close() // a blocked broker answers no checkTarget
		})
	})()
	var frames []byte
	flush := func() {
		if len(frames) == 0 {
			return
		}
		if err := t.send(frames); err != nil {
			p.end(p.explain(t.Socket, err))
		}
		if frames = frames[:0]; cap(frames) > 4<<20 {
			frames = nil
		}
	}
	var due time.Time
	index := -1
	for m := range messages {
		index++
		if why := unsendable(m, frameMax); why != "" {
			flush()
			p.tell(routereport.Outcome{Index: index, Fate: routereport.Refused, Reason: why})
			continue
		}
		exchange := p.exchange
		if p.exchangeOf != nil {
			exchange = p.exchangeOf(index)
		}
		alone := p.travelsAlone(m, exchange)
		room := min(p.inFlight, reading.Fitting(uint64(len(m.Body)))) - 1
		if alone {
			room = 0
		}
		if !p.hasRoom(room) || p.rate > 0 || !p.routed { // what follows may wait
			flush()
		}
		if ctx.Err() != nil || !p.await(room) || !p.pace(ctx, &due) {
			flush()
			p.tell(routereport.Outcome{Index: index, Fate: routereport.Unsent, Reason: p.why()})
			continue
		}
		target := p.checkTarget(t, m)
		if target.Index = index; target.Fate == routereport.Refused {
			p.tell(target)
			continue
		}
		t.lastTag++
		if !p.expect(t.lastTag, &sent{index: index, exchange: exchange, Publication: m, ifAcked: target}) {
			p.tell(routereport.Outcome{Index: index, Fate: routereport.Unsent, Reason: p.why()})
			continue
		}
		frames = appendPublish(frames, t.confirmChannel(), exchange, m, frameMax)
		if alone || !m.More || len(frames) >= writeBytes {
			flush()
		}
		if alone {
			p.await(0)
		}
	}
	flush()
	if !p.await(0) {
		return p.ended
	}
	if ctx.Err() != nil {
		return p.interrupted()
	}
	return nil
}

// expect notes a message that is about to be sent; false: the connection has ended.
func (p *Publisher) expect(tag uint64, s *sent) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.ended == nil {
		p.waiting[tag] = s
	}
	return p.ended == nil
}

func (p *Publisher) interrupted() *Error {
	return &Error{Kind: KindLost, Msg: "publishing was interrupted", Err: context.Canceled}
}

// unsendable says why a message cannot be published at all; empty: it can.
func unsendable(m Publication, frameMax int) string {
	switch h := wire.ViewContentHeader(m.Header); {
	case len(m.Header) < wire.ContentHeaderFixed || h.ClassID() != wire.ClassBasic:
		return "it has no content header of class basic"
	case h.BodySize() != uint64(len(m.Body)):
		return fmt.Sprintf(`its body has %s and only %d of them %s kept; to send another body, add the member "body" in the export`,
			plural.Of(h.BodySize(), "byte"), len(m.Body), plural.Verb(len(m.Body), "was", "were"))
	case len(m.Header)+wire.FrameOverhead > frameMax:
		return fmt.Sprintf(
			"its content header needs a frame of %d bytes, and the broker's limit is %d",
			len(m.Header)+wire.FrameOverhead, frameMax,
		)
	case len(m.RoutingKey) > 255:
		return "a routing key is limited to 255 bytes"
	}
	return ""
}

// readable reports whether RabbitMQ can read the message's content header. It decides only how a
// message travels.
func readable(m Publication) bool {
	h := wire.ViewContentHeader(m.Header)
	for _, err := range h.All() {
		if err != nil {
			return false
		}
	}
	table, ok := h.HeaderTable()
	return !ok || fieldtable.View(table, fieldtable.RabbitMQ()).Valid() == nil
}

// claimsAnother reports whether the message names another user than the one who publishes it, for
// which RabbitMQ closes the channel (https://www.rabbitmq.com/docs/validated-user-id).
func (p *Publisher) claimsAnother(m Publication) bool {
	user, ok := wire.ViewContentHeader(m.Header).Property("user_id")
	return ok && string(user.Raw) != p.dialer.User()
}

func appendPublish(dst []byte, channel uint16, exchange string, m Publication, frameMax int) []byte {
	const mandatory = 1
	args := make([]byte, 0, 2+1+len(exchange)+1+len(m.RoutingKey)+1)
	args = append(args, 0, 0) // reserved
	args = append(append(args, byte(len(exchange))), exchange...)
	args = append(append(args, byte(len(m.RoutingKey))), m.RoutingKey...)
	args = append(args, mandatory)
	dst = wire.AppendMethod(dst, channel, wire.ClassBasic, wire.MethodBasicPublish, args)
	dst = wire.AppendContentHeader(dst, channel, m.Header)
	return wire.AppendBody(dst, channel, m.Body, frameMax)
}

// hasRoom reports whether await would return at once, and true.
func (p *Publisher) hasRoom(most int) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.ended == nil && len(p.waiting) <= most
}

// await waits until at most n messages are not settled; false: the connection has ended.
func (p *Publisher) await(most int) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	for p.ended == nil && len(p.waiting) > most {
		p.settled.Wait()
	}
	return p.ended == nil
}

// maxLate is how far behind its rate the publisher may be and still catch up.
const maxLate = 100 * time.Millisecond

// pace waits until the next message is due; false: ctx is done.
func (p *Publisher) pace(ctx context.Context, due *time.Time) bool {
	if p.rate <= 0 {
		return true
	}
	now := time.Now()
	if wait := due.Sub(now); wait > 0 {
		timer := time.NewTimer(wait)
		defer timer.Stop()
		select {
		case <-timer.C:
		case <-ctx.Done():
			return false
		}
	}
	if due.Before(now.Add(-maxLate)) {
		*due = now
	}
	*due = due.Add(time.Duration(float64(time.Second) / p.rate))
	return true
}

// end notes the first reason for which nothing more comes. The outcomes are told at once, since the caller
// may be waiting for them before it hands over the next message.
func (p *Publisher) end(e *Error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.ended == nil {
		p.ended = e
		p.giveUp()
	}
	p.settled.Broadcast()
}

func (p *Publisher) why() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.ended == nil {
		return p.interrupted().Msg
	}
	return p.ended.Msg
}

// giveUp tells of what was sent and never settled. A message that was alone under way is the one at
// which the broker ended the connection. The caller holds mu.
func (p *Publisher) giveUp() {
	reply, ok := errors.AsType[*amqp.Error](p.ended.Err)
	rejected := ok && reply.Server && blamesMessage(reply)
	fate := routereport.Unanswered
	switch {
	case len(p.waiting) == 1 && (rejected || ok && reply.Code == amqp.AccessRefused):
		fate = routereport.Refused
	case rejected:
		p.accepted.distrust = true
	}
	for i, tag := range slices.Sorted(maps.Keys(p.waiting)) {
		p.outcomes(routereport.Outcome{
			Index: p.waiting[tag].index, Fate: fate, Reason: p.ended.Msg, Fatal: rejected && i == len(p.waiting)-1,
		})
	}
	clear(p.waiting)
}

func (p *Publisher) tell(o routereport.Outcome) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.outcomes(o)
}

func (p *Publisher) onSettled(tag uint64, multiple, accepted bool) {
	p.answers.Add(1)
	p.mu.Lock()
	defer p.mu.Unlock()
	tags := []uint64{tag}
	if multiple {
		tags = tags[:0]
		for _, t := range slices.Sorted(maps.Keys(p.waiting)) {
			if t <= tag {
				tags = append(tags, t)
			}
		}
	}
	for _, t := range tags {
		s := p.waiting[t]
		if s == nil {
			continue
		}
		delete(p.waiting, t)
		p.accepted.add(s)
		switch {
		case s.returned != "":
			p.outcomes(routereport.Outcome{Index: s.index, Fate: routereport.Returned, Reason: s.returned, ByTarget: true})
		case accepted:
			p.outcomes(s.ifAcked)
		default:
			p.outcomes(routereport.Outcome{Index: s.index, Fate: routereport.Refused, Reason: nackReason, ByTarget: true})
		}
	}
	p.settled.Broadcast()
}
