package conversation

import (
	"context"
	"errors"
	"maps"
	"slices"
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

// Filter writes the filter for a conversation: the matches of written, the messages that have one of start's ids, and the
// request or reply of each. written may be "", start the zero Message, and d nil for each source's own dialect.
func Filter(ctx context.Context, v sources.View, d *fieldtable.Dialect, written string, start archive.Message) (string, error) {
	given, err := query.Compile(written)
	if err != nil {
		return "", err
	}

	r := newReader(v, d)
	f := &filter{start: []string{given.String()}} // that has no comment, which would swallow the rest
	if !start.IsZero() {
		if err := r.addIDs(ctx, f, start); err != nil {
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

	_, err = r.addCalls(ctx, f, r.appearances(found.Messages[:min(len(found.Messages), MaxMessages)]))
	return f.String(), err
}

func (r *reader) addIDs(ctx context.Context, f *filter, m archive.Message) error {
	start := r.appearances([]archive.Message{m})
	own := &start[0].ids

	if own.trace != "" {
		f.start = append(f.start, query.Anywhere(own.trace))
	}
	f.start = append(f.start, oneOf("$message_id", []string{own.message}))

	// Outside a call, no key could tell strangers apart.
	inCall, err := r.addCalls(ctx, f, start)
	if !inCall {
		f.correlations = append(f.correlations, own.correlation)
	}
	return err
}

// addCalls adds the calls that the matches are in, and reports whether there is any. That of a request is added before its
// reply is there, so that a reload finds it.
func (r *reader) addCalls(ctx context.Context, f *filter, matches []appearance) (inCall bool, err error) {
	others, _, err := r.counterparts(ctx, matches)
	if err != nil {
		return false, err
	}

	var calls []appearance // each with the id and the reply_to of its request
	known := slices.Concat(matches, others)
	for _, m := range matches {
		if m.correlation != "" && m.replyTo != "" {
			calls = append(calls, m)
		}
		if at := slices.IndexFunc(known, func(request appearance) bool { return m.mayAnswer(&request.ids) }); at >= 0 {
			calls = append(calls, known[at])
		} else if m.correlation != "" && isDirectReply(m.key) {
			m.replyTo = m.key
			calls = append(calls, m)
		}
	}

	isShared, err := r.sharedIDs(ctx, calls)
	for _, call := range calls {
		f.add(&call, isShared[call.correlation])
	}
	return len(calls) > 0, err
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
			inOtherTrace := other.trace != call.trace && other.trace != "" && call.trace != ""
			callsSameService := other.exchange == call.exchange && other.key == call.key
			isOtherCall := other.correlation == call.correlation && other.replyTo != "" && !sameReplyTo(other.replyTo, call.replyTo)
			return isOtherCall && (inOtherTrace || callsSameService)
		}
		if !complete || isCounter(call.correlation) || slices.ContainsFunc(requests, isStranger) {
			isShared[call.correlation] = true
		}
	}
	return isShared, err
}

// filter is alternatives, which are joined by OR.
type filter struct {
	start        []string
	correlations []string
	// shared has the correlation ids that need their reply_to, by that.
	shared map[string][]string
}

// add leaves out a call for which a filter has no room. The conversation then says that it is outside.
func (f *filter) add(call *appearance, isShared bool) {
	grown := *f
	if isShared {
		grown.shared = map[string][]string{}
		maps.Copy(grown.shared, f.shared)
		grown.shared[call.replyTo] = append(slices.Clip(f.shared[call.replyTo]), call.correlation)
	} else {
		grown.correlations = append(slices.Clip(f.correlations), call.correlation)
	}

	if len(grown.String()) <= maxFilter {
		*f = grown
	}
}

// maxFilter leaves room for what a page adds to a filter, such as a time range.
const maxFilter = query.MaxSource - 512

func (f *filter) String() string {
	alternatives := append(slices.Clip(f.start), oneOf("$correlation_id", f.correlations))
	for _, replyTo := range slices.Sorted(maps.Keys(f.shared)) {
		key := []string{replyTo}
		inCall := oneOf("$reply_to", key) + " OR " + oneOf("$routing_key", key)
		alternatives = append(alternatives, "("+oneOf("$correlation_id", f.shared[replyTo])+" AND ("+inCall+"))")
	}
	return anyOf(alternatives)
}

// oneOf writes the condition that a property is one of the texts that are not empty, or "" if there is none.
func oneOf(property string, texts []string) string {
	texts = distinct(texts)
	for i, text := range texts {
		texts[i] = query.Literal(text)
	}

	switch len(texts) {
	case 0:
		return ""
	case 1:
		return property + " = " + texts[0]
	}
	return property + " IN (" + strings.Join(texts, ", ") + ")"
}

func anyOf(conditions []string) string { return strings.Join(distinct(conditions), " OR ") }

// distinct returns the texts that are not empty, each once and in their order.
func distinct(texts []string) (kept []string) {
	seen := map[string]bool{"": true}
	for _, text := range texts {
		if !seen[text] {
			seen[text] = true
			kept = append(kept, text)
		}
	}
	return kept
}
