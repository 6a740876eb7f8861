package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/url"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/supervisor"
	"github.com/headerglass/headerglass/fieldtable/spelled"
	"github.com/headerglass/headerglass/web/access"
	"github.com/headerglass/headerglass/web/relay"
	"github.com/headerglass/headerglass/web/sources"
)

type relayCmd struct {
	ListenAmqp string `default:"127.0.0.1:5673"         placeholder:"HOST:PORT" help:"Address on which the relay accepts AMQP clients (default: ${default})."`
	AmqpCert   string `                                 placeholder:"PEM"       help:"Certificate chain for clients that connect with amqps. Reloaded when it changes." type:"existingfile"`
	AmqpKey    string `                                 placeholder:"PEM"       help:"Private key of that certificate." type:"existingfile"`
	Amqp       string `default:"amqp://localhost:5672" placeholder:"URL"       help:"Broker URL, amqp[s]://host:port (${default}). Clients use their own credentials."`
	CaFile     string `                                 placeholder:"PEM"       help:"CA certificates for amqps, instead of the system's." type:"existingfile"`
	CertFile   string `                                 placeholder:"PEM"       help:"Client certificate for amqps." type:"existingfile"`
	KeyFile    string `                                 placeholder:"PEM"       help:"Private key of --cert-file." type:"existingfile"`
	ServerName string `                                 placeholder:"NAME"      help:"Name to verify the broker's certificate against, instead of the URL's host."`

	historyFlags `group:"Storage:"`
	explorerFlags
}

// Help is what relay --help says beyond its flags.
func (c *relayCmd) Help() string {
	return "Clients connect to the relay instead of the broker. It forwards all bytes unchanged, and shows each " +
		"message as published and as delivered. A history stores the messages with up to 4MiB of each body; " +
		"senders and outcomes are kept in memory only."
}

// ledgerShare is the part of --memory that the facts beside the messages may take.
const ledgerShare = 16

// Run forwards and shows until a signal arrives.
func (c *relayCmd) Run(ctx context.Context, std stdio) error {
	if err := c.historyFlags.check(); err != nil {
		return err
	}
	address, useTLS, host, err := c.broker()
	if err != nil {
		return err
	}
	cfg := relay.Config{Address: address, LedgerBytes: int64(c.Memory) / ledgerShare}
	if useTLS {
		if cfg.TLS, err = c.toBroker(host); err != nil {
			return err
		}
	}
	listener, err := c.listen(c.logger(std.err))
	if err != nil {
		return err
	}
	defer listener.Close()
	return c.explore(ctx, std, exploration{
		specs: []supervisor.Spec{{Relay: &cfg, Listener: listener, History: c.history()}},
		opened: func([]sources.Source) {
			fmt.Fprintf(std.out, "headerglass: %s relays to %s\n", listener.Addr(), address)
		},
	})
}

// broker reads --amqp.
func (c *relayCmd) broker() (address string, useTLS bool, host string, err error) {
	wrong := func(why string) (string, bool, string, error) {
		return "", false, "", usageError{"--amqp: " + why + "; use a URL such as amqp://broker:5672"}
	}
	u, err := url.Parse(spelled.URL(c.Amqp))
	if err != nil {
		return wrong("not a valid URL") // the error quotes it, and it may hold a password
	}
	port := map[string]string{"amqp": "5672", "amqps": "5671"}[u.Scheme]
	switch {
	case port == "":
		return wrong("the scheme must be amqp or amqps")
	case u.User != nil || u.Path != "" && u.Path != "/" || u.RawQuery != "":
		return wrong("the relay takes only a host and a port, because clients send their own credentials and vhost")
	case u.Hostname() == "":
		return wrong("the host is missing")
	}
	if u.Port() != "" {
		port = u.Port()
	}
	return net.JoinHostPort(u.Hostname(), port), u.Scheme == "amqps", u.Hostname(), nil
}

// toBroker is how the broker is checked, and what it is shown.
func (c *relayCmd) toBroker(host string) (*tls.Config, error) {
	cfg := &tls.Config{ServerName: host, MinVersion: tls.VersionTLS12}
	if c.ServerName != "" {
		cfg.ServerName = c.ServerName
	}
	if c.CaFile != "" {
		raw, err := spelled.ReadPEM(c.CaFile)
		if err != nil {
			return nil, usageError{err.Error()}
		}
		cfg.RootCAs = x509.NewCertPool()
		if !cfg.RootCAs.AppendCertsFromPEM(raw) {
			return nil, usageError{"--ca-file: the file contains no certificate"}
		}
	}
	if (c.CertFile == "") != (c.KeyFile == "") {
		return nil, usageError{"--cert-file and --key-file must be given together"}
	}
	if c.CertFile != "" {
		pair, err := spelled.KeyPair(c.CertFile, c.KeyFile)
		if err != nil {
			return nil, usageError{"--cert-file and --key-file: " + err.Error()}
		}
		cfg.Certificates = []tls.Certificate{pair}
	}
	return cfg, nil
}

// listen opens the address that clients connect to.
func (c *relayCmd) listen(log *slog.Logger) (net.Listener, error) {
	host, _, err := net.SplitHostPort(c.ListenAmqp)
	switch {
	case err != nil:
		return nil, usageError{fmt.Sprintf("--listen-amqp %q is not a valid address: use HOST:PORT, such as 127.0.0.1:5673", c.ListenAmqp)}
	case (c.AmqpCert == "") != (c.AmqpKey == ""):
		return nil, usageError{"--amqp-cert and --amqp-key must be given together"}
	}
	var cfg *tls.Config
	if c.AmqpCert != "" {
		if cfg, err = access.TLSConfig(c.AmqpCert, c.AmqpKey, log, nil); err != nil {
			return nil, usageError{"--amqp-cert and --amqp-key: " + err.Error()}
		}
		cfg.NextProtos = nil // AMQP names none
	} else if !isLoopback(host) {
		log.Warn("client passwords and messages are sent unencrypted; use --amqp-cert and --amqp-key for TLS")
	}
	l, err := net.Listen("tcp", c.ListenAmqp)
	if err != nil {
		return nil, errors.Join(errors.New("the relay cannot listen; choose another address with --listen-amqp"), err)
	}
	if cfg != nil {
		l = tls.NewListener(l, cfg)
	}
	return l, nil
}
