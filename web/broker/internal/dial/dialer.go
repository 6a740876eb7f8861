package dial

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
	"unicode/utf8"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/spelled"
)

// Defaults of [Config].
const (
	DefaultHeartbeat = 10 * time.Second
	DefaultTimeout   = 10 * time.Second
)

// Config says where to connect and as whom. The fields mean what those of broker.Config mean.
type Config struct {
	URL, VHost         string
	Username, Password string
	ManagementURL      string
	SeekManagement     bool
	// Reread, if set, returns the Config with the current credentials.
	Reread func() (Config, error)
	Tokens *Tokens // nil: a password is used

	CAFile, CertFile, KeyFile string
	ServerName                string

	Name, Version          string
	Heartbeat, DialTimeout time.Duration
	Logger                 *slog.Logger // may be nil
	Remedies               Remedies
}

// Dialer opens connections to one broker or cluster. It prints without its password.
type Dialer struct {
	// Reach opens the TCP connection. Tests replace it.
	Reach func(ctx context.Context, network, address string) (net.Conn, error)
	// proxy returns the HTTP proxy for a request, or nil.
	proxy func(*http.Request) (*url.URL, error)

	secure bool
	nodes  []hostPort // of one cluster, at least one
	// at is the node that is connected to, or is tried next. It belongs to the goroutine that dials.
	at                 int
	vhost              string
	symfony            foreignAddress // zero unless the URL may be Symfony's
	username, password string
	omitted            string      // what the login lacks, and the library has filled in with guest
	urlPassword        string      // not used where another one was given, but as secret
	mechanisms         []mechanism // to log in with, the best first
	caFile             string
	certFile, keyFile  string
	serverName         string // that the certificate must have; empty: the node's host
	heartbeat          time.Duration
	dialTimeout        time.Duration
	unnamed            bool // server_name_indication=disable: no name is sent, and none is verified

	secrets []string // every form of the passwords in cfg
	cfg     Config   // for reading the credentials again
	latest  atomic.Pointer[credentials]

	reachedLoopback atomic.Bool // the last connection went to this machine
	byCertificate   atomic.Bool // the last login used the mechanism EXTERNAL
}

// New reads the URL and what the configuration adds to it. Its errors never quote the URL,
// which may hold a password. It dials nothing.
func New(cfg Config) (*Dialer, error) {
	address, err := standardURL(cfg.URL)
	if err != nil {
		return nil, err
	}
	one, others := splitNodes(address)
	u, err := url.Parse(one)
	if err != nil {
		return nil, errors.New(
			"the AMQP URL cannot be read; in user name and password the characters : / ? # @ % must be percent-encoded",
		)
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
	d := &Dialer{
		Reach:       new(net.Dialer).DialContext,
		proxy:       http.ProxyFromEnvironment,
		secure:      uri.Scheme == "amqps",
		nodes:       []hostPort{{uri.Host, uri.Port}},
		vhost:       cmp.Or(cfg.VHost, uri.Vhost),
		username:    uri.Username,
		password:    uri.Password,
		urlPassword: uri.Password,
		caFile:      cmp.Or(cfg.CAFile, uri.CACertFile),
		certFile:    cmp.Or(cfg.CertFile, uri.CertFile),
		keyFile:     cmp.Or(cfg.KeyFile, uri.KeyFile),
		serverName:  cmp.Or(cfg.ServerName, uri.ServerName),
		heartbeat:   cfg.Heartbeat,
		dialTimeout: cfg.DialTimeout,
		cfg:         cfg,
	}
	if cfg.ServerName == "" && uri.ServerName == "disable" {
		d.serverName, d.unnamed = "", true
	}
	for _, other := range others {
		n, err := readNode(u.Scheme, other)
		if err != nil {
			return nil, err
		}
		d.nodes = append(d.nodes, n)
	}
	if cfg.Username != "" {
		d.username = cfg.Username
		if u.User == nil {
			d.password = ""
		}
	}
	if cfg.Password != "" {
		d.password = cfg.Password
	}
	d.omitted = omittedOfLogin(u.User, cfg)
	if cfg.VHost == "" {
		d.symfony = readSymfony(u, d)
	}
	if s := u.Query().Get("heartbeat"); s != "" && cfg.Heartbeat == 0 {
		seconds, _ := strconv.Atoi(s) // ParseURI has checked it
		d.heartbeat = time.Duration(seconds) * time.Second
	}
	if cfg.DialTimeout == 0 && uri.ConnectionTimeout > 0 {
		d.dialTimeout = time.Duration(uri.ConnectionTimeout) * time.Millisecond
	}
	if d.heartbeat == 0 {
		d.heartbeat = DefaultHeartbeat
	}
	if d.dialTimeout <= 0 {
		d.dialTimeout = DefaultTimeout
	}
	asked := strings.FieldsFunc(strings.Join(uri.AuthMechanism, ","), func(c rune) bool { return c == ',' })
	if cfg.Tokens != nil {
		d.username, d.password = cmp.Or(cfg.Username, cfg.Tokens.ClientID), ""
		if len(asked) == 0 {
			asked = []string{string(saslPlain)}
		}
	}
	named := u.User != nil || cfg.Username != ""
	if d.mechanisms, err = chooseMechanisms(asked, d.secure && d.certFile != "", named); err != nil {
		return nil, err
	}
	if (d.certFile == "") != (d.keyFile == "") {
		return nil, errors.New("a client certificate needs both its certificate file and its key file")
	}
	encrypts := d.secure || strings.HasPrefix(strings.ToLower(spelled.URL(cfg.ManagementURL)), "https:")
	if !encrypts && (cfg.CAFile != "" || cfg.CertFile != "" || cfg.ServerName != "") {
		return nil, errors.New("TLS settings are given but the URL is amqp://: use amqps://, or an https management URL")
	}
	if encrypts {
		if _, err := d.tlsFiles(); err != nil {
			return nil, err
		}
	}
	d.secrets = secretForms(d.username, d.password, d.urlPassword)
	d.secrets = append(d.secrets, loginSecrets(managementLogin(cfg))...)
	return d, nil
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

// String is the URL without the password, even if the password is also in another part of it.
func (d *Dialer) String() string {
	forms := secretForms(d.username, d.password, d.urlPassword)
	return masked(d.written(), forms)
}

func (d *Dialer) written() string {
	u := url.URL{Scheme: "amqp", Host: strings.Join(d.Nodes(), ","), Path: "/" + d.vhost, RawPath: "/" + url.PathEscape(d.vhost)}
	if d.secure {
		u.Scheme = "amqps"
	}
	if !d.nameless() {
		u.User = url.User(d.username)
	}
	return u.String()
}

// GoString keeps the password out of %#v too.
func (d *Dialer) GoString() string { return d.String() }

// Address is host:port of the node that is connected to, or is tried next.
func (d *Dialer) Address() string { return d.nodes[d.at].address() }

// VHost is the virtual host.
func (d *Dialer) VHost() string { return d.vhost }

// Timeout bounds TCP, TLS and the AMQP handshake together. Callers derive their other timeouts from it.
func (d *Dialer) Timeout() time.Duration { return d.dialTimeout }

func (d *Dialer) host() string { return d.nodes[d.at].host }

// nameless reports whether the login names no user.
func (d *Dialer) nameless() bool {
	return len(d.mechanisms) == 1 && (d.mechanisms[0] == saslExternal || d.mechanisms[0] == saslAnonymous)
}
