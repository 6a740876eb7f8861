package broker

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// probeTimeout is how long a port may take to answer. A firewall that drops packets never does.
const probeTimeout = 2 * time.Second

// FindManagement looks for RabbitMQ's management API on the host of cfg.URL, and returns its URL. It
// sends the AMQP login only to a port that has asked for it as that API does, and over TLS for amqps.
// Its error is a plain sentence.
func FindManagement(ctx context.Context, cfg Config) (string, error) {
	cfg.Archive, cfg.History, cfg.Logger, cfg.ManagementURL = archive.New(archive.Config{}), nil, nil, ""
	cfg.Mode, cfg.Queue = "", "-"
	c, err := New(cfg)
	if err != nil {
		return "", err
	}
	cluster, e := c.clusterName(ctx)
	if e != nil {
		return "", e
	}
	client := c.endpoint.managementClient()
	client.Timeout = probeTimeout
	client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	defer client.CloseIdleConnections()
	candidates := c.endpoint.managementCandidates()
	for _, base := range candidates {
		if asksForManagementLogin(ctx, client, base) {
			return base, c.sameCluster(ctx, client, base, cluster)
		}
	}
	return "", fmt.Errorf("no management API answers at %s", strings.Join(candidates, " or "))
}

// clusterName asks the first node that answers, and leaves the endpoint at that node.
func (c *Consumer) clusterName(ctx context.Context) (name string, e *Error) {
	for range c.endpoint.nodes {
		conn, t, failed := c.connect(ctx, newSink(c))
		if e = failed; e == nil {
			_ = conn.CloseDeadline(time.Now().Add(c.cfg.CloseTimeout))
			t.shut()
			return text(conn.Properties, "cluster_name"), nil
		}
		if !e.elsewhere() {
			break
		}
		c.endpoint.turn(e)
	}
	return "", e
}

// managementCandidates returns where the API usually is. Nodes that share a host, and containers, mostly
// keep RabbitMQ's distance of 10,000 between the two ports. Hosted brokers use 443.
func (e *endpoint) managementCandidates() (urls []string) {
	const distance, highest = 10_000, 65_535
	node := e.nodes[e.at]
	scheme, ports := "http", []int{node.port + distance, 15672}
	if e.secure {
		scheme, ports = "https", []int{node.port + distance, 15671, 443}
	}
	for _, port := range slices.Compact(ports) {
		if port <= highest {
			urls = append(urls, scheme+"://"+net.JoinHostPort(node.host, strconv.Itoa(port)))
		}
	}
	return urls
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
func (c *Consumer) sameCluster(ctx context.Context, client *http.Client, base, cluster string) error {
	m, err := newManagement(base, c.endpoint, client)
	if err != nil {
		return err
	}
	var listed struct {
		Name string `json:"name"`
	}
	if err := m.get(ctx, nil, &listed, "its cluster's name", "cluster-name"); err != nil {
		return errors.New(c.withoutSecrets(err.Error()))
	}
	if listed.Name != cluster {
		return fmt.Errorf("the management API at %s belongs to the cluster %q, not to %q", m.base.Host, listed.Name, cluster)
	}
	return nil
}
