package broker

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/headerglass/headerglass/web/broker/internal/dial"
)

// probeTimeout is how long a port may take to answer. A firewall that drops packets never does.
const probeTimeout = 2 * time.Second

// FindManagement looks for RabbitMQ's management API on the host of cfg.URL, and returns its URL. It
// sends the AMQP login only to a port that has asked for it as that API does, and over TLS for amqps.
// Its error is a plain sentence.
func FindManagement(ctx context.Context, cfg Config) (string, error) {
	cfg.ManagementURL = ""
	d, err := newDialer(cfg)
	if err != nil {
		return "", err
	}
	cluster, failed := clusterName(ctx, d) // which leaves d at the node that has answered
	// A URL without a path stands for the virtual host "/", to which many users have no access.
	elsewhere := failed != nil && failed.Kind == KindVHost && !cfg.NamesVHost()
	if failed != nil && !elsewhere {
		return "", failed
	}
	client := d.ManagementClient()
	client.Timeout = probeTimeout
	client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	defer client.CloseIdleConnections()
	candidates := d.ManagementCandidates()
	for _, base := range candidates {
		if !asksForManagementLogin(ctx, client, base) {
			continue
		}
		m, err := newManagement(base, d, client)
		if err == nil && elsewhere {
			cluster, err = clusterNameInListedVHost(ctx, cfg, m)
		}
		if err != nil {
			return "", err
		}
		return base, sameCluster(ctx, m, cluster)
	}
	return "", fmt.Errorf("no management API answers at %s", strings.Join(candidates, " or "))
}

func clusterName(ctx context.Context, d *dial.Dialer) (string, *Error) {
	conn, socket, failed := d.DialAny(ctx, nil)
	if failed != nil {
		return "", errorOf(failed)
	}
	defer socket.Close()
	_ = conn.CloseDeadline(time.Now().Add(DefaultCloseTimeout))
	return text(conn.Properties, "cluster_name"), nil
}

func clusterNameInListedVHost(ctx context.Context, cfg Config, m *management) (string, error) {
	const tries = 20 // a monitoring user is shown every virtual host
	var vhosts []struct{ Name string }
	if err := m.get(ctx, url.Values{"columns": {"name"}}, &vhosts, "its virtual hosts", "vhosts"); err != nil {
		return "", errors.New(m.dialer.Mask(err.Error()))
	}
	for _, vhost := range vhosts[:min(len(vhosts), tries)] {
		cfg.VHost = vhost.Name
		if d, err := newDialer(cfg); err != nil {
			return "", err
		} else if name, failed := clusterName(ctx, d); failed == nil {
			return name, nil
		}
	}
	return "", errors.New("the user has access to no virtual host")
}

func asksForManagementLogin(ctx context.Context, client *http.Client, base string) bool {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, base+"/api/overview", nil)
	if err != nil {
		return false
	}
	resp, err := client.Do(req)
	if err != nil {
		return false
	}
	_ = resp.Body.Close()
	return resp.StatusCode == http.StatusUnauthorized && strings.Contains(resp.Header.Get("WWW-Authenticate"), "RabbitMQ")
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
