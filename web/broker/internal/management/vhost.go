package management

import (
	"context"
	"encoding/json"
	"errors"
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
	// Tracing is the flag of the node that has answered.
	Tracing bool `json:"-"`
}

// VHost returns the virtual host of the latest Snapshot, or nil if its metadata is unknown. It sends no request.
func (p *Poller) VHost() *VHost { return p.current().vhost }

// listedVHost is a row of the list of virtual hosts.
type listedVHost struct {
	Name     string          `json:"name"`
	Tracing  *bool           `json:"tracing"`
	Metadata json.RawMessage `json:"metadata"`
	States   Object          `json:"cluster_state"`
}

// listVHost lists all virtual hosts, because asking for one needs an administrator. Tracing is set unless it fails.
func (m *Client) listVHost(ctx context.Context) (listedVHost, error) {
	var vhosts []listedVHost
	query := url.Values{"columns": {"name,tracing,metadata,cluster_state"}, "disable_stats": {"true"}}
	if err := m.Get(ctx, query, &vhosts, "its virtual hosts", "vhosts"); err != nil {
		return listedVHost{}, err
	}

	i := slices.IndexFunc(vhosts, func(listed listedVHost) bool { return listed.Name == m.Dialer.VHost() })
	switch {
	case i < 0:
		return listedVHost{}, errNoVHost
	case vhosts[i].Tracing == nil:
		return listedVHost{}, errors.New("the management API does not tell whether tracing is on")
	}
	return vhosts[i], nil
}

// vhost returns nil if the metadata is unknown.
func (m *Client) vhost(ctx context.Context) (_ *VHost, tracing routing.Answer, nodes int) {
	listed, err := m.listVHost(ctx)
	if err != nil {
		return nil, routing.Unknown, 0
	}
	return m.parseVHost(listed), routing.AnswerOf(*listed.Tracing), len(listed.States)
}

func (m *Client) parseVHost(listed listedVHost) *VHost {
	if m.decodesSlashes.Load() && strings.Contains(listed.Name, "/") { // the proxy may turn its URL into another virtual host's
		return nil
	}

	var vhost *VHost
	if json.Unmarshal(listed.Metadata, &vhost) != nil || vhost == nil {
		return nil
	}
	if vhost.DefaultQueueType == "undefined" { // Erlang's null, which a PUT would store as a queue type
		vhost.DefaultQueueType = ""
	}

	for node, state := range listed.States {
		if string(state) == `"running"` {
			vhost.Nodes = append(vhost.Nodes, node)
		}
	}
	slices.Sort(vhost.Nodes)

	vhost.URL = m.url("vhosts", listed.Name).String()
	vhost.Tracing = *listed.Tracing
	return vhost
}
