package broker

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
	"unicode/utf8"

	amqp "github.com/rabbitmq/amqp091-go"
)

// endpoint is where and as whom to connect. It prints without its password.
type endpoint struct {
	secure bool
	nodes  []hostPort // of one cluster, at least one
	// at is the node that is connected to, or is tried next. It belongs to who connects.
	at                 int
	vhost              string
	username, password string
	urlPassword        string      // not used where another one was given, but as secret
	mechanisms         []mechanism // to log in with, the best first
	caFile             string
	certFile, keyFile  string
	serverName         string // that the certificate must have; empty: the node's host
	heartbeat          time.Duration
	dialTimeout        time.Duration
	base               *tls.Config
	unnamed            bool // server_name_indication=disable: no name is sent, and none is verified

	cfg    Config // for reading the credentials again
	latest atomic.Pointer[credentials]
}

// newEndpoint reads the URL and what the configuration adds to it. Its errors never quote the URL,
// which may hold a password.
func newEndpoint(cfg Config) (*endpoint, error) {
	if strings.TrimSpace(cfg.URL) == "" {
		return nil, errors.New("no AMQP URL is given")
	}
	one, others := splitNodes(cfg.URL)
	u, err := url.Parse(one)
	if err != nil {
		return nil, errors.New(
			"the AMQP URL cannot be read; in user name and password the characters : / ? # @ % must be percent-encoded",
		)
	}
	if u.Scheme != "amqp" && u.Scheme != "amqps" {
		return nil, errors.New("the AMQP URL must begin with amqp:// or amqps://")
	}
	if err := oneAddress(u); err != nil {
		return nil, err
	}
	// The library's reading of the URL is the one RabbitMQ documents; its error texts may quote the
	// URL.
	uri, err := amqp.ParseURI(one)
	if err != nil {
		return nil, errors.New("the AMQP URL cannot be read: check the port, the vhost and the query parameters")
	}
	e := &endpoint{
		secure:      uri.Scheme == "amqps",
		nodes:       []hostPort{{uri.Host, uri.Port}},
		vhost:       uri.Vhost,
		username:    uri.Username,
		password:    uri.Password,
		urlPassword: uri.Password,
		caFile:      first(cfg.CAFile, uri.CACertFile),
		certFile:    first(cfg.CertFile, uri.CertFile),
		keyFile:     first(cfg.KeyFile, uri.KeyFile),
		serverName:  first(cfg.ServerName, uri.ServerName),
		heartbeat:   cfg.Heartbeat,
		dialTimeout: cfg.DialTimeout,
		base:        cfg.TLS,
		cfg:         cfg,
	}
	if cfg.ServerName == "" && uri.ServerName == "disable" {
		e.serverName, e.unnamed = "", true
	}
	for _, other := range others {
		n, err := readNode(u.Scheme, other)
		if err != nil {
			return nil, err
		}
		e.nodes = append(e.nodes, n)
	}
	if cfg.Username != "" {
		e.username = cfg.Username
		if u.User == nil {
			e.password = ""
		}
	}
	if cfg.Password != "" {
		e.password = cfg.Password
	}
	if s := u.Query().Get("heartbeat"); s != "" && cfg.Heartbeat == 0 {
		seconds, _ := strconv.Atoi(s) // ParseURI has checked it
		e.heartbeat = time.Duration(seconds) * time.Second
	}
	if cfg.DialTimeout == 0 && uri.ConnectionTimeout > 0 {
		e.dialTimeout = time.Duration(uri.ConnectionTimeout) * time.Millisecond
	}
	if e.heartbeat == 0 {
		e.heartbeat = DefaultHeartbeat
	}
	if e.dialTimeout <= 0 {
		e.dialTimeout = DefaultDialTimeout
	}
	asked := strings.FieldsFunc(cmp.Or(cfg.SASL, strings.Join(uri.AuthMechanism, ",")), func(c rune) bool { return c == ',' })
	if cfg.Tokens != nil {
		if err := cfg.Tokens.check(); err != nil {
			return nil, err
		}
		if e.username, e.password = cmp.Or(cfg.Username, cfg.Tokens.ClientID), ""; len(asked) == 0 {
			asked = []string{string(saslPlain)}
		}
	}
	named := u.User != nil || cfg.Username != ""
	if e.mechanisms, err = chooseMechanisms(asked, e.secure && e.certFile != "", named); err != nil {
		return nil, err
	}
	if (e.certFile == "") != (e.keyFile == "") {
		return nil, errors.New("a client certificate needs both its certificate file and its key file")
	}
	encrypts := e.secure || strings.HasPrefix(strings.ToLower(cfg.ManagementURL), "https:")
	if !encrypts && (cfg.TLS != nil || cfg.CAFile != "" || cfg.CertFile != "" || cfg.ServerName != "") {
		return nil, errors.New("TLS settings are given but the URL is amqp://: use amqps://, or an https management URL")
	}
	if encrypts {
		if _, err := e.tlsFiles(); err != nil {
			return nil, err
		}
	}
	return e, nil
}

// oneAddress refuses a URL that holds several URLs, and one whose parts do not begin where its
// writer meant: what is read as the host or the vhost may then be a password.
func oneAddress(u *url.URL) error {
	rest := u.EscapedPath() + "#" + u.EscapedFragment()
	if u.User == nil {
		rest += u.RawQuery
	}
	switch {
	case u.Fragment != "" || strings.Contains(rest, "@"):
		return errors.New("the AMQP URL is ambiguous: in user name, password and vhost the characters " +
			": / ? # @ % must be percent-encoded, and a second URL must not follow: " +
			"the nodes of one cluster are host:port,host:port")
	case !utf8.ValidString(u.Path) || !utf8.ValidString(u.User.String()) || !utf8.ValidString(u.User.Username()):
		return errors.New("the AMQP URL has a user name or vhost that is not UTF-8")
	}
	return nil
}

func first(values ...string) string {
	i := slices.IndexFunc(values, func(s string) bool { return s != "" })
	if i < 0 {
		return ""
	}
	return values[i]
}

// String is the URL without the password, even if the password is also in another part of it.
func (e *endpoint) String() string {
	forms := secretForms(e.username, e.password, e.urlPassword)
	return masked(e.written(), forms)
}

func (e *endpoint) written() string {
	hosts := make([]string, len(e.nodes))
	for i, n := range e.nodes {
		hosts[i] = n.address()
	}
	u := url.URL{Scheme: "amqp", Host: strings.Join(hosts, ","), Path: "/" + e.vhost, RawPath: "/" + url.PathEscape(e.vhost)}
	if e.secure {
		u.Scheme = "amqps"
	}
	if !e.nameless() {
		u.User = url.User(e.username)
	}
	return u.String()
}

// GoString keeps the password out of %#v too.
func (e *endpoint) GoString() string { return e.String() }

func (e *endpoint) address() string { return e.nodes[e.at].address() }

func (e *endpoint) host() string { return e.nodes[e.at].host }

// certified is the name that the certificate of the node must have.
func (e *endpoint) certified() string { return first(e.serverName, e.host()) }

// tlsConfig is that of a connection to the node.
func (e *endpoint) tlsConfig() (*tls.Config, error) {
	t, err := e.tlsFiles()
	switch {
	case err != nil:
	case e.unnamed:
		t.ServerName = ""
		verifyAs(t, "")
	case t.ServerName == "" || e.serverName != "":
		t.ServerName = e.certified()
	}
	return t, err
}

// tlsFiles reads the files anew, so that a renewed certificate is used from the next connection
// on.
func (e *endpoint) tlsFiles() (*tls.Config, error) {
	t := &tls.Config{MinVersion: tls.VersionTLS12}
	if e.base != nil {
		t = e.base.Clone()
	}
	if e.caFile != "" {
		pem, err := os.ReadFile(e.caFile)
		if err != nil {
			return nil, fmt.Errorf("the CA file cannot be read: %w", err)
		}
		t.RootCAs = x509.NewCertPool()
		if !t.RootCAs.AppendCertsFromPEM(pem) {
			return nil, fmt.Errorf("the CA file %s contains no PEM certificate", e.caFile)
		}
	}
	if e.certFile != "" {
		pair, err := tls.LoadX509KeyPair(e.certFile, e.keyFile)
		if err != nil {
			return nil, fmt.Errorf("the client certificate cannot be used: %w", err)
		}
		t.Certificates = []tls.Certificate{pair}
	}
	return t, nil
}

// nameless reports whether the login names no user.
func (e *endpoint) nameless() bool {
	return len(e.mechanisms) == 1 && (e.mechanisms[0] == saslExternal || e.mechanisms[0] == saslAnonymous)
}
