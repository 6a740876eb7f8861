package kit

import (
	"strings"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// WhyUnreadable says in a few words why none of a queue's messages can be read.
func WhyUnreadable(q source.Queue) string {
	var parts []string
	if q.Unacknowledged > 0 {
		parts = append(parts, Num(q.Unacknowledged)+" held unacked")
	}
	if hidden := q.Hidden.Count(); hidden > 0 {
		parts = append(parts, Num(hidden)+" hidden by the queue")
	}
	return strings.Join(parts, ", ")
}
