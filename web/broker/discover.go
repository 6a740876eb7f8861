package broker

import (
	"context"
	"errors"
	"fmt"
	"net/http"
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
	conn, socket, failed := d.DialAny(ctx, nil) // which leaves d at the node that has answered
	if failed != nil {
		return "", errorOf(failed)
	}
	cluster := text(conn.Properties, "cluster_name")
	_ = conn.CloseDeadline(time.Now().Add(DefaultCloseTimeout))
	_ = socket.Close()
	client := d.ManagementClient()
	client.Timeout = probeTimeout
	client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	defer client.CloseIdleConnections()
	candidates := d.ManagementCandidates()
	for _, base := range candidates {
		if asksForManagementLogin(ctx, client, base) {
			return base, sameCluster(ctx, d, client, base, cluster)
		}
	}
	return "", fmt.Errorf("no management API answers at %s", strings.Join(candidates, " or "))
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
func sameCluster(ctx context.Context, d *dial.Dialer, client *http.Client, base, cluster string) error {
	m, err := newManagement(base, d, client)
	if err != nil {
		return err
	}
	var listed struct {
		Name string `json:"name"`
	}
	if err := m.get(ctx, nil, &listed, "its cluster's name", "cluster-name"); err != nil {
		return errors.New(d.Mask(err.Error()))
	}
	if listed.Name != cluster {
		return fmt.Errorf("the management API at %s belongs to the cluster %q, not to %q", m.base.Host, listed.Name, cluster)
	}
	return nil
}
