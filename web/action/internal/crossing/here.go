package crossing

import (
	"net"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/query"
)

const (
	defaultPort = "5672"
	// rootPath matches the paths of a URI that stand for the virtual host "/".
	rootPath = `(/%2[fF])?`
)

// Here is the site whose queue is read.
type Here struct {
	// Nodes are the broker's addresses as HOST:PORT, separated by commas.
	Nodes string
	// Cluster is "" if the broker tells no name.
	Cluster string
	VHost   string
}

// withinOneSite is true if both ends of the latest shovel are the same virtual host of the same broker.
//
// With a port other than the default, localhost may be a tunnel, or a second broker on the shovel's machine. Our own
// port and virtual host therefore count only if our cluster has run the shovel.
func (h Here) withinOneSite() string {
	const (
		source      = shovelHeader + "[0].src-uri"
		destination = shovelHeader + "[0].dest-uri"
		cluster     = shovelHeader + "[0].shovelled-by"
	)
	bothMatch := func(ports []string, path string) string {
		anyPort := "(:" + strings.Join(ports, ")?(:") + ")?"
		isLocal := " MATCHES " + query.Text(`^amqp://(localhost)?(127\.0\.0\.1)?`+anyPort+path+`$`)
		return source + isLocal + " AND " + destination + isLocal
	}

	byDefaults := bothMatch([]string{defaultPort}, rootPath)
	ways := []string{source + " = " + destination, byDefaults}
	if byOurs := bothMatch(h.ports(), h.path()); h.Cluster != "" && byOurs != byDefaults {
		ways = append(ways, cluster+" = "+query.Text(h.Cluster)+" AND "+byOurs)
	}
	return anyOf(ways...)
}

// ports includes the default, which is the broker's own port if we reach it through a tunnel.
func (h Here) ports() []string {
	ports := []string{defaultPort}
	for node := range strings.SplitSeq(h.Nodes, ",") {
		if _, port, err := net.SplitHostPort(node); err == nil && !slices.Contains(ports, port) {
			ports = append(ports, port)
		}
	}
	return ports
}

// path returns the regular expression for the virtual host in a URI.
func (h Here) path() string {
	if h.VHost == "/" {
		return rootPath
	}
	return regexp.QuoteMeta("/" + url.PathEscape(h.VHost))
}
