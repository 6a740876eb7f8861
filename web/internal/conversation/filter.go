package conversation

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/sources"
)

// ErrNoID is returned if there is nothing to start from: no filter, and no id that is not redacted.
var ErrNoID = errors.New("conversation: there is no id to follow")

// HasID reports whether Filter can start from m.
func HasID(m archive.Message, d *fieldtable.Dialect) bool {
	i := idsOf(m.Unwrapped(), d)
	return i.trace != "" || i.message != "" || i.correlation != ""
}

// Filter writes the filter for a conversation: the matches of written, the messages that share an id with start or with
// the other side of its call, and the request, the reply and the other appearances of each. written may be "", start
// the zero Message, and d nil for each source's own dialect.
func Filter(ctx context.Context, v sources.View, d *fieldtable.Dialect, written string, start archive.Message) (string, error) {
	given, err := query.Compile(written)
	if err != nil {
		return "", err
	}

	r := newReader(v, d)
	f := &filter{conditions: []string{given.String()}} // that has no comment, which would swallow the rest
	if !start.IsZero() {
		if err := r.addStart(ctx, f, start); err != nil {
			return "", err
		}
	}
	if f.String() == "" {
		return "", ErrNoID
	}

	q := sources.Query{Dialect: d}
	if q.Filter, err = query.Compile(f.String()); err != nil {
		return "", err
	}
	found, err := r.oldest(ctx, q)
	if err != nil {
		return "", err
	}

	near, err := r.surroundingsOf(ctx, found.Messages[:min(len(found.Messages), MaxMessages)])
	if err != nil {
		return "", err
	}
	for _, e := range near.matches {
		if slices.ContainsFunc(near.appearancesOf(e), isOutside) {
			near.addAppearances(f, e)
		}
	}
	_, err = r.addCalls(ctx, f, near)
	return f.String(), err
}

// surroundings is some messages, and those that share a message id or a call with one of them.
type surroundings struct {
	matches, all []*Entry
	// hasAllNamesakes is set if every message with the message id of a match was found.
	hasAllNamesakes bool
}

func isOutside(e *Entry) bool { return e.outside }

func (r *reader) surroundingsOf(ctx context.Context, messages []archive.Message) (*surroundings, error) {
	matches := r.appearances(messages)
	inCalls, _, err := r.counterparts(ctx, matches)
	if err != nil {
		return nil, err
	}

	namesakes, complete, err := r.lookUp(ctx, matches, func(some []appearance) string {
		var messageIDs []string
		for _, a := range some {
			messageIDs = append(messageIDs, a.ids.message)
		}
		return oneOf("$message_id", messageIDs)
	})

	all := entriesOf(matches, slices.Concat(inCalls, namesakes))
	pair(all)
	return &surroundings{matches: slices.DeleteFunc(slices.Clone(all), isOutside), all: all, hasAllNamesakes: complete}, err
}

func (s *surroundings) where(is func(*Entry) bool) []*Entry {
	return slices.DeleteFunc(slices.Clone(s.all), func(e *Entry) bool { return !is(e) })
}

// appearancesOf includes e. Without a message id, no filter could select the others.
func (s *surroundings) appearancesOf(e *Entry) []*Entry {
	return s.where(func(other *Entry) bool { return other == e || (e.message != "" && other.isAppearanceOf(e)) })
}

// addStart adds the ids of a message. It takes the trace ids of its whole call and of all appearances, since a reply or
// a retry often has none.
func (r *reader) addStart(ctx context.Context, f *filter, m archive.Message) error {
	near, err := r.surroundingsOf(ctx, []archive.Message{m})
	if err != nil {
		return err
	}
	own := near.matches[0]
	own.outside = true // no filter selects it yet

	same := near.appearancesOf(own)
	otherSide := near.where(func(e *Entry) bool { return e == own.Request || slices.Contains(same, e.Request) })
	for _, e := range slices.Concat(same, otherSide) {
		if e.trace != "" {
			f.addCondition(query.Anywhere(e.trace))
		}
	}
	near.addAppearances(f, own)

	// Outside a call, no key could tell strangers apart.
	inCall, err := r.addCalls(ctx, f, near)
	if !inCall {
		f.addCorrelationID(own.correlation)
	}
	return err
}

// addAppearances selects a message by its message id, and leaves out other messages that have the same.
func (s *surroundings) addAppearances(f *filter, e *Entry) {
	if e.message == "" {
		return
	}

	same := s.appearancesOf(e)
	hasID := oneOf("$message_id", []string{e.message})
	namesakes := s.where(func(other *Entry) bool { return other.message == e.message })
	switch {
	case len(namesakes) > len(same), !s.hasAllNamesakes:
		f.addCondition(allOf(hasID, "("+placesOf(same)+")"))
	case isCounter(e.message): // another publisher may count up to it later
		size := fmt.Sprint("$size = ", e.appearances[0].message.BodySize())
		f.addCondition(allOf(hasID, size, oneOf("$reply_to", []string{e.replyTo})))
	default:
		f.addMessageID(e.message)
	}
}

// placesOf writes the condition that a message is one of those that are stored for the entries.
func placesOf(entries []*Entry) string {
	seqs := map[string][]string{}
	for _, e := range entries {
		for _, a := range e.appearances {
			name := a.stored.Origin().Source
			seqs[name] = append(seqs[name], strconv.FormatUint(a.stored.Seq(), 10))
		}
	}

	var places []string
	for _, name := range slices.Sorted(maps.Keys(seqs)) {
		places = append(places, oneOf("$source", []string{name})+" AND $seq IN ("+strings.Join(seqs[name], ", ")+")")
	}
	return anyOf(places)
}

// addCalls adds the calls of the matches that the filter does not select whole, and reports whether there is any. That
// of a request is added before its reply is there, so that a reload finds it.
func (r *reader) addCalls(ctx context.Context, f *filter, near *surroundings) (inCall bool, err error) {
	var calls []appearance // each with the correlation id and the reply_to of its request
	for _, e := range near.matches {
		requests := near.requestsOf(e)
		inCall = inCall || len(requests) > 0 || e.IsReply
		if len(requests) == 0 && e.IsReply { // a direct reply, whose key is the reply_to
			call := e.appearances[0]
			call.replyTo = call.key
			calls = append(calls, call)
		}

		for _, request := range requests {
			if near.addCall(f, request) {
				calls = append(calls, request.appearances[0])
			}
		}
	}

	isShared, err := r.sharedIDs(ctx, calls)
	for _, call := range calls {
		key := []string{call.replyTo}
		if isShared[call.correlation] {
			f.addKeyed(call.correlation, "("+oneOf("$reply_to", key)+" OR "+oneOf("$routing_key", key)+")")
		} else {
			f.addCorrelationID(call.correlation)
		}
	}
	return inCall, err
}

// requestsOf returns those that e may answer, and e if it is one. Some clients put a reply_to on their replies too.
func (s *surroundings) requestsOf(e *Entry) []*Entry {
	return s.where(func(request *Entry) bool {
		if request == e {
			return e.IsRequest && (!e.IsReply || e.mayHaveReply)
		}
		return request == e.Request || (e.Request == nil && e.mayAnswer(&request.ids))
	})
}

// addCall adds a call whose reply has the request's message id, and reports whether its correlation id is needed.
func (s *surroundings) addCall(f *filter, request *Entry) (byCorrelationID bool) {
	replies := s.where(func(e *Entry) bool { return e != request && e.mayAnswer(&request.ids) })
	if len(replies) > 0 && !request.outside && !slices.ContainsFunc(replies, isOutside) {
		return false
	}

	hasMessageID := func(reply *Entry) bool { return reply.correlation != request.correlation }
	if request.correlation != "" && !slices.ContainsFunc(replies, hasMessageID) {
		return true
	}

	if request.outside {
		s.addAppearances(f, request)
	}
	if request.message != "" && (request.replyTo != directReplyTo || !isCounter(request.message)) {
		f.addKeyed(request.message, isKeyOfReply(request.replyTo))
	}
	return slices.ContainsFunc(replies, func(reply *Entry) bool { return !hasMessageID(reply) })
}

// sharedIDs returns the correlation ids that unrelated calls have too. One id for a whole chain of calls is not among them.
func (r *reader) sharedIDs(ctx context.Context, calls []appearance) (map[string]bool, error) {
	requests, complete, err := r.lookUp(ctx, calls, func(some []appearance) string {
		var unique []string
		for _, call := range some {
			if !isCounter(call.correlation) {
				unique = append(unique, call.correlation)
			}
		}
		return oneOf("$correlation_id", unique)
	})

	isShared := map[string]bool{}
	for _, call := range calls {
		isStranger := func(other appearance) bool {
			callsSameService := other.exchange == call.exchange && other.key == call.key
			isOtherCall := other.correlation == call.correlation && other.replyTo != "" && !sameReplyTo(other.replyTo, call.replyTo)
			return isOtherCall && (other.inOtherTrace(&call.ids) || callsSameService)
		}
		if !complete || isCounter(call.correlation) || slices.ContainsFunc(requests, isStranger) {
			isShared[call.correlation] = true
		}
	}
	return isShared, err
}
