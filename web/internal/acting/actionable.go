package acting

import (
	"fmt"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/sources"
)

// actionable returns a filter for the stored messages of a source that an action by filter looks for in its queue.
// Copied arrivals are among them, and the plan counts those that are gone. A queue in use that nobody has asked to read
// is left alone.
func actionable(s source.Status) string {
	if onlyCopied(s) {
		return lastSeenInQueue(s)
	}
	return sources.InQueue
}

func onlyCopied(s source.Status) bool { return s.CopiesQueue() && s.GivenBack == 0 }

// lastSeenInQueue returns a filter for the stored messages of a source that can be chosen one by one.
//
// An action finds a message by its content. If a worker has consumed the message, the action could take an identical
// one that nobody chose. That is the usual fate of a traced message, and of a copied one in a queue that is in use.
// These therefore count only after a whole pass, which marks those that have left. Beside a consumer it cannot, so there
// the plan may find fewer messages than were chosen, or an identical one.
func lastSeenInQueue(s source.Status) string {
	delivered := "$consumer_tag = " + query.Text(archive.TraceConsumerTag)
	switch {
	case s.CopiesQueue() || s.OnlySamples() || s.Consumers > 0:
		delivered += " OR $consumer_tag LIKE " + query.Text(source.CopyConsumerTag+"%")
	case s.Following == nil: // holding the queue marks them too
		return sources.InQueue
	}

	seen := fmt.Sprintf("NOT $consumer_tag OR NOT (%s)", delivered)
	if s.Pass.End == source.PassWhole {
		seen += " OR $received < " + query.Text(s.Pass.At.UTC().Format(time.RFC3339Nano))
	}

	return fmt.Sprintf("%s AND (%s)", sources.InQueue, seen)
}
