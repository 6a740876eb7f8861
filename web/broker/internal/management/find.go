package management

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

// ProbeTimeout is how long a port may take to answer. A firewall that drops packets never does.
const ProbeTimeout = 2 * time.Second

// UnconnectedError says that the broker itself could not be connected to.
type UnconnectedError struct{ *dial.Failure }

func (e UnconnectedError) Error() string { return e.Msg }

// Find returns the URL of the management API on the broker's host. Its error is a clause that says why there is none.
func Find(ctx context.Context, cfg dial.Config, namesVHost bool) (string, error) {
	cfg.Name = "headerglass " + rand.Text()
	d, err := dial.New(cfg)
	if err != nil {
		return "", err
	}
	greeting, end, failed := greet(ctx, d) // which leaves d at the node that has answered
	defer end()

	// A URL without a path stands for the virtual host "/", to which many users have no access.
	elsewhere := failed != nil && failed.Kind == dial.KindVHost && !namesVHost
	if failed != nil && !elsewhere {
		return "", UnconnectedError{failed}
	}

	client := probingClient(d)
	defer client.CloseIdleConnections()
	m, lavin, err := firstAnswering(ctx, d, client, greeting["product"] == source.LavinMQ)
	if err != nil {
		return "", err
	}

	cluster, _ := greeting["cluster_name"].(string)
	if elsewhere {
		cluster = failed.Cluster
		if err := checkAnyVHost(ctx, m); err != nil {
			return "", err
		}
	}

	if lavin {
		err = ListsConnection(ctx, m, cfg.Name)
	} else {
		err = SameCluster(ctx, m, cluster)
	}
	if err != nil {
		return "", err
	}
	return m.base.String(), nil
}

// firstAnswering returns the first candidate that answers as a management API does. It sends no login.
func firstAnswering(ctx context.Context, d *dial.Dialer, client *http.Client, mayBeLavin bool) (m *Client, lavin bool, err error) {
	var obstacle error // of the first port that has answered at all
	candidates := d.ManagementCandidates()

	for _, base := range candidates {
		if m, err = New(base, d, client); err != nil {
			return nil, false, err
		}
		if mayBeLavin && ShowsLavinMQLogin(ctx, client, base) {
			return m, true, nil
		}

		result := getWithoutLogin(ctx, client, base+"/api/overview")
		switch {
		case result.asksForLogin():
			return m, false, nil
		case obstacle != nil:
		case dial.IsCertificateError(result.err):
			obstacle = m.unreachable(result.err)
		case result.err == nil:
			obstacle = fmt.Errorf("a proxy or another server answers at %s in place of the management API (%d %s)",
				base, result.status, http.StatusText(result.status))
		}
	}

	if obstacle != nil {
		return nil, false, obstacle
	}
	return nil, false, fmt.Errorf("no management API answers at %s%s", strings.Join(candidates, " or "), d.ProxyHint(candidates[0]))
}

func probingClient(d *dial.Dialer) *http.Client {
	client := d.ManagementClient()
	client.Timeout = ProbeTimeout
	client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	return client
}

// AnswersAt reports whether a management API answers at the address of d. It sends no login.
func AnswersAt(ctx context.Context, d *dial.Dialer) bool {
	client := probingClient(d)
	defer client.CloseIdleConnections()

	for _, base := range []string{"http://" + d.Address(), "https://" + d.Address()} {
		if AsksForManagementLogin(ctx, client, base) || ShowsLavinMQLogin(ctx, client, base) {
			return true
		}
	}
	return false
}

// greet returns what the broker says of itself. The connection stays open until end is called.
func greet(ctx context.Context, d *dial.Dialer) (properties amqp.Table, end func(), failure *dial.Failure) {
	conn, socket, failed := d.DialAny(ctx, nil)
	if failed != nil {
		return nil, func() {}, failed
	}
	return conn.Properties, func() {
		_ = conn.CloseDeadline(time.Now().Add(ProbeTimeout))
		_ = socket.Close()
	}, nil
}

// checkAnyVHost fails for a user who has no virtual host at all. An administrator is shown every one, but can list
// their own permissions.
func checkAnyVHost(ctx context.Context, m *Client) error {
	var vhosts, permissions []struct{}
	if err := m.Get(ctx, url.Values{"columns": {"name"}}, &vhosts, "its virtual hosts", "vhosts"); err != nil {
		return err
	}

	unlisted := m.Get(ctx, nil, &permissions, "the user", "users", m.Dialer.User(), "permissions")
	if len(vhosts) == 0 || (unlisted == nil && len(permissions) == 0) {
		return errors.New("the user has access to no virtual host")
	}
	return nil
}

// AsksForManagementLogin reports whether RabbitMQ's API answers at base.
func AsksForManagementLogin(ctx context.Context, client *http.Client, base string) bool {
	return getWithoutLogin(ctx, client, base+"/api/overview").asksForLogin()
}

// ShowsLavinMQLogin goes by the login page, since LavinMQ's API refuses without naming itself.
func ShowsLavinMQLogin(ctx context.Context, client *http.Client, base string) bool {
	page := getWithoutLogin(ctx, client, base+"/login")
	return page.status == http.StatusOK && bytes.Contains(page.start, []byte("LavinMQ</title>"))
}

// probeResult is the response to a request without a login, or why there is none.
type probeResult struct {
	status    int
	challenge string // the WWW-Authenticate header
	start     []byte // of the body
	err       error
}

func (p probeResult) asksForLogin() bool {
	return p.status == http.StatusUnauthorized && strings.Contains(p.challenge, "RabbitMQ")
}

func getWithoutLogin(ctx context.Context, client *http.Client, address string) probeResult {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return probeResult{err: err}
	}
	resp, err := client.Do(req)
	if err != nil {
		return probeResult{err: err}
	}
	defer func() { _ = resp.Body.Close() }()

	start, _ := io.ReadAll(io.LimitReader(resp.Body, 4<<10))
	return probeResult{status: resp.StatusCode, challenge: resp.Header.Get("WWW-Authenticate"), start: start}
}

// ListsConnection is SameCluster for LavinMQ, which has no cluster name but lists a connection as soon as it is open.
func ListsConnection(ctx context.Context, m *Client, name string) error {
	var listed json.RawMessage
	if err := m.Get(ctx, url.Values{"columns": {"client_properties"}}, &listed, "its connections", "connections"); err != nil {
		return err
	}
	if !bytes.Contains(listed, []byte(name)) {
		return fmt.Errorf("the management API at %s belongs to another broker: it does not list our connection", m.base.Host)
	}
	return nil
}

// SameCluster rules out the API of another broker on the same host, whose facts about a queue of the
// same name would mislead the preflight check.
func SameCluster(ctx context.Context, m *Client, cluster string) error {
	var listed struct {
		Name string `json:"name"`
	}
	if err := m.Get(ctx, nil, &listed, "its cluster's name", "cluster-name"); err != nil {
		return err
	}
	if listed.Name != cluster {
		return fmt.Errorf("the management API at %s belongs to the cluster %q, not to %q", m.base.Host, listed.Name, cluster)
	}
	return nil
}
