package management

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// lostPutTime is how long a PUT whose response was lost may still take effect.
const lostPutTime = time.Minute

// TracingBody returns the JSON of the PUT that switches tracing, or "" if no safe one is known. v may be nil.
//
// The API has no request for tracing alone. Its PUT rewrites the virtual host: without a description and tags it
// clears them, and without a default queue type RabbitMQ 4 resets that. So the body repeats all three.
func (v *VHost) TracingBody(b source.Broker, tracing bool) string {
	if v == nil || !b.AtLeast(3, 10) { // what an older release does with a list of tags is unknown
		return ""
	}

	fields := map[string]any{
		"tracing":     tracing,
		"description": v.Description,
		"tags":        append([]string{}, v.Tags...),
	}
	switch {
	case v.DefaultQueueType == "":
	case b.AtLeast(4, 0):
		fields["default_queue_type"] = v.DefaultQueueType
	default:
		fields["defaultqueuetype"] = v.DefaultQueueType
	}

	body, _ := json.Marshal(fields) // strings and a boolean cannot fail
	return string(body)
}

// MayTrace reports whether StartTracing would work, as far as the latest Snapshot tells. It sends no request.
func (p *Poller) MayTrace(b source.Broker) bool {
	latest := p.current()
	return latest.login.administrator && latest.nodes == 1 && latest.vhost.TracingBody(b, true) != ""
}

// tracingClaim records that we have switched tracing on, and so must switch it off.
type tracingClaim struct {
	// switching is held from the read of the virtual host to the end of the PUT. It is taken before mu.
	switching sync.Mutex
	broker    source.Broker
	// logs are those that the tracing plugin had before. They were silent, and have no claim to our tracing.
	logs []string

	mu sync.Mutex
	// from is when tracing is certain to have been on. It is zero unless we have switched it on.
	from time.Time
}

func (c *tracingClaim) set(from time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.from = from
}

// sawOff ends the claim if somebody else has switched tracing off. Whoever switches it on again then owns it.
func (c *tracingClaim) sawOff(asked time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if asked.After(c.from) {
		c.from = time.Time{}
	}
}

// OwnsTracing reports whether StartTracing has switched tracing on, or may have, and nobody is known to have ended that.
func (p *Poller) OwnsTracing() bool {
	p.claim.mu.Lock()
	defer p.claim.mu.Unlock()
	return !p.claim.from.IsZero()
}

// StartTracing switches the virtual host's tracing on, unless it is on already. There must be a Client.
func (p *Poller) StartTracing(ctx context.Context, b source.Broker) error {
	p.claim.switching.Lock()
	defer p.claim.switching.Unlock()
	defer p.hurry()

	api := p.Client()
	logs := api.traceLogs(ctx)
	vhost, nodes, err := api.rewritableVHost(ctx, b)
	switch {
	case err != nil || vhost.Tracing:
		return err
	case nodes != 1:
		return errors.New("the broker is a cluster, in which each node has its own switch")
	}

	p.claim.broker = b
	p.claim.logs = logs
	refused, err := api.putVHost(ctx, vhost.TracingBody(b, true))
	switch {
	case err == nil:
		p.claim.set(time.Now())
	case !refused:
		p.claim.set(time.Now().Add(lostPutTime))
	}
	return err
}

// StopTracing switches tracing off if OwnsTracing. After an error that still says whether another try makes sense.
func (p *Poller) StopTracing(ctx context.Context) error {
	p.claim.switching.Lock()
	defer p.claim.switching.Unlock()
	if !p.OwnsTracing() {
		return nil
	}
	defer p.hurry()

	api := p.Client()
	newLogs := slices.DeleteFunc(api.traceLogs(ctx), func(name string) bool { return slices.Contains(p.claim.logs, name) })
	vhost, _, err := api.rewritableVHost(ctx, p.claim.broker)
	switch {
	case errors.Is(err, errNoVHost):
		// The node keeps the flag of a deleted virtual host, but no request can clear it without creating that again.
	case err != nil:
		return err
	case !vhost.Tracing:
	case len(newLogs) > 0:
		err = fmt.Errorf("the tracing plugin's log %q needs it now, and switches it off when it is stopped", newLogs[0])
	default:
		if _, err := api.putVHost(ctx, vhost.TracingBody(p.claim.broker, false)); err != nil {
			return err
		}
	}

	p.claim.set(time.Time{})
	return err
}

var errNoVHost = errors.New("the virtual host has been deleted")

// rewritableVHost reads the virtual host anew, since a PUT would undo every change after the read.
func (m *Client) rewritableVHost(ctx context.Context, b source.Broker) (_ *VHost, nodes int, _ error) {
	listed, err := m.listVHost(ctx)
	if err != nil {
		return nil, 0, err
	}

	vhost := m.parseVHost(listed)
	if vhost.TracingBody(b, true) == "" {
		return nil, 0, errors.New("the management API does not tell the virtual host's settings, which the request would reset")
	}
	return vhost, len(listed.States), nil
}

// putVHost rewrites the virtual host. After an error, refused is set if it is certain to be unchanged.
func (m *Client) putVHost(ctx context.Context, body string) (refused bool, _ error) {
	resp, err := m.exchange(ctx, http.MethodPut, nil, body, "vhosts", m.Dialer.VHost())
	switch {
	case err != nil:
		return false, err
	case resp.status == http.StatusNoContent:
		return false, nil
	case resp.status == http.StatusPreconditionFailed:
		return true, errNoVHost
	case resp.cause() == lacksHigherTag:
		return true, fmt.Errorf("the management API at %s refused %s: it needs the tag administrator", m.base.Host, resp.who.Name)
	case resp.cause() != notRefused:
		return true, m.explainRefusal(resp)
	}

	refused = resp.status >= http.StatusBadRequest && resp.status < http.StatusInternalServerError
	return refused, fmt.Errorf("the management API at %s answered %s", m.base.Host, describeStatus(resp.status))
}

// traceLogs returns the names of the logs that the tracing plugin writes for the virtual host. Without it there are none.
func (m *Client) traceLogs(ctx context.Context) (names []string) {
	var logs []struct{ VHost, Name string }
	_ = m.Get(ctx, nil, &logs, "the tracing plugin", "traces")

	for _, log := range logs {
		if log.VHost == m.Dialer.VHost() {
			names = append(names, log.Name)
		}
	}
	return names
}

// loginLifetime is how soon a changed tag of the API's user is noticed.
const loginLifetime = time.Minute

// login is what the API has said about its user.
type login struct {
	administrator bool
	askedAt       time.Time
}

// refreshed keeps what is known if the API does not answer.
func (l login) refreshed(ctx context.Context, api *Client) login {
	if time.Since(l.askedAt) < loginLifetime {
		return l
	}

	var user struct{ Tags []string }
	if api.Get(ctx, nil, &user, "its user", "whoami") == nil {
		l.administrator = slices.Contains(user.Tags, "administrator")
	}
	l.askedAt = time.Now()
	return l
}
