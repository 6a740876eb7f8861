package dial

import (
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/spelled"
)

const (
	// idleConnections is how many requests the management API gets at once.
	idleConnections = 6
	// idleTimeout outlasts the pause between two polls, and ends the connections of a client that was dropped.
	idleTimeout = 30 * time.Second
)

// managementTransport uses the TLS settings of the broker, and no proxy for a guessed API. It keeps its
// connections until one of the TLS files changes.
type managementTransport struct {
	dialer *Dialer

	mu    sync.Mutex
	pools map[string]connectionPool // by origin
}

type connectionPool struct {
	*http.Transport
	tlsChecksum string
}

// RoundTrip implements http.RoundTripper.
func (m *managementTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	d := m.dialer
	hasTLSSettings := d.caFile != "" || d.certFile != "" || d.serverName != "" || d.unnamed
	needsOwnTLS := hasTLSSettings && r.URL.Scheme == "https"
	if !needsOwnTLS && !d.hasProxy(r.URL) {
		return http.DefaultTransport.RoundTrip(r) // short-lived clients share its connections
	}

	pool, err := m.pool(r.URL)
	if err != nil {
		return nil, err
	}
	return pool.RoundTrip(r)
}

// CloseIdleConnections is called by the http.Client's method of that name.
func (m *managementTransport) CloseIdleConnections() {
	m.mu.Lock()
	defer m.mu.Unlock()

	for _, pool := range m.pools {
		pool.CloseIdleConnections()
	}
}

func (m *managementTransport) pool(api *url.URL) (transport *http.Transport, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()

	d := m.dialer
	checksum := d.tlsChecksum()
	if pool, ok := m.pools[origin(api)]; ok {
		if pool.tlsChecksum == checksum {
			return pool.Transport, nil
		}
		pool.CloseIdleConnections()
	}

	transport = &http.Transport{
		MaxIdleConnsPerHost: idleConnections,
		IdleConnTimeout:     idleTimeout,
		TLSHandshakeTimeout: d.dialTimeout,
	}
	if !d.isGuessed(api) {
		transport.Proxy = d.proxy
	}
	if api.Scheme == "https" {
		if transport.TLSClientConfig, err = d.managementTLS(api.Hostname()); err != nil {
			return nil, err
		}
	}

	m.pools[origin(api)] = connectionPool{transport, checksum}
	return transport, nil
}

func origin(u *url.URL) string { return u.Scheme + "://" + u.Host }

// tlsChecksum goes by the files' content, since a renewed file can have the size and the time of the old one.
func (d *Dialer) tlsChecksum() string {
	sum := sha256.New()
	for _, name := range []string{d.caFile, d.certFile, d.keyFile} {
		content, _ := spelled.ReadPEM(name) // tlsFiles reports the error
		_, _ = sum.Write(content)
	}
	return string(sum.Sum(nil))
}

// managementTLS accepts a certificate for the API's host, and what AMQP would accept.
func (d *Dialer) managementTLS(host string) (*tls.Config, error) {
	t, err := d.tlsFiles()
	if err != nil {
		return nil, err
	}
	t.ServerName = host
	brokerRoots := t.RootCAs

	// The API is often behind a proxy with a public certificate, also where the broker has a private one.
	if system, err := x509.SystemCertPool(); err == nil && d.caFile != "" {
		if pem, err := spelled.ReadPEM(d.caFile); err == nil && system.AppendCertsFromPEM(pem) {
			t.RootCAs = system
		}
	}

	forHost := x509.VerifyOptions{Roots: t.RootCAs, DNSName: host}
	switch {
	case d.unnamed && (d.caFile != "" || (d.secure && d.isNode(host))):
		// Without the added roots: anybody can get a public certificate for some name.
		verifyAs(t, forHost, x509.VerifyOptions{Roots: brokerRoots})
	case d.serverName != "" && (d.isNode(host) || !d.secure):
		verifyAs(t, forHost, x509.VerifyOptions{Roots: t.RootCAs, DNSName: d.serverName})
	}
	return t, nil
}
