package broker

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net/http"
	"os"
	"slices"
)

// managementClient returns the client for the management API.
func (e *endpoint) managementClient() *http.Client {
	client := &http.Client{Timeout: e.dialTimeout}
	if e.base != nil || e.caFile != "" || e.certFile != "" || e.serverName != "" {
		client.Transport = managementTransport{e}
	}
	return client
}

// managementTransport uses the TLS settings of the broker, and reads their files for each request.
type managementTransport struct{ *endpoint }

// RoundTrip implements http.RoundTripper.
func (m managementTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	transport := &http.Transport{Proxy: http.ProxyFromEnvironment, DisableKeepAlives: true}
	if r.URL.Scheme != "https" {
		return transport.RoundTrip(r)
	}
	t, err := m.tlsFiles()
	if err != nil {
		return nil, err
	}
	// The API is often behind a proxy with a public certificate, also where the broker has a private one.
	if system, err := x509.SystemCertPool(); err == nil && m.caFile != "" {
		if pem, err := os.ReadFile(m.caFile); err == nil && system.AppendCertsFromPEM(pem) {
			t.RootCAs = system
		}
	}
	host := r.URL.Hostname()
	onBroker := slices.ContainsFunc(m.nodes, func(n hostPort) bool { return n.host == host })
	if t.ServerName = host; m.serverName != "" && (onBroker || !m.secure) {
		verifyAs(t, host, m.serverName)
	}
	transport.TLSClientConfig = t
	return transport.RoundTrip(r)
}

// verifyAs makes t accept a certificate of its roots that is for any of the names. "" stands for every name.
func verifyAs(t *tls.Config, names ...string) {
	if t.InsecureSkipVerify {
		return
	}
	t.InsecureSkipVerify = true // VerifyConnection takes its place
	t.VerifyConnection = func(state tls.ConnectionState) (err error) {
		if len(state.PeerCertificates) == 0 {
			return errors.New("the server has sent no certificate")
		}
		options := x509.VerifyOptions{Roots: t.RootCAs, Intermediates: x509.NewCertPool()}
		for _, c := range state.PeerCertificates[1:] {
			options.Intermediates.AddCert(c)
		}
		for _, options.DNSName = range names {
			if _, err = state.PeerCertificates[0].Verify(options); err == nil {
				break
			}
		}
		return err
	}
}
