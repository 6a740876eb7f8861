package broker

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/channels"
	"github.com/headerglass/headerglass/web/broker/internal/copyplan"
	"github.com/headerglass/headerglass/web/broker/internal/dial"
	"github.com/headerglass/headerglass/web/broker/internal/leftover"
)

// removalTimeout bounds one request of a removal, after which the next node is tried. It outlasts an election.
const removalTimeout = 4 * time.Second

// possibleBindings are those that the broker may have: from before each bind until an unbind is confirmed. Unlike
// copier.bound, they can be read while the copy's watcher still waits for the management API.
type possibleBindings struct {
	mu   sync.Mutex
	byID map[copyplan.ID]copyplan.Binding
}

func (p *possibleBindings) add(b *copyplan.Binding) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.byID == nil {
		p.byID = map[copyplan.ID]copyplan.Binding{}
	}
	p.byID[b.ID] = *b
}

func (p *possibleBindings) remove(b *copyplan.Binding) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.byID, b.ID)
}

func (p *possibleBindings) clear() {
	p.mu.Lock()
	defer p.mu.Unlock()
	clear(p.byID)
}

func (p *possibleBindings) list() []copyplan.Binding {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Collect(maps.Values(p.byID))
}

// handOverIfLost is told why reading has ended, before anything waits. It does nothing for nil.
func (k *copier) handOverIfLost(e *Error) {
	if k == nil || e == nil {
		return
	}
	if slices.Contains([]source.ErrorKind{KindLost, KindClosed, KindInternal, KindCancelled, KindNotFound}, e.Kind) {
		k.handOver()
	}
}

// leaveBehind provides for a queue that the copy could not delete.
func (k *copier) leaveBehind() {
	k.handOver()
	if k.guarded != "" && !k.deleted && !k.handedOver {
		k.history.left = k.guarded
	}
}

// handOver has the copy's queue removed on another connection, unless it is deleted or the broker deletes it.
func (k *copier) handOver() {
	c := k.s.c
	if !k.s.cluster.outlivesNode.Load() || !k.declared || k.deleted || k.handedOver {
		return
	}

	bindings := k.possible.list()
	switch {
	case len(bindings) == 0 && !k.durable:
		return
	case len(bindings) > 0 && k.guarded != "":
		bindings = []copyplan.Binding{{ID: copyplan.ID{Exchange: k.guarded.outlet()}}}
	}

	cfg := c.cfg.withoutStorage()
	cfg.Name = "headerglass cleanup"
	d, err := newDialer(cfg)
	if err != nil { // a certificate file has gone, so no other connection can be opened either
		c.cfg.Logger.Warn("the temporary queue cannot be removed: "+err.Error(), "queue", k.s.queue)
		return
	}
	d.Reach = c.dialer.Reach

	k.handedOver = true
	c.host.leftovers.Add(leftover.Queue{
		Name: k.s.queue, VHost: d.VHost(), Guarded: k.guarded != "", Bindings: bindings,
		Dial: func(ctx context.Context) (leftover.Conn, error) { return dialForRemoval(ctx, d) },
		Log:  cmp.Or(c.cfg.sharesWith, c).cfg.Logger, // a follower discards the log of its copy
	})
}

// confirmUnbound removes the bindings that are still in doubt, and then tells the remover. At a connection limit, the
// remover cannot find that out, and would warn of nacks without end.
func (k *copier) confirmUnbound() {
	if !k.s.cluster.outlivesNode.Load() {
		return
	}

	for _, b := range k.possible.list() {
		if k.unbind(&b) != nil {
			return
		}
	}
	k.s.c.host.leftovers.MarkUnbound(k.s.queue)
}

// enterHost is called by Run, and leave when that has ended its copy. Sources with Hosts can end long before the process.
func (c *Consumer) enterHost() (leave func()) {
	return c.host.leftovers.Enter(c.cfg.Hosts != nil)
}

// withLeftovers adds the warning about the virtual host's queues, which may be those of a source that was closed.
func (c *Consumer) withLeftovers(s source.Status) source.Status {
	if warning := c.host.leftovers.Warning(); warning != "" && c.cfg.sharesWith == nil {
		s.AddNote(source.NoteLeftQueue, warning)
	}
	return s
}

// removalConn implements leftover.Conn.
type removalConn struct {
	dialer *dial.Dialer
	socket *dial.Socket
	conn   *amqp.Connection
	ch     *amqp.Channel // nil until the first request
}

func dialForRemoval(ctx context.Context, d *dial.Dialer) (leftover.Conn, error) {
	conn, socket, failed := d.DialAny(ctx, nil)
	switch {
	case failed == nil:
		return &removalConn{dialer: d, socket: socket, conn: conn}, nil
	case failed.Kind == KindLogin:
		return nil, leftover.ErrLogin
	case failed.VHostMissing:
		return nil, leftover.ErrNoVHost
	}
	return nil, errorOf(failed)
}

func (r *removalConn) Unbind(ctx context.Context, queue string, b copyplan.Binding) error {
	return r.request(ctx, func() error { return r.ch.QueueUnbind(queue, b.Key, b.Exchange, b.Args) })
}

func (r *removalConn) Delete(ctx context.Context, queue string, guarded bool) error {
	return r.request(ctx, func() error { return deleteCopy(r.ch, queue, guarded) })
}

func (r *removalConn) request(ctx context.Context, send func() error) (err error) {
	ctx, cancel := context.WithTimeout(ctx, removalTimeout)
	defer cancel()
	defer context.AfterFunc(ctx, r.socket.Abandon)()

	if r.ch, err = channels.ReuseOrOpen(r.conn, r.ch); err == nil {
		err = send()
	}

	reply, replied := errors.AsType[*amqp.Error](err)
	switch {
	case err == nil, replied && saysNoQueue(reply):
		return nil
	case isReply(err, amqp.ResourceLocked):
		return leftover.ErrLocked
	case replied && reply.Server && reply.Recover:
		return leftover.ErrRefused
	}
	r.dialer.Failover(KindLost, 0) // this node may be cut off from the others
	return err
}

func (r *removalConn) Close() {
	_ = r.conn.CloseDeadline(time.Now().Add(time.Second))
	_ = r.socket.Close()
}
