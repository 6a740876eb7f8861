package dial

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

const (
	amqpPort    = 5672
	amqpTLSPort = 5671
	httpsPort   = 443
	highestPort = 65_535
	// Nodes that share a host, and containers, mostly keep RabbitMQ's distance between AMQP and the management API.
	portDistance = 10_000
)

// usualPorts returns the ports of a broker that has its host to itself. Hosted brokers have their API on 443.
func (d *Dialer) usualPorts() (amqp int, api []int) {
	if d.secure {
		return amqpTLSPort, []int{amqpTLSPort + portDistance, httpsPort}
	}
	return amqpPort, []int{amqpPort + portDistance}
}

// ManagementCandidates returns where the API usually is.
func (d *Dialer) ManagementCandidates() (urls []string) {
	scheme := "http"
	if d.secure {
		scheme = "https"
	}

	node := d.nodes[d.at]
	_, usual := d.usualPorts()
	for _, port := range slices.Compact(append([]int{node.port + portDistance}, usual...)) {
		if port <= highestPort {
			urls = append(urls, scheme+"://"+hostPort{node.host, port}.address())
		}
	}
	return urls
}

// ProxyHint returns a clause to append to "no API answers" if the environment has a proxy for a candidate, or "".
func (d *Dialer) ProxyHint(candidate string) string {
	api, err := url.Parse(candidate)
	if err != nil || !d.hasProxy(api) {
		return ""
	}

	clause := fmt.Sprintf(", and a guessed address is not tried through the proxy in %s_PROXY", strings.ToUpper(api.Scheme))
	return withRemedy(clause, d.cfg.Remedies.NameAPI)
}

func (d *Dialer) hasProxy(api *url.URL) bool {
	proxy, err := d.proxy(&http.Request{URL: api})
	return proxy != nil || err != nil
}

// isGuessed reports whether the API was found on the broker's host, and not named by the user.
func (d *Dialer) isGuessed(api *url.URL) bool {
	return (d.cfg.ManagementURL == "" || d.cfg.SeekManagement) && d.isNode(api.Hostname())
}

func (d *Dialer) isNode(host string) bool {
	return slices.ContainsFunc(d.nodes, func(n hostPort) bool { return strings.EqualFold(n.host, host) })
}

// checkGuess keeps a login from an API that may be another broker's.
//
// A tunnel to production listens on localhost:5673 because a local broker has 5672. That broker also has 15672, and
// only an authenticated request could identify its broker. So only the default credentials, guest:guest, are sent.
func (d *Dialer) checkGuess(api *url.URL, as credentials) error {
	if d.cfg.ManagementURL != "" || as.isDefault() || !d.isLoopback(api.Hostname()) {
		return nil
	}

	port, _ := strconv.Atoi(api.Port()) // every candidate has one
	usualAMQP, usualAPI := d.usualPorts()
	ownsPort := func(n hostPort) bool { return n.host == api.Hostname() && n.port == usualAMQP }
	if !slices.Contains(usualAPI, port) || slices.ContainsFunc(d.nodes, ownsPort) {
		return nil
	}

	problem := fmt.Sprintf("the management API at %s may belong to another broker than %s, so it was not sent the login",
		api.Host, strings.Join(d.Nodes(), ","))
	return errors.New(withRemedy(problem, d.cfg.Remedies.NameAPI))
}

// isLoopback also goes by the last connection, since a tunnel often has the broker's name in /etc/hosts.
func (d *Dialer) isLoopback(host string) bool {
	return d.reachedLoopback.Load() || strings.EqualFold(host, "localhost") || net.ParseIP(host).IsLoopback()
}
