package dial

import (
	"cmp"
	"crypto/x509"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strconv"
)

// ManagementClient returns the client for the management API.
func (d *Dialer) ManagementClient() *http.Client {
	client := &http.Client{Timeout: d.dialTimeout}
	if d.base != nil || d.caFile != "" || d.certFile != "" || d.serverName != "" {
		client.Transport = managementTransport{d}
	}
	return client
}

// managementTransport uses the TLS settings of the broker, and reads their files for each request.
type managementTransport struct{ *Dialer }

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
	t.ServerName = host
	if m.serverName != "" && (onBroker || !m.secure) {
		verifyAs(t, host, m.serverName)
	}
	transport.TLSClientConfig = t
	return transport.RoundTrip(r)
}

// ManagementCandidates returns where the API usually is. Nodes that share a host, and containers, mostly
// keep RabbitMQ's distance of 10,000 between the two ports. Hosted brokers use 443.
func (d *Dialer) ManagementCandidates() (urls []string) {
	const distance, highest = 10_000, 65_535
	node := d.nodes[d.at]
	scheme, ports := "http", []int{node.port + distance, 15672}
	if d.secure {
		scheme, ports = "https", []int{node.port + distance, 15671, 443}
	}
	for _, port := range slices.Compact(ports) {
		if port <= highest {
			urls = append(urls, scheme+"://"+net.JoinHostPort(node.host, strconv.Itoa(port)))
		}
	}
	return urls
}

// managementLogin is the login in the management URL, or nil.
func managementLogin(cfg Config) *url.Userinfo {
	u, err := url.Parse(cfg.ManagementURL)
	if err != nil {
		return nil
	}
	return u.User
}

// Authorize adds the current login to a request to the management API, and returns who that is, in words.
// own is the login that the API's URL had at the start; nil: the AMQP login is used.
func (d *Dialer) Authorize(r *http.Request, own *url.Userinfo) (who string, err error) {
	as, err := d.credentials(r.Context())
	switch {
	case err != nil:
		return "", err
	case own != nil:
		own = cmp.Or(as.management, own)
		as.username = own.Username()
		as.password, _ = own.Password()
	case !as.renew.IsZero():
		r.Header.Set("Authorization", "Bearer "+as.password)
		return fmt.Sprintf("the OAuth 2 token of client %q", d.cfg.Tokens.ClientID), nil
	}
	r.SetBasicAuth(as.username, as.password)
	return fmt.Sprintf("user %q", as.username), nil
}
