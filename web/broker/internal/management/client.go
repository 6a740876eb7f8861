// Package management owns RabbitMQ's management API: finding it (find.go), the client (client.go), its backoff after a
// refusal (backoff.go), and one poller for each virtual host (poller.go), which hands out snapshots (snapshot.go). The
// other files read its responses.
package management

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"reflect"
	"strings"
	"sync/atomic"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/spelled"
	"github.com/headerglass/headerglass/web/broker/internal/dial"
)

// Client asks the HTTP API of RabbitMQ's management plugin.
type Client struct {
	base   *url.URL
	Dialer *dial.Dialer
	Own    *url.Userinfo // the login in its URL at the start; nil: the AMQP login is used
	HTTP   *http.Client
	// Backoff may be replaced before the first request, by one that the user's other virtual hosts share.
	Backoff *Backoff

	// What a proxy in front of the API does with %2F. Both are false while that is unknown.
	decodesSlashes, keepsSlashes atomic.Bool

	ratesMode     atomic.Pointer[ratesMode] // nil until it is needed
	listedUnacked unackedCache
}

// response has been read to its end, so that its connection can be used again.
type response struct {
	status int
	server string // the Server header
	body   []byte
	who    dial.Identity // of the login that was sent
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
	m := &Client{Dialer: d, Own: u.User, HTTP: client, Backoff: &Backoff{}}
	u.User = nil
	u.RawQuery, u.Fragment = "", ""
	u.Path, u.RawPath = withoutAPI(u.Path), withoutAPI(u.RawPath)
	m.base = u
	return m, nil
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
	if err == nil && m.isCut(ctx, answer) {
		return fmt.Errorf("LavinMQ's management API lists only the first 10,000 %s", parts[0])
	}
	return err
}

// isCut reports whether an answer is a list that LavinMQ has ended at its limit, which it does not say.
func (m *Client) isCut(ctx context.Context, answer any) bool {
	const mostListed = 10_000
	list := reflect.Indirect(reflect.ValueOf(answer))
	return list.Kind() == reflect.Slice && list.Len() == mostListed && m.Version(ctx).Product == source.LavinMQ
}

func (m *Client) decode(resp response, answer any, missing string) error {
	switch resp.status {
	case http.StatusOK:
		if json.Unmarshal(resp.body, answer) != nil {
			return fmt.Errorf("the management API at %s did not answer with JSON", m.base.Host)
		}
		return nil
	case http.StatusUnauthorized, http.StatusForbidden:
		return m.explainRefusal(resp)
	case http.StatusNotFound:
		return m.explainNotFound(resp, missing)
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

// url returns the URL of a path below /api, of which each part is escaped.
func (m *Client) url(parts ...string) *url.URL {
	u := *m.base
	u.RawPath = strings.TrimSuffix(u.EscapedPath(), "/") + "/api"
	for _, part := range parts {
		u.RawPath += "/" + url.PathEscape(part)
	}
	u.Path, _ = url.PathUnescape(u.RawPath)
	return &u
}

func (m *Client) request(ctx context.Context, query url.Values, parts ...string) (response, error) {
	return m.exchange(ctx, http.MethodGet, query, "", parts...)
}

// exchange sends one request. body is JSON, or empty.
func (m *Client) exchange(ctx context.Context, method string, query url.Values, body string, parts ...string) (response, error) {
	u := m.url(parts...)
	u.RawQuery = query.Encode()

	req, err := http.NewRequestWithContext(ctx, method, u.String(), strings.NewReader(body))
	if err != nil {
		return response{}, errors.New("the management URL cannot be used")
	}
	if method == http.MethodPut {
		req.Header.Set("Content-Type", "application/json")
		req.Header.Set("If-Match", "*") // or the PUT would create what has just been deleted
	}
	who, err := m.Dialer.Authorize(req, m.Own)
	if err != nil {
		return response{}, err
	}

	vhost := vhostOf(parts)
	if m.decodesSlashes.Load() && hasSlash(vhost) { // a refusal would be about another virtual host
		vhost = ""
	}
	resp, err := m.Backoff.do(req, vhost, m.send)
	if err != nil {
		return response{}, m.unreachable(err)
	}
	resp.who = who
	return resp, nil
}

func (m *Client) send(req *http.Request) (response, error) {
	resp, err := m.HTTP.Do(req) // #nosec G704 -- the user has named the API, or its broker
	if err != nil {
		return response{}, err
	}
	defer func() { _ = resp.Body.Close() }()

	const enough = 64 << 20 // bytes: the list of 100,000 queues
	body, err := io.ReadAll(io.LimitReader(resp.Body, enough))
	if err != nil {
		return response{}, err
	}
	return response{status: resp.StatusCode, server: resp.Header.Get("Server"), body: body}, nil
}

func (m *Client) unreachable(err error) error {
	return fmt.Errorf("the management API at %s cannot be reached: %s", m.base.Host, m.Dialer.ExplainRequest(m.base, err))
}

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
