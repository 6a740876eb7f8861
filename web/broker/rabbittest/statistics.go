package rabbittest

import (
	"net/http"
	"testing"
)

// DefaultStatistics, in Options.Config, restores RabbitMQ's own statistics interval. Other nodes emit every second.
const DefaultStatistics = "collect_statistics_interval = 5000\n"

// ShowsPoller reports whether the statistics have counted several basic.get that found the queue empty.
func (n *Node) ShowsPoller(vhost, queue string) bool {
	const several = 3
	var listed struct {
		Stats struct {
			Empty int `json:"get_empty"`
		} `json:"message_stats"`
	}
	err := n.API(http.MethodGet, "queues/"+vhost+"/"+queue, nil, &listed)
	return err == nil && listed.Stats.Empty >= several
}

// Counters are a queue's totals in the statistics, which lag by seconds.
type Counters struct {
	Published int `json:"publish"`
	// Gets counts each basic.get that has taken a message in manual acknowledgement mode.
	Gets      int `json:"get"`
	EmptyGets int `json:"get_empty"`
	Acked     int `json:"ack"`
}

// Counters returns a queue's totals as an explorer would get them now.
//
// An explorer asks for samples 5 seconds apart. The totals of such a response are those of its latest sample, and so
// are up to 5 seconds older than those of a plain request.
func (n *Node) Counters(tb testing.TB, vhost, queue string) Counters {
	tb.Helper()
	var listed struct {
		Stats Counters `json:"message_stats"`
	}
	const sampled = "?msg_rates_age=60&msg_rates_incr=5"
	if err := n.API(http.MethodGet, "queues/"+vhost+"/"+queue+sampled, nil, &listed); err != nil {
		tb.Fatal(err)
	}
	return listed.Stats
}
