package rabbittest

import "net/http"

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
