package broker

import (
	"context"
	"fmt"
)

// A partition that cuts off the node of the copy's queue harms publishers as that node's death does: on the other side,
// every message that is routed to the queue is nacked. But our connection lives on, so only the management API can
// tell. It counts the nodes that its own node can reach, and its list of queues has those of the others as "down".

// partitionWatch has the numbers of nodes that the management API has reached during a session.
type partitionWatch struct {
	most    int
	checked int // when the queue's state was last listed
}

// checkPartition ends a copy whose node is cut off, which has its queue removed through another host. nodes is 0 if it
// is unknown. A list makes the broker go through all queues, so it asks only when that number has changed.
func (k *copier) checkPartition(ctx context.Context, nodes int) *Error {
	w := &k.partition
	w.most = max(w.most, nodes, k.s.managed.Nodes)
	if nodes == w.most {
		w.checked = nodes
	}

	api := k.s.c.api()
	if api == nil || !k.s.cluster.outlivesNode.Load() || (nodes > 0 && nodes == w.checked) {
		return nil
	}
	down, listed := api.IsDown(ctx, k.s.queue)
	if !listed {
		return nil
	}
	w.checked = nodes

	// To a node that is itself cut off, the queues of the majority are down, and its own are running.
	apiIsCutOff := nodes > 0 && 2*nodes < w.most
	if down == apiIsCutOff {
		return nil
	}
	return &Error{Kind: KindLost, Msg: fmt.Sprintf("the node of the temporary queue %s is cut off from its cluster", k.s.queue)}
}
