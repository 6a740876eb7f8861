package dial

import (
	"errors"
	"net"
	"strconv"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// hostPort is where a node of a cluster is, or a broker that stands alone.
type hostPort struct {
	host string
	port int
}

func (n hostPort) address() string { return net.JoinHostPort(n.host, strconv.Itoa(n.port)) }

// splitNodes takes the second and later host:port out of an AMQP URL that names several nodes. What
// is left is a URL with one host.
func splitNodes(raw string) (one string, others []string) {
	scheme, rest, found := strings.Cut(raw, "://")
	if !found {
		return raw, nil
	}
	end := strings.IndexAny(rest, "/?#")
	if end < 0 {
		end = len(rest)
	}
	begin := strings.LastIndex(rest[:end], "@") + 1
	hosts := strings.Split(rest[begin:end], ",")
	return scheme + "://" + rest[:begin] + hosts[0] + rest[end:], hosts[1:]
}

// readNode reads host:port. Its error does not quote it: it may be a part of a password.
func readNode(scheme, text string) (hostPort, error) {
	uri, err := amqp.ParseURI(scheme + "://" + text)
	if text == "" || err != nil {
		return hostPort{}, errors.New("the AMQP URL names several hosts, and one of them cannot be read: " +
			"they are host:port,host:port, with one user name and password before the first")
	}
	return hostPort{uri.Host, uri.Port}, nil
}

// Nodes returns host:port of each node.
func (d *Dialer) Nodes() []string {
	addresses := make([]string, len(d.nodes))
	for i, n := range d.nodes {
		addresses[i] = n.address()
	}
	return addresses
}

// turns returns the index of each node, beginning with the current one.
func (d *Dialer) turns() []int {
	turns := make([]int, len(d.nodes))
	for i := range turns {
		turns[i] = (d.at + i) % len(d.nodes)
	}
	return turns
}

// sameAtEveryNode reports whether the other nodes would refuse a connection for the same reason.
func sameAtEveryNode(why source.ErrorKind) bool {
	return why == KindLogin || why == KindVHost || why == KindConfig
}

// Failover chooses the node to begin with after a failure, and reports whether to try it at once. tried counts the
// attempts since the last wait.
//
// What one node says of the queue, the others say too, unless it lacks a replica. After a connection that was lost,
// the next node is tried, but not at once: each attempt may have counted a delivery. If no connection was opened,
// DialAny has tried every node already.
func (d *Dialer) Failover(why source.ErrorKind, tried int) (atOnce bool) {
	switch why {
	case KindNoReplica:
		atOnce = tried < len(d.nodes)
	case KindUnreachable, KindDNS, KindTLS, KindTLSName, KindLost, KindClosed, KindInternal:
	default:
		return false
	}
	d.at = (d.at + 1) % len(d.nodes)
	return atOnce
}
