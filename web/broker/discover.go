package broker

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/dial"
)

// probeTimeout is how long a port may take to answer. A firewall that drops packets never does.
const probeTimeout = 2 * time.Second

// FindManagement looks for RabbitMQ's or LavinMQ's management API on the host of cfg.URL, and returns its URL. It
// sends the AMQP login only to a port that has answered as that API does, and over TLS for amqps.
// Its error is a plain sentence.
func FindManagement(ctx context.Context, cfg Config) (string, error) {
	cfg.ManagementURL, cfg.Name = "", "headerglass "+rand.Text()
	d, err := newDialer(cfg)
	if err != nil {
		return "", err
	}
	greeting, end, failed := greet(ctx, d) // which leaves d at the node that has answered
	defer end()
	cluster := text(greeting, "cluster_name")
	// A URL without a path stands for the virtual host "/", to which many users have no access.
	elsewhere := failed != nil && failed.Kind == KindVHost && !cfg.NamesVHost()
	if failed != nil && !elsewhere {
		return "", failed
	}
	client := probingClient(d)
	defer client.CloseIdleConnections()
	candidates := d.ManagementCandidates()
	for _, base := range candidates {
		lavin := text(greeting, "product") == source.LavinMQ && showsLavinMQLogin(ctx, client, base)
		if !lavin && !asksForManagementLogin(ctx, client, base) {
			continue
		}
		m, err := newManagement(base, d, client)
		if err == nil && elsewhere {
			cluster, err = clusterNameInListedVHost(ctx, cfg, m)
		}
		if err != nil {
			return "", err
		}
		if lavin {
			return base, listsConnection(ctx, m, cfg.Name)
		}
		return base, sameCluster(ctx, m, cluster)
	}
	return "", fmt.Errorf("no management API answers at %s", strings.Join(candidates, " or "))
}

func probingClient(d *dial.Dialer) *http.Client {
	client := d.ManagementClient()
	client.Timeout = probeTimeout
	client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	return client
}

// IsManagementPort reports whether a management API answers at the host and port of cfg.URL. It sends no login.
func IsManagementPort(ctx context.Context, cfg Config) bool {
	d, err := newDialer(cfg)
	if err != nil {
		return false
	}
	client := probingClient(d)
	defer client.CloseIdleConnections()

	for _, base := range []string{"http://" + d.Address(), "https://" + d.Address()} {
		if asksForManagementLogin(ctx, client, base) || showsLavinMQLogin(ctx, client, base) {
			return true
		}
	}
	return false
}

// CheckLogin connects to the broker, opens the virtual host, and disconnects. Its error is an [*Error].
func CheckLogin(ctx context.Context, cfg Config) error {
	_, _, end, err := dialBriefly(ctx, cfg)
	if err == nil {
		end()
	}
	return err
}

// greet returns what the broker says of itself. The connection stays open until end is called.
func greet(ctx context.Context, d *dial.Dialer) (properties amqp.Table, end func(), failure *Error) {
	conn, socket, failed := d.DialAny(ctx, nil)
	if failed != nil {
		return nil, func() {}, errorOf(failed)
	}
	return conn.Properties, func() {
		_ = conn.CloseDeadline(time.Now().Add(DefaultCloseTimeout))
		_ = socket.Close()
	}, nil
}

func clusterNameInListedVHost(ctx context.Context, cfg Config, m *management) (string, error) {
	const tries = 20 // a monitoring user is shown every virtual host
	var vhosts []struct{ Name string }
	if err := m.get(ctx, url.Values{"columns": {"name"}}, &vhosts, "its virtual hosts", "vhosts"); err != nil {
		return "", errors.New(m.dialer.Mask(err.Error()))
	}
	for _, vhost := range vhosts[:min(len(vhosts), tries)] {
		cfg.VHost = vhost.Name
		d, err := newDialer(cfg)
		if err != nil {
			return "", err
		}
		greeting, end, failed := greet(ctx, d)
		end()
		if failed == nil {
			return text(greeting, "cluster_name"), nil
		}
	}
	return "", errors.New("the user has access to no virtual host")
}

func asksForManagementLogin(ctx context.Context, client *http.Client, base string) bool {
	status, header, _ := getWithoutLogin(ctx, client, base+"/api/overview")
	return status == http.StatusUnauthorized && strings.Contains(header.Get("WWW-Authenticate"), "RabbitMQ")
}

// showsLavinMQLogin goes by the login page, since LavinMQ's API refuses without naming itself.
func showsLavinMQLogin(ctx context.Context, client *http.Client, base string) bool {
	status, _, page := getWithoutLogin(ctx, client, base+"/login")
	return status == http.StatusOK && bytes.Contains(page, []byte("LavinMQ</title>"))
}

// getWithoutLogin returns status 0 if the request gets no response.
func getWithoutLogin(ctx context.Context, client *http.Client, address string) (status int, header http.Header, start []byte) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return 0, nil, nil
	}
	resp, err := client.Do(req)
	if err != nil {
		return 0, nil, nil
	}
	defer func() { _ = resp.Body.Close() }()
	start, _ = io.ReadAll(io.LimitReader(resp.Body, 4<<10))
	return resp.StatusCode, resp.Header, start
}

// listsConnection is sameCluster for LavinMQ, which has no cluster name but lists a connection as soon as it is open.
func listsConnection(ctx context.Context, m *management, name string) error {
	var listed json.RawMessage
	if err := m.get(ctx, url.Values{"columns": {"client_properties"}}, &listed, "its connections", "connections"); err != nil {
		return errors.New(m.dialer.Mask(err.Error()))
	}
	if !bytes.Contains(listed, []byte(name)) {
		return fmt.Errorf("the management API at %s belongs to another broker: it does not list our connection", m.base.Host)
	}
	return nil
}

// sameCluster rules out the API of another broker on the same host, whose facts about a queue of the
// same name would mislead the preflight check.
func sameCluster(ctx context.Context, m *management, cluster string) error {
	var listed struct {
		Name string `json:"name"`
	}
	if err := m.get(ctx, nil, &listed, "its cluster's name", "cluster-name"); err != nil {
		return errors.New(m.dialer.Mask(err.Error()))
	}
	if listed.Name != cluster {
		return fmt.Errorf("the management API at %s belongs to the cluster %q, not to %q", m.base.Host, listed.Name, cluster)
	}
	return nil
}
