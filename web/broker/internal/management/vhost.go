package management

import (
	"context"
	"encoding/json"
	"net/url"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/web/internal/routing"
)

// VHost is a virtual host's URL in the API, and the metadata that a PUT to that URL overwrites.
type VHost struct {
	URL              string   `json:"-"` // without a login
	Description      string   `json:"description"`
	Tags             []string `json:"tags"`
	DefaultQueueType string   `json:"default_queue_type"` // empty if none is set
	// Nodes are those on which it runs, sorted. They are nil if the API does not tell them.
	Nodes []string `json:"-"`
}

// VHost returns the virtual host of the latest Snapshot, or nil if its metadata is unknown. It sends no request.
func (p *Poller) VHost() *VHost { return p.current().vhost }

// vhost lists all virtual hosts, because asking for one needs an administrator. The VHost is nil if it is unknown.
func (m *Client) vhost(ctx context.Context) (_ *VHost, tracing routing.Answer, nodes int) {
	var vhosts []struct {
		Name     string          `json:"name"`
		Tracing  *bool           `json:"tracing"`
		Metadata json.RawMessage `json:"metadata"`
		States   Object          `json:"cluster_state"`
	}
	query := url.Values{"columns": {"name,tracing,metadata,cluster_state"}, "disable_stats": {"true"}}
	_ = m.Get(ctx, query, &vhosts, "its virtual hosts", "vhosts") // it stays unknown

	for _, listed := range vhosts {
		if listed.Name == m.Dialer.VHost() && listed.Tracing != nil {
			return m.parseVHost(listed.Name, listed.Metadata, listed.States), routing.AnswerOf(*listed.Tracing), len(listed.States)
		}
	}
	return nil, routing.Unknown, 0
}

func (m *Client) parseVHost(name string, metadata json.RawMessage, states Object) *VHost {
	if m.decodesSlashes.Load() && strings.Contains(name, "/") { // the proxy may turn its URL into another virtual host's
		return nil
	}

	var vhost *VHost
	if json.Unmarshal(metadata, &vhost) != nil || vhost == nil {
		return nil
	}
	if vhost.DefaultQueueType == "undefined" { // Erlang's null, which a PUT would store as a queue type
		vhost.DefaultQueueType = ""
	}

	for node, state := range states {
		if string(state) == `"running"` {
			vhost.Nodes = append(vhost.Nodes, node)
		}
	}
	slices.Sort(vhost.Nodes)

	vhost.URL = m.url("vhosts", name).String()
	return vhost
}
