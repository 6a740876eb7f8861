package dial

// Endpoint is how another program reaches the broker. It has no login and no virtual host.
type Endpoint struct {
	// URL has the scheme, and the host and port of the first node.
	URL string
	// The settings of TLS come from the Config or its URL. They are empty without TLS.
	CAFile, CertFile, KeyFile, ServerName string
}

// Endpoint reads only what never changes, so any goroutine may call it.
func (d *Dialer) Endpoint() Endpoint {
	address := d.nodes[0].address()
	if !d.secure {
		return Endpoint{URL: "amqp://" + address}
	}
	return Endpoint{URL: "amqps://" + address, CAFile: d.caFile, CertFile: d.certFile, KeyFile: d.keyFile, ServerName: d.serverName}
}
