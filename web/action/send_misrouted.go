package action

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/web/action/internal/journal"
	"github.com/headerglass/headerglass/web/internal/actionplan"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// lostSuffix after the id of an action restores only its Record.Lost.
const lostSuffix = ".lost"

var errMisrouted = errors.New("the bindings changed while messages were sent")

// sentMessages checks what was sent against the next listing of the bindings, where mandatory is not enough.
//
// A confirm only says that some queue has the message. If the target is unbound, that can be the queue of an
// alternate exchange, a new subscriber, or an explorer's temporary queue, and the original is acknowledged by then.
type sentMessages struct {
	unchecked []sentMessage
	// lost may have missed their target. shared have reached it, and may have reached another queue too.
	lost, shared []sentMessage
	others       []string // the queues that either kind may have reached
}

type sentMessage struct {
	*item
	address address
	target  string
	copied  bool // an explorer's temporary queue may have satisfied mandatory
}

func (s *sentMessages) add(it *item, target string) {
	switch r := it.route; {
	case r.kind == byOriginal:
		s.unchecked = append(s.unchecked, sentMessage{it, address{exchange: r.exchange, key: r.key}, target, r.copied})
	case r.kind == byExchange && r.copied:
		s.unchecked = append(s.unchecked, sentMessage{it, address{exchange: ownExchangePrefix + target}, target, true})
	}
}

func (s *sentMessages) check(listing *routing.Model) {
	routes := map[address]routing.Route{}
	s.unchecked = slices.DeleteFunc(s.unchecked, func(m sentMessage) bool {
		if _, known := routes[m.address]; !known {
			routes[m.address] = m.address.route(listing)
		}
		return s.judge(m, routes[m.address], listing)
	})
}

// judge reports whether the listing has settled the question for a message.
func (s *sentMessages) judge(m sentMessage, route routing.Route, listing *routing.Model) bool {
	queues, complete := route.Certain()
	others := slices.DeleteFunc(queues, func(queue string) bool { return queue == m.target })
	// Queues and bindings are listed separately, so a queue that came or went in between may be one of ours.
	torn := slices.ContainsFunc(others, func(queue string) bool {
		_, listed := listing.Queue(queue)
		return listed != yes
	})

	switch reaches := route.Reaches(m.target); {
	case reaches == no && (route.Routed() != no || m.copied || listing.Copies(route)):
		s.lost = append(s.lost, m)
		s.others = appendNew(s.others, others...)
	case reaches == no: // the broker has returned it if it came too late
	case !complete || torn:
		return false
	case len(others) > 0:
		s.shared = append(s.shared, m)
		s.others = appendNew(s.others, others...)
	default:
		return m.state != "" // otherwise it may be routed after this listing
	}
	return true
}

// onlyAcknowledged drops the other messages in place. They are still in their queue, so no binding can have lost them.
func onlyAcknowledged(messages []sentMessage) []sentMessage {
	return slices.DeleteFunc(messages, func(m sentMessage) bool { return m.state != journal.Done })
}

func describeSent(messages []sentMessage) (targets, names string) {
	var queues, all []string
	for _, m := range messages {
		queues = appendNew(queues, m.target)
		all = append(all, m.name)
	}
	return quoted(queues), actionplan.Listed(all)
}

// reportMisrouted checks the last messages that were sent, and names all that a changed binding may have affected.
func (q *queueRun) reportMisrouted(ctx context.Context) {
	sent := &q.bindings.sent
	const listings = 2 // one can be torn
	for i := 0; i < listings && len(onlyAcknowledged(slices.Clone(sent.unchecked))) > 0; i++ {
		q.listBindings(context.WithoutCancel(ctx))
	}

	remark := func(messages []sentMessage, format string) {
		if len(messages) > 0 {
			targets, names := describeSent(messages)
			q.outcome.Remarks = append(q.outcome.Remarks, fmt.Sprintf(format, plural.Of(len(messages), "message"), targets)+names)
		}
	}
	lost := onlyAcknowledged(sent.lost)
	shared := onlyAcknowledged(sent.shared)

	remark(onlyAcknowledged(sent.unchecked), "The bindings could not be listed again, so it is not certain that %s reached queue %s alone: ")
	remark(shared, "Another queue was bound to the exchange, and may also have received %s that reached queue %s: ")
	remark(lost, "A binding was removed while messages were sent, so %s may not have reached queue %s: ")
	if len(lost) > 0 {
		q.outcome.Remarks = append(q.outcome.Remarks, q.offerRestore(lost))
	}

	affected := len(lost)+len(shared) > 0
	if affected && len(sent.others) > 0 {
		q.outcome.Remarks = append(q.outcome.Remarks, "Look for them in queue "+quoted(sent.others)+", to which the exchange now leads.")
	}
	q.misrouted = q.misrouted || affected
	*sent = sentMessages{}
}

// offerRestore records the lines of the messages, so that restoring them duplicates no others.
func (q *queueRun) offerRestore(lost []sentMessage) string {
	for _, m := range lost {
		q.record.Lost = append(q.record.Lost, m.N)
	}
	slices.Sort(q.record.Lost)

	return fmt.Sprintf("Some of them may have arrived. To put just these back into queue %q: headerglass restore %s", q.Queue, q.record.ID+lostSuffix)
}
