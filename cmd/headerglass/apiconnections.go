package main

import "net/http"

// keepAPIConnections keeps as many idle connections as the management API gets requests at once. With Go's default of
// two, each queue's look-up would pay for another handshake.
func keepAPIConnections() {
	const parallelRequests = 6
	if transport, ok := http.DefaultTransport.(*http.Transport); ok {
		transport.MaxIdleConnsPerHost = parallelRequests
	}
}
