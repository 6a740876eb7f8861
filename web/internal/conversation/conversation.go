// Package conversation finds the messages that belong together, and says how: which are the same message, and which
// reply answers which request.
//
// A call is a request with its reply. The reply's correlation_id is the request's correlation_id or message_id, and its
// routing key is the request's reply_to. The id alone is not enough: many clients count from 1, or send a constant.
package conversation

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/web/sources"
)

const (
	// MaxMessages is how many stored messages a conversation shows.
	MaxMessages = 200

	// searchTime is longer than a page's, because a conversation cannot go on with its search as a list does.
	searchTime = 3 * time.Second
)

// Conversation is the matches of a filter, oldest first.
type Conversation struct {
	Entries []*Entry
	// Found is the page of the matches.
	Found sources.Page
	// Stopped is set if more messages match, and TimedOut if some were not searched.
	Stopped, TimedOut bool
	// Outside counts the requests and replies of its entries that the filter does not select.
	Outside int
	// Cut is set if the filter has no room for those.
	Cut bool
	// Untraced is set if no entry has a trace id, and the filter follows none of their OtherIDs.
	Untraced bool
	OtherIDs []OtherID
	// Live is set if every entry was seen as it was published, so that the times between them are true.
	Live bool
}

// Entry is one publication, however many queues have stored it.
type Entry struct {
	// Message is its appearance in all traffic, or else where it was stored first.
	Message archive.Message
	// At is when it was received, or the time that it records if Recorded is set.
	At       time.Time
	Recorded bool
	// Queues are those in which it was seen, or which it has reached. Unrouted is set if it is known to have reached none.
	Queues   []string
	Unrouted bool
	// Earlier is the previous appearance of the same message, as before a retry, or nil.
	Earlier *Entry

	IsRequest, IsReply bool
	// Request is what a reply answers. It is nil if that is unknown.
	Request *Entry
	// Unanswered is set if a reply with this request's id would have been seen, and none was.
	Unanswered bool

	ids
	live        bool
	progress    progress
	appearances []appearance
	// mayHaveReply is also set if a reply answers either this request or another.
	mayHaveReply bool
	outside      bool // the filter does not select it
}

// ReplyTime returns how long after its request a reply came, if both were seen live.
func (e *Entry) ReplyTime() (_ time.Duration, ok bool) {
	if e.Request == nil || !e.live || !e.Request.live {
		return 0, false
	}
	return max(e.Message.Received().Sub(e.Request.Message.Received()), 0), true
}

// Of returns the conversation of the oldest matches of q. It looks for their requests and replies whatever the filter
// is, so that a narrow filter does not make a request look unanswered.
func Of(ctx context.Context, v sources.View, q sources.Query) (c Conversation, err error) {
	r := newReader(v, q.Dialect)
	if c.Found, err = r.oldest(ctx, q); err != nil {
		return c, err
	}
	c.Stopped = len(c.Found.Messages) > MaxMessages || c.Found.Cut
	c.TimedOut = !c.Found.Complete && !c.Stopped

	matches := r.appearances(c.Found.Messages[:min(len(c.Found.Messages), MaxMessages)])
	others, complete, err := r.counterparts(ctx, matches)
	if err != nil {
		return c, err
	}

	all := entriesOf(matches, others)
	pair(all)
	for _, e := range all {
		if !e.outside {
			c.Entries = append(c.Entries, e)
			r.locate(e)
			e.Unanswered = complete && r.missesReply(e)
		}
	}

	c.Outside = countOutside(all)
	c.Cut = c.Outside > 0 && isFull(q.Filter.String())
	c.Live = !slices.ContainsFunc(c.Entries, func(e *Entry) bool { return !e.live })
	r.order(c.Entries)
	linkRepeats(c.Entries)
	c.OtherIDs, c.Untraced = otherIDs(c.Entries, q.Filter.String())
	return c, nil
}

func countOutside(all []*Entry) int {
	outside := map[*Entry]bool{}
	for _, reply := range all {
		switch request := reply.Request; {
		case request == nil || request.outside == reply.outside:
		case reply.outside:
			outside[reply] = true
		default:
			outside[request] = true
		}
	}
	return len(outside)
}

// order sorts entries that are in the order of receipt. Backlogs are read in any order, so their own times are better,
// but only if each message has one: the time of reading would put an original after its dead letter.
func (r *reader) order(entries []*Entry) {
	recorded := !slices.ContainsFunc(entries, func(e *Entry) bool {
		return !e.live && !r.scratch.RecordsTime(e.Message, r.dialectOf(e.Message))
	})

	for _, e := range entries {
		e.At = e.Message.Received()
		if e.Recorded = recorded && !e.live; e.Recorded {
			e.At = r.scratch.EventTime(e.Message, r.dialectOf(e.Message))
		}
	}
	slices.SortStableFunc(entries, func(a, b *Entry) int { return cmp.Compare(a.At.UnixMicro(), b.At.UnixMicro()) })

	// Each move puts an entry before one that it precedes. The bound is for headers that contradict each other.
	for i := range entries {
		for range entries {
			at := i + slices.IndexFunc(entries[i:], entries[i].comesAfter)
			if at <= i {
				break
			}

			earlier := entries[at]
			copy(entries[i+1:at+1], entries[i:at])
			entries[i] = earlier
		}
	}
}

// comesAfter reports whether e is later than another, whatever their times say. A retry usually keeps its timestamp.
func (e *Entry) comesAfter(other *Entry) bool {
	isFurther := e.progress != other.progress && e.progress.includes(other.progress)
	return e.Request == other || (isFurther && (!e.live || !other.live) && e.repeats(other))
}
