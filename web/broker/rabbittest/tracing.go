package rabbittest

import (
	"net/http"
	"testing"
)

// TraceOn switches the firehose on in a virtual host until the test ends, as rabbitmqctl trace_on does.
func (n *Node) TraceOn(tb testing.TB, vhost string) {
	tb.Helper()
	n.SwitchTracing(func() { n.Do(tb, http.MethodPut, "vhosts/"+vhost, map[string]any{"tracing": true}) })

	// The flag outlives a deleted virtual host, so a repeated test would begin with it.
	tb.Cleanup(func() {
		if n.processes != nil {
			n.SwitchTracing(func() { _ = n.API(http.MethodPut, "vhosts/"+vhost, map[string]any{"tracing": false}, nil) })
		}
	})
}

// SwitchTracing runs change, which switches tracing on or off, while no other test does so on this node.
//
// RabbitMQ 3.10 keeps one list of a node's traced virtual hosts, and rewrites it without a lock. Of two changes at the
// same time one is lost, although they are for different virtual hosts.
func (n *Node) SwitchTracing(change func()) {
	n.tracing.Lock()
	defer n.tracing.Unlock()

	change()
}
