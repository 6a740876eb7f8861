package conversation

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/sources"
)

const (
	// maxLookedUp bounds the messages that one conversation reads beside its matches.
	maxLookedUp = 5 * MaxMessages
	// replyPatience is how long a request must have waited before its reply counts as missing.
	replyPatience = 5 * time.Second
)

// reader asks the sources for one conversation.
type reader struct {
	view     sources.View
	dialect  *fieldtable.Dialect // nil: each source's own
	statuses map[*archive.Origin]*sources.Named
	scratch  query.Scratch
}

func newReader(v sources.View, d *fieldtable.Dialect) *reader {
	r := &reader{view: v, dialect: d, statuses: map[*archive.Origin]*sources.Named{}}

	statuses := v.Statuses()
	for i, a := range v.Archives() {
		r.statuses[a.Origin()] = &statuses[i]
	}
	return r
}

func (r *reader) dialectOf(m archive.Message) *fieldtable.Dialect {
	return cmp.Or(r.dialect, r.view.DialectOf(m), fieldtable.Lenient())
}

// oldest returns the oldest matches in their order, with one more than a conversation shows.
func (r *reader) oldest(ctx context.Context, q sources.Query) (sources.Page, error) {
	q.Ascending = true
	q.Limit = MaxMessages + 1
	q.Budget = searchTime
	if q.Over == nil {
		q.Over = make(sources.Position, len(r.view.End()))
	}

	found, err := r.view.Run(ctx, q)
	slices.Reverse(found.Messages)
	return found, err
}

// lookUp returns the matches of a condition on some of the given messages, for all of them. It asks for as many at once as a
// filter has room for. condition returns "" if there is nothing to ask.
func (r *reader) lookUp(ctx context.Context, of []appearance, condition func([]appearance) string) (_ []appearance, complete bool, _ error) {
	var found []archive.Message
	deadline := time.Now().Add(searchTime)

	for complete = true; len(of) > 0 && complete; {
		n := len(of)
		for n > 1 && len(condition(of[:n])) > query.MaxSource {
			n /= 2
		}
		text := condition(of[:n])
		of = of[n:]
		if text == "" {
			continue
		}

		filter, err := query.Compile(text)
		if err != nil {
			return nil, false, err
		}
		page, err := r.view.Run(ctx, sources.Query{
			Filter: filter, Dialect: r.dialect, Limit: maxLookedUp - len(found), Budget: max(time.Until(deadline), time.Millisecond),
		})
		if err != nil {
			return nil, false, err
		}

		found = append(found, page.Messages...)
		complete = page.Next == nil && len(found) < maxLookedUp
	}
	return r.appearances(found), complete, nil
}

// counterparts returns the messages that may be in a call with one of the matches, and the requests that compete with
// those for a reply.
func (r *reader) counterparts(ctx context.Context, matches []appearance) (_ []appearance, complete bool, _ error) {
	return r.lookUp(ctx, matches, func(some []appearance) string {
		var callIDs, addresses, replyKeys []string
		for _, a := range some {
			if a.replyTo != "" {
				callIDs = append(callIDs, a.ids.message)
			}
			if a.correlation != "" || a.replyTo != "" {
				callIDs = append(callIDs, a.correlation)
				addresses = append(addresses, a.replyTo, a.key)
				replyKeys = append(replyKeys, a.replyTo)
			}
		}
		hasID := anyOf([]string{oneOf("$correlation_id", callIDs), oneOf("$message_id", callIDs)})
		if hasID == "" {
			return ""
		}

		inCall := []string{oneOf("$reply_to", append(addresses, directReplyTo)), oneOf("$routing_key", replyKeys)}
		if slices.Contains(replyKeys, directReplyTo) {
			inCall = append(inCall, isKeyOfReply(directReplyTo))
		}
		return "(" + hasID + ") AND (" + anyOf(inCall) + ")"
	})
}

func (r *reader) appearances(stored []archive.Message) []appearance {
	list := make([]appearance, len(stored))
	for i, m := range stored {
		status := r.statuses[m.Origin()]
		a := appearance{stored: m, message: m.Unwrapped(), dialect: r.dialectOf(m), vhost: status.VHost, live: isLive(m, &status.Status)}
		a.inAllTraffic = status.AllTraffic != nil
		a.ids = idsOf(a.message, a.dialect)
		list[i] = a
	}
	return list
}

// isLive reports whether a message was received as it was published, and has not waited in a queue to be read.
func isLive(m archive.Message, s *source.Status) bool {
	switch tag := m.ConsumerTag(); {
	case source.Copied(tag), archive.IsTraceTag(tag), s.AllTraffic != nil, s.Relay != nil, m.Method() == wire.Publish:
		return true
	case s.Following != nil: // what its copy has not brought was read from the queue, some time later
		return false
	case s.Mode == source.Copy:
		return true
	case s.Mode == source.Replay:
		return m.Traced()
	}
	return s.Mode == source.Drain && s.FirstArrival > 0 && m.Seq() >= s.FirstArrival
}

// locate sets the queues of an entry.
func (r *reader) locate(e *Entry) {
	for _, a := range e.appearances {
		reached := r.view.Reached(a.stored)
		e.Queues = append(e.Queues, reached.Queues...)
		if len(reached.Queues) == 0 { // otherwise its source is an exchange, and no queue
			e.Queues = append(e.Queues, r.readFrom(a.stored))
		}
		e.Unrouted = e.Unrouted || reached.Nobody
	}

	e.Queues = distinct(e.Queues)
}

// readFrom returns the queue that had m. Where that is unknown, it returns the source if there are several, or else "".
func (r *reader) readFrom(m archive.Message) string {
	origin := m.Origin()
	status := r.statuses[origin]
	_, single := r.view.Single()

	if m.Traced() {
		queue, delivered := bytes.CutPrefix(m.RoutingKey(), []byte("deliver."))
		if !delivered || isDirectReply(string(queue)) {
			return ""
		}
		return string(queue)
	}

	queue := cmp.Or(origin.Queue, origin.RecordedSource(m.Seq()))
	if queue != "" || single || status.AllTraffic != nil {
		return queue
	}
	return r.view.Label(status.Name)
}

// missesReply reports whether e is a request whose reply would have been seen by now.
func (r *reader) missesReply(e *Entry) bool {
	// A slash is how Spring names an exchange with a key, and a reply to that has another key.
	cannotTell := e.correlation == "" || e.replyTo == directReplyTo || (strings.Contains(e.replyTo, "/") && !isDirectReply(e.replyTo))
	if !e.IsRequest || e.IsReply || e.mayHaveReply || cannotTell {
		return false
	}

	return slices.ContainsFunc(e.appearances, func(a appearance) bool {
		return !a.isCeleryTask() && r.sawAllSince(&r.statuses[a.stored.Origin()].Status, a.stored.Received())
	})
}

// sawAllSince reports whether a source has every publication from a request on, for long enough. Eviction takes the oldest
// messages first, so it has taken none that came after one which is still stored.
func (r *reader) sawAllSince(s *source.Status, request time.Time) bool {
	if s.AllTraffic == nil || s.AllTraffic.TracedSince.IsZero() || s.AllTraffic.TracedSince.After(request) {
		return false
	}

	hasGap := slices.ContainsFunc(s.Gaps, func(g source.Gap) bool { return !g.To.Before(request) })
	if hasGap || (s.History != nil && s.History.Lost > 0) || (s.ReadAt.IsZero() && !s.State.Ready()) {
		return false
	}
	return cmp.Or(s.ReadAt, r.view.Time()).Sub(request) >= replyPatience
}
