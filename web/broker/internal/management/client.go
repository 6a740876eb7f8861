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
}

// New returns nil for an empty URL.
func New(raw string, d *dial.Dialer, client *http.Client) (*Client, error) {
	if raw == "" {
		return nil, nil
	}
	u, err := url.Parse(raw)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" {
		// without quoting it: it may hold a password
		return nil, errors.New("the management URL must be http://host:port or https://host:port")
	}
	m := &Client{Dialer: d, Own: u.User, HTTP: client}
	u.User, u.RawQuery, u.Fragment = nil, "", ""
	u.Path, u.RawPath = withoutAPI(u.Path), withoutAPI(u.RawPath)
	m.base = u
	return m, nil
}

// refusal tells the causes of a 401 apart, which differ only in the reason that RabbitMQ gives.
func (m *Client) refusal(resp *http.Response, who string) error {
	var answer struct{ Reason string }
	_ = json.NewDecoder(io.LimitReader(resp.Body, 4<<10)).Decode(&answer) // a proxy gives none
	why := "wrong user name or password"
	switch reason := strings.ToLower(answer.Reason); {
	case strings.Contains(reason, "virtual host"), strings.Contains(reason, "vhost"):
		why = fmt.Sprintf("vhost %q does not exist, or the user has no access to it", m.Dialer.VHost())
	case strings.Contains(reason, "localhost"):
		why = "it may log in only from the broker's own host"
	case strings.Contains(reason, "management user"), resp.StatusCode == http.StatusForbidden:
		why = "it needs the tag management"
	case strings.Contains(reason, "monitor"), strings.Contains(reason, "administrator"):
		why = "it needs the tag monitoring or administrator for this"
	case strings.HasPrefix(who, "the OAuth"):
		why = "check its issuer, audience and expiry"
	}
	return fmt.Errorf("the management API at %s refused %s: %s", m.base.Host, who, why)
}

// withoutAPI removes /api, which is in the URLs that people copy, and which get adds.
func withoutAPI(path string) string { return strings.TrimSuffix(strings.TrimSuffix(path, "/"), "/api") }

// Get asks for a path below /api, of which each part is escaped, and reads the answer. missing is
// the sentence for what is not there. Errors are plain sentences without credentials.
func (m *Client) Get(ctx context.Context, query url.Values, answer any, missing string, parts ...string) error {
	u := *m.base
	u.RawPath = strings.TrimSuffix(u.EscapedPath(), "/") + "/api"
	for _, part := range parts {
		u.RawPath += "/" + url.PathEscape(part)
	}
	u.Path, _ = url.PathUnescape(u.RawPath)
	u.RawQuery = query.Encode()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, u.String(), nil)
	if err != nil {
		return errors.New("the management URL cannot be used")
	}
	who, err := m.Dialer.Authorize(req, m.Own)
	if err != nil {
		return err
	}
	resp, err := m.HTTP.Do(req)
	if err != nil {
		return fmt.Errorf("the management API at %s cannot be reached: %v", m.base.Host, dial.Innermost(err))
	}
	defer resp.Body.Close()
	switch resp.StatusCode {
	case http.StatusOK:
	case http.StatusUnauthorized, http.StatusForbidden:
		return m.refusal(resp, who)
	case http.StatusNotFound:
		return NotListedError(fmt.Sprintf("the management API at %s does not know %s", m.base.Host, missing))
	default:
		return fmt.Errorf("the management API at %s answered %s", m.base.Host, resp.Status)
	}
	const enough = 64 << 20 // bytes: the list of 100,000 queues
	if err := json.NewDecoder(io.LimitReader(resp.Body, enough)).Decode(answer); err != nil {
		return fmt.Errorf("the management API at %s did not answer with JSON", m.base.Host)
	}
	return nil
}

func (e NotListedError) Error() string { return string(e) }

// Object is a JSON object; RabbitMQ writes some empty ones as [].
type Object map[string]json.RawMessage

func (o *Object) UnmarshalJSON(b []byte) error {
	if string(b) == "[]" {
		*o = Object{} // empty, which is not absent
		return nil
	}
	return json.Unmarshal(b, (*map[string]json.RawMessage)(o))
}
