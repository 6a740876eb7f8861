package broker

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
)

// management asks the HTTP API of RabbitMQ's management plugin.
type management struct {
	base               *url.URL
	username, password string
	client             *http.Client
}

func newManagement(raw, username, password string, client *http.Client) (*management, error) {
	u, err := url.Parse(raw)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" {
		// without quoting it: it may hold a password
		return nil, errors.New("the management URL must be http://host:port or https://host:port")
	}
	m := &management{username: username, password: password, client: client}
	if u.User != nil {
		m.username = u.User.Username()
		m.password, _ = u.User.Password()
	}
	u.User, u.RawQuery, u.Fragment = nil, "", ""
	u.Path, u.RawPath = withoutAPI(u.Path), withoutAPI(u.RawPath)
	m.base = u
	return m, nil
}

// withoutAPI removes /api, which is in the URLs that people copy, and which get adds.
func withoutAPI(path string) string { return strings.TrimSuffix(strings.TrimSuffix(path, "/"), "/api") }

// get asks for a path below /api, of which each part is escaped, and reads the answer. missing is
// the sentence for what is not there. Errors are plain sentences without credentials.
func (m *management) get(ctx context.Context, query url.Values, answer any, missing string, parts ...string) error {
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
	req.SetBasicAuth(m.username, m.password)
	resp, err := m.client.Do(req)
	if err != nil {
		return fmt.Errorf("the management API at %s cannot be reached: %v", m.base.Host, innermost(err))
	}
	defer resp.Body.Close()
	switch resp.StatusCode {
	case http.StatusOK:
	case http.StatusUnauthorized, http.StatusForbidden:
		return fmt.Errorf("the management API at %s refused user %q: it needs the tag management", m.base.Host, m.username)
	case http.StatusNotFound:
		return fmt.Errorf("the management API at %s does not know %s", m.base.Host, missing)
	default:
		return fmt.Errorf("the management API at %s answered %s", m.base.Host, resp.Status)
	}
	const enough = 16 << 20 // bytes: a page of queues with long names and arguments
	if err := json.NewDecoder(io.LimitReader(resp.Body, enough)).Decode(answer); err != nil {
		return fmt.Errorf("the management API at %s did not answer with JSON", m.base.Host)
	}
	return nil
}

// object is a JSON object; RabbitMQ writes some empty ones as [].
type object map[string]json.RawMessage

func (o *object) UnmarshalJSON(b []byte) error {
	if string(b) == "[]" {
		*o = object{} // empty, which is not absent
		return nil
	}
	return json.Unmarshal(b, (*map[string]json.RawMessage)(o))
}
