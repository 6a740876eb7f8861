// Package management owns RabbitMQ's management API: finding it (find.go), the client (client.go), and one poller for
// each virtual host (poller.go), which hands out snapshots (snapshot.go). The other files read its responses.
package management

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"

	"github.com/headerglass/headerglass/fieldtable/spelled"
	"github.com/headerglass/headerglass/web/broker/internal/dial"
)

// NotListedError is the answer 404.
type NotListedError string

// Client asks the HTTP API of RabbitMQ's management plugin.
type Client struct {
	base   *url.URL
	Dialer *dial.Dialer
	Own    *url.Userinfo // the login in its URL at the start; nil: the AMQP login is used
	HTTP   *http.Client

	// What a proxy in front of the API does with %2F. Both are false while that is unknown.
	decodesSlashes, keepsSlashes atomic.Bool

	ratesMode atomic.Pointer[ratesMode] // nil until it is needed
}

// response has been read to its end, so that its connection can be used again.
type response struct {
	status int
	server string // the Server header
	body   []byte
	who    string // the login that was sent, in words
}

// New returns nil for an empty URL.
func New(raw string, d *dial.Dialer, client *http.Client) (*Client, error) {
	if raw == "" {
		return nil, nil
	}
	u, err := url.Parse(spelled.URL(raw))
	if err != nil || (u.Scheme != "http" && u.Scheme != "https") || u.Host == "" {
		// without quoting it: it may hold a password
		return nil, errors.New("the management URL must be http://host:port or https://host:port")
	}
	m := &Client{Dialer: d, Own: u.User, HTTP: client}
	u.User = nil
	u.RawQuery, u.Fragment = "", ""
	u.Path, u.RawPath = withoutAPI(u.Path), withoutAPI(u.RawPath)
	m.base = u
	return m, nil
}

// refusal tells the causes of a 401 apart, which differ only in the reason that RabbitMQ gives.
func (m *Client) refusal(resp response) error {
	var answer struct{ Reason string }
	_ = json.Unmarshal(resp.body, &answer) // a proxy gives none
	why := "wrong user name or password"
	switch reason := strings.ToLower(answer.Reason); {
	case strings.Contains(reason, "virtual host"), strings.Contains(reason, "vhost"):
		why = fmt.Sprintf("vhost %q does not exist, or the user has no access to it", m.Dialer.VHost())
	case strings.Contains(reason, "localhost"):
		why = "it may log in only from the broker's own host"
	case reason == "" && resp.status == http.StatusForbidden:
		why = "it needs the tag management, or a proxy forbids the request"
	case strings.Contains(reason, "management user"), resp.status == http.StatusForbidden:
		why = "it needs the tag management"
	case strings.Contains(reason, "monitor"), strings.Contains(reason, "administrator"):
		why = "it needs the tag monitoring or administrator for this"
	case strings.HasPrefix(resp.who, "the OAuth"):
		why = "check its issuer, audience and expiry"
	}
	return fmt.Errorf("the management API at %s refused %s: %s", m.base.Host, resp.who, why)
}

// withoutAPI removes /api, which is in the URLs that people copy, and which request adds.
func withoutAPI(path string) string { return strings.TrimSuffix(strings.TrimSuffix(path, "/"), "/api") }

// Get asks for a path below /api, of which each part is escaped, and reads the answer. missing is
// the sentence for what is not there. Errors are plain sentences without credentials, and need no masking.
func (m *Client) Get(ctx context.Context, query url.Values, answer any, missing string, parts ...string) error {
	vhost := vhostAtRisk(parts)
	if vhost != "" {
		query = withVHostColumn(query)
	}

	resp, err := m.request(ctx, query, parts...)
	if err != nil {
		return err
	}
	if vhost != "" && resp.status == http.StatusOK {
		if resp.body, err = m.onlyVHost(resp.body, vhost, len(parts) == 2); err != nil {
			return err
		}
	}

	err = m.decode(resp, answer, missing)
	if err != nil && resp.status < http.StatusInternalServerError && m.pathWasDecoded(ctx, resp, parts) {
		return m.proxyError()
	}
	return err
}

func (m *Client) decode(resp response, answer any, missing string) error {
	switch resp.status {
	case http.StatusOK:
		if json.Unmarshal(resp.body, answer) != nil {
			return fmt.Errorf("the management API at %s did not answer with JSON", m.base.Host)
		}
		return nil
	case http.StatusUnauthorized, http.StatusForbidden:
		return m.refusal(resp)
	case http.StatusNotFound:
		return NotListedError(fmt.Sprintf("the management API at %s does not know %s", m.base.Host, missing))
	}
	return fmt.Errorf("the management API at %s answered %s", m.base.Host, describeStatus(resp.status))
}

// describeStatus does not quote the server, whose words may repeat the login.
func describeStatus(status int) string {
	text := fmt.Sprintf("%d %s", status, http.StatusText(status))

	switch status {
	case http.StatusProxyAuthRequired, http.StatusBadGateway, http.StatusGatewayTimeout:
		return text + ", which comes from a proxy"
	}
	return text
}

func (m *Client) request(ctx context.Context, query url.Values, parts ...string) (response, error) {
	u := *m.base
	u.RawPath = strings.TrimSuffix(u.EscapedPath(), "/") + "/api"
	for _, part := range parts {
		u.RawPath += "/" + url.PathEscape(part)
	}
	u.Path, _ = url.PathUnescape(u.RawPath)
	u.RawQuery = query.Encode()

	req, err := http.NewRequestWithContext(ctx, http.MethodGet, u.String(), nil)
	if err != nil {
		return response{}, errors.New("the management URL cannot be used")
	}
	who, err := m.Dialer.Authorize(req, m.Own)
	if err != nil {
		return response{}, err
	}

	resp, err := m.HTTP.Do(req)
	if err != nil {
		return response{}, m.unreachable(err)
	}
	defer func() { _ = resp.Body.Close() }()

	const enough = 64 << 20 // bytes: the list of 100,000 queues
	body, err := io.ReadAll(io.LimitReader(resp.Body, enough))
	if err != nil {
		return response{}, m.unreachable(err)
	}
	return response{status: resp.StatusCode, server: resp.Header.Get("Server"), body: body, who: who}, nil
}

func (m *Client) unreachable(err error) error {
	return fmt.Errorf("the management API at %s cannot be reached: %s", m.base.Host, m.Dialer.ExplainRequest(m.base, err))
}

func (e NotListedError) Error() string { return string(e) }

// Object is a JSON object; RabbitMQ writes some empty ones as [].
type Object map[string]json.RawMessage

// UnmarshalJSON implements json.Unmarshaler.
func (o *Object) UnmarshalJSON(b []byte) error {
	if string(b) == "[]" {
		*o = Object{} // empty, which is not absent
		return nil
	}
	return json.Unmarshal(b, (*map[string]json.RawMessage)(o))
}
