package management

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// With a path in proxy_pass, nginx decodes %2F and merges slashes. /api/queues/%2F then arrives as /api/queues/, which
// lists every virtual host, and /api/queues/%2F/orders as a request for the virtual host "orders". A list can be
// repaired by discarding rows. Any other answer is about something else, so its 404 must not count as "deleted".

func hasSlash(part string) bool { return strings.Contains(part, "/") }

// vhostOf returns the virtual host of a path, or "".
func vhostOf(parts []string) string {
	byVHost := []string{"queues", "exchanges", "bindings", "consumers", "policies", "operator-policies", "vhost-limits"}
	if len(parts) < 2 || !slices.Contains(byVHost, parts[0]) {
		return ""
	}
	return parts[1]
}

// vhostAtRisk returns the virtual host of a path that such a proxy would change, or "".
func vhostAtRisk(parts []string) string {
	if vhost := vhostOf(parts); hasSlash(vhost) {
		return vhost
	}
	return ""
}

// withVHostColumn makes sure that each row says where it belongs.
func withVHostColumn(query url.Values) url.Values {
	columns := query.Get("columns")
	if columns == "" || slices.Contains(strings.Split(columns, ","), "vhost") {
		return query
	}

	query = maps.Clone(query)
	query.Set("columns", columns+",vhost")
	return query
}

// onlyVHost returns a response without the rows of other virtual hosts. isList says that the request was for all
// that the virtual host has of one kind.
func (m *Client) onlyVHost(body []byte, vhost string, isList bool) ([]byte, error) {
	ownRows := bytes.Count(body, []byte(`"vhost":`+strconv.Quote(vhost)))
	if ownRows == bytes.Count(body, []byte(`"vhost"`)) {
		return body, nil // without decoding thousands of rows twice
	}

	kept, discarded := discardRows(body, vhost)
	if discarded == 0 && !isForeign(body, vhost) {
		return body, nil
	}

	m.noteDecodingProxy()
	if discarded == 0 || !isList {
		return nil, m.proxyError()
	}
	return json.Marshal(kept)
}

// discardRows takes the rows of other virtual hosts out of a list, or out of a page of one. The counts of a page
// still include such rows on other pages.
func discardRows(body []byte, vhost string) (kept any, discarded int) {
	var rows []json.RawMessage
	if json.Unmarshal(body, &rows) == nil {
		own := slices.DeleteFunc(rows, func(row json.RawMessage) bool { return isForeign(row, vhost) })
		return own, len(rows) - len(own)
	}

	var members Object
	if json.Unmarshal(body, &members) != nil {
		return nil, 0
	}

	items, discarded := discardRows(members["items"], vhost)
	page := map[string]any{}
	for name, value := range members {
		page[name] = value
	}
	page["items"] = items

	for _, name := range []string{"item_count", "filtered_count", "total_count"} {
		if count, err := strconv.Atoi(string(members[name])); err == nil {
			page[name] = count - discarded
		}
	}
	return page, discarded
}

func isForeign(row []byte, vhost string) bool {
	var listed struct{ VHost string }
	return json.Unmarshal(row, &listed) == nil && listed.VHost != "" && listed.VHost != vhost
}

// pathWasDecoded reports whether a request has failed because of such a proxy. If another server than RabbitMQ's
// has answered, it asks for a path that exists only after decoding, until that shows that the proxy is sound or repaired.
func (m *Client) pathWasDecoded(ctx context.Context, failed response, parts []string) bool {
	if !slices.ContainsFunc(parts, hasSlash) {
		return false
	}

	proxied := failed.server != "" && failed.server != "Cowboy"
	if proxied && !m.keepsSlashes.Load() {
		probe, err := m.request(ctx, nil, "/whoami")
		switch {
		case err != nil:
		case probe.status == http.StatusOK && json.Valid(probe.body):
			m.noteDecodingProxy()
		case probe.status == http.StatusNotFound && !probe.strayNotFound():
			m.keepsSlashes.Store(true)
			m.decodesSlashes.Store(false)
		}
	}
	return m.decodesSlashes.Load()
}

func (m *Client) noteDecodingProxy() {
	if !m.decodesSlashes.Swap(true) {
		m.Dialer.Warn(m.proxyError().Error())
	}
}

func (m *Client) proxyError() error {
	return fmt.Errorf("a proxy in front of the management API at %s decodes %%2F, so the API answers about other virtual hosts; "+
		"in nginx, end proxy_pass with the port, without a slash", m.base.Host)
}
