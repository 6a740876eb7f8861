package main

import (
	"net"
	"strconv"
	"sync"

	"github.com/headerglass/headerglass/fieldtable/shellword"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker"
)

// The search for free ports begins at the relay's default, and after the page's, which this explorer usually has.
const (
	firstRelayPort = 5673
	firstPagePort  = 8081
	portsToTry     = 100
)

// relayOffers makes one offer for each broker, and keeps it: the ports are no longer free once the user has run the
// command. The zero value is ready, and safe for concurrent use.
type relayOffers struct {
	mu      sync.Mutex
	offers  map[broker.Endpoint]*source.RelayOffer
	offered map[int]bool // ports
}

// of returns nil if no ports are free.
func (r *relayOffers) of(to broker.Endpoint) *source.RelayOffer {
	r.mu.Lock()
	defer r.mu.Unlock()
	if offer, known := r.offers[to]; known {
		return offer
	}
	if r.offers == nil {
		r.offers = map[broker.Endpoint]*source.RelayOffer{}
		r.offered = map[int]bool{}
	}

	var offer *source.RelayOffer
	amqpPort := r.freePort(firstRelayPort)
	pagePort := r.freePort(firstPagePort)
	if amqpPort != 0 && pagePort != 0 {
		offer = &source.RelayOffer{Command: relayCommand(to, amqpPort, pagePort), Port: amqpPort}
	}
	r.offers[to] = offer
	return offer
}

// freePort returns a port that no other offer has, or 0. It needs mu.
func (r *relayOffers) freePort(first int) int {
	for port := first; port < first+portsToTry; port++ {
		if r.offered[port] {
			continue
		}
		if listener, err := net.Listen("tcp", loopbackAddress(port)); err == nil {
			_ = listener.Close()
			r.offered[port] = true
			return port
		}
	}
	return 0
}

func loopbackAddress(port int) string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(port)) }

func relayCommand(to broker.Endpoint, amqpPort, pagePort int) string {
	command := "headerglass relay"
	for _, flag := range [][2]string{
		{"--listen-amqp", loopbackAddress(amqpPort)},
		{"--listen", loopbackAddress(pagePort)},
		{"--amqp", to.URL},
		{"--ca-file", to.CAFile},
		{"--cert-file", to.CertFile},
		{"--key-file", to.KeyFile},
		{"--server-name", to.ServerName},
	} {
		if name, value := flag[0], flag[1]; value != "" {
			command += " " + name + " " + shellword.Arg(value)
		}
	}
	return command
}
