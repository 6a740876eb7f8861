package broker

import (
	"context"
	"sync"

	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

// ChangeWatch finds out whether queues have changed since they were read, without reading them. The zero value is
// ready, and safe for concurrent use.
type ChangeWatch struct {
	mu      sync.Mutex
	routers map[string]*Router // by broker, user and virtual host
}

// Check sets Status.Change of each consumer that is not reading its queue, and returns how many it has checked.
func (w *ChangeWatch) Check(ctx context.Context, consumers []*Consumer) (checked int) {
	const keptConnections = 4

	byHost := map[string][]*Consumer{}
	for _, c := range consumers {
		if !c.status.restingSince().IsZero() {
			host := c.initial.URL + " " + c.initial.Username + " " + c.initial.VHost
			byHost[host] = append(byHost[host], c)
			checked++
		}
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	kept := map[string]*Router{}
	for host, resting := range byHost {
		router := w.routers[host]
		delete(w.routers, host)
		if router == nil {
			var err error
			if router, err = NewRouter(resting[0].initial); err != nil {
				continue // New has accepted the same configuration
			}
		}

		checkQueues(ctx, router, resting)
		if len(kept) < keptConnections {
			kept[host] = router
		} else {
			router.Close()
		}
	}
	w.closeAll()
	w.routers = kept
	return checked
}

// Close closes the connections. A later Check opens others.
func (w *ChangeWatch) Close() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.closeAll()
}

func (w *ChangeWatch) closeAll() {
	for _, router := range w.routers {
		router.Close()
	}
	w.routers = nil
}

// checkQueues stops asking a broker that has failed, and marks its other queues as unknown.
func checkQueues(ctx context.Context, router *Router, consumers []*Consumer) {
	var failure error
	for _, c := range consumers {
		since := c.status.restingSince()
		if since.IsZero() {
			continue
		}

		var found reading.QueueCheck
		if failure == nil {
			found, failure = c.checkQueue(ctx, router)
		}
		if ctx.Err() == nil && c.status.checked(since, found) && found.Gone {
			c.markAllLeft()
		}
	}
}

// checkQueue counts over AMQP, which is current. The API adds the counters and a policy's length limit.
func (c *Consumer) checkQueue(ctx context.Context, router *Router) (reading.QueueCheck, error) {
	depth, err := router.Depth(ctx, c.cfg.Queue)
	found := reading.QueueCheck{Counted: depth.Counted, Gone: depth.Gone, Ready: unsigned(int(depth.Ready)), Consumers: depth.Consumers}
	found.Refused = err == nil && !depth.Counted
	if err != nil || depth.Gone {
		return found, err
	}

	var listed struct {
		management.Queue
		Totals struct {
			Publish      int64 `json:"publish"`
			Ack          int64 `json:"ack"`
			DeliverNoAck int64 `json:"deliver_no_ack"`
			GetNoAck     int64 `json:"get_no_ack"`
		} `json:"message_stats"`
	}
	if router.management == nil {
		if c.declared == nil { // each failing declare is a line in the broker's log
			declared, err := router.declaredQueue(ctx, c.cfg.Queue, "x-max-length", "x-overflow")
			if err != nil {
				return found, err
			}
			c.declared = &declared
		}
		listed.Queue = *c.declared
	} else if router.getQueue(ctx, c.cfg.Queue, &listed) && listed.Ready != nil {
		totals := listed.Totals
		found.Counters = &reading.QueueCounters{Published: totals.Publish, Consumed: totals.Ack + totals.DeliverNoAck + totals.GetNoAck}
		found.Empty = depth.Counted && depth.Ready+depth.Consumers+*listed.Ready+listed.Unacknowledged == 0
		if !found.Counted && !depth.Locked && listed.State != "down" { // the user may not declare it passively
			found.Counted = true
			found.Ready = unsigned(int(*listed.Ready + listed.Unacknowledged))
		}
	}

	found.AtLimit = listed.DropsHeadAt(depth.Ready)
	return found, nil
}

func (c *Consumer) markAllLeft() {
	stored := c.cfg.Archive.Snapshot()
	last := stored.Last()
	if count := unsigned(stored.Len()); count != c.Status().Left {
		c.markUnseen(func(seq uint64) bool { return seq <= last }, count)
	}
}

// Unattended reports whether the latest check found no consumer on the queue, and no action has it.
func (c *Consumer) Unattended() bool {
	t := c.status
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.read.Unattended && !t.lent
}
