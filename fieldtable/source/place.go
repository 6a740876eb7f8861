package source

import (
	"net"
	"slices"
	"strings"
)

// Place says which queue a link, a label or an entry of the journal means. A name alone does not: staging and
// production both have orders.dlq. The zero value is for what is at no broker, such as a file.
type Place struct {
	// Cluster is the name with which the broker greets. It is empty if the broker tells none, or has not answered yet.
	Cluster string
	// Hosts are the broker's addresses as host:port, separated by commas. They have no login.
	Hosts string
	VHost string
	// Name is the exact name of a queue or a stream, or with Exchange that of an exchange.
	Name     string
	Exchange bool
}

// BrokerMatch says whether two places are at one broker.
type BrokerMatch int

// The results of a comparison. A greater one is a better match.
const (
	OtherBroker BrokerMatch = iota
	// OnlyHosts is another cluster at the same address, as with a recreated container or a reused tunnel.
	OnlyHosts
	// OnlyCluster is the same broker, reached at another address.
	OnlyCluster
	// SameHosts is the same broker: an address is shared, and no cluster's name contradicts that.
	SameHosts
)

// Same reports whether the brokers count as one.
func (m BrokerMatch) Same() bool { return m >= OnlyCluster }

// CompareBroker knows a broker by its cluster's name, and by its addresses only if a name is missing.
func (p Place) CompareBroker(other Place) BrokerMatch {
	named := p.Cluster != "" && other.Cluster != ""
	sharesHost := ShareHost(strings.Split(p.Hosts, ","), strings.Split(other.Hosts, ","))

	switch {
	case p.Hosts == "" || other.Hosts == "":
		return OtherBroker
	case sharesHost && named && p.Cluster != other.Cluster:
		return OnlyHosts
	case sharesHost:
		return SameHosts
	case named && p.Cluster == other.Cluster:
		return OnlyCluster
	}
	return OtherBroker
}

// Compare is CompareBroker for two places of the same name and virtual host, and otherwise OtherBroker.
func (p Place) Compare(other Place) BrokerMatch {
	if p.VHost != other.VHost || p.Name != other.Name || p.Exchange != other.Exchange {
		return OtherBroker
	}
	return p.CompareBroker(other)
}

// BrokerLabel is what a sentence calls the broker.
func (p Place) BrokerLabel() string {
	if p.Cluster == "" {
		return p.Hosts
	}
	return "cluster " + p.Cluster + " at " + p.Hosts
}

// HostLabel is what a sentence calls the virtual host and its broker.
func (p Place) HostLabel() string { return "virtual host " + p.VHost + " of " + p.BrokerLabel() }

// ShareHost reports whether two lists of host:port have one in common, however it is spelled.
func ShareHost(a, b []string) bool {
	return slices.ContainsFunc(a, func(one string) bool {
		return slices.ContainsFunc(b, func(other string) bool { return CanonicalHost(one) == CanonicalHost(other) })
	})
}

// CanonicalHost makes the usual spellings of one host:port equal.
func CanonicalHost(address string) string {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return address
	}

	host = strings.TrimSuffix(strings.ToLower(host), ".")
	if host == "127.0.0.1" || host == "::1" {
		host = "localhost"
	}
	return net.JoinHostPort(host, port)
}
