package action

import (
	"strings"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
)

// counterHeader counts how often a message was redriven. RabbitMQ's own count starts again each time.
const counterHeader = "x-headerglass-redrives"

// resetForRetry undoes what the broker and the framework have recorded of a failure, so that the consumer sees the
// message as it did the first time. f is nil if the message records no failure.
func (x *execution) resetForRetry(_ archive.Message, f *query.Failure, out *outgoing, edit *splice) (reason string) {
	if f != nil && f.Convention == "easynetq" {
		if err := unwrapEasyNetQ(out); err != nil {
			return "its EasyNetQ wrapper cannot be read: " + err.Error()
		}
	}
	routing := edit.drop
	edit.count, edit.Edits = true, x.Edits
	edit.drop = func(name string) bool {
		return routing(name) || perDelivery(name) || name == "x-death" || name == "x-deduplication-header" ||
			strings.HasPrefix(name, "x-first-death-") || strings.HasPrefix(name, "x-last-death-") || f != nil && f.Resets(name)
	}
	return ""
}
