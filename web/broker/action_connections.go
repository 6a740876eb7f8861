package broker

import (
	"io"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/dial"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// routerLink is the three connections of an action to one virtual host, and what was learned over them. One counts
// and declares, one holds messages, and one publishes. They cannot be one: during a resource alarm RabbitMQ stops
// reading from a connection that publishes, and closing a connection is the last resort for requeueing.
type routerLink struct {
	conn     *amqp.Connection
	raw      *dial.Socket
	broker   source.Broker // of the latest conn
	counting *amqp.Channel // kept open on conn

	holding        *SharedConnection
	dialingHolding sync.WaitGroup

	publishing *publishConnection        // nil until it is needed
	dialing    func() *publishConnection // nil unless it is being opened in the background

	routes *routing.Model // nil until it is asked for
	whoami *listedUser    // nil until the API has told
	// missing has what the user lacks for publishing through each exchange that was tried, or "".
	missing map[string]string
}

func newRouterLink() *routerLink {
	holding := NewSharedConnection()
	holding.idleTime = time.Minute // a person reads the plan between two readings
	return &routerLink{holding: holding, missing: map[string]string{}}
}

func (l *routerLink) awaitDialing() {
	if l.dialing != nil {
		l.publishing = l.dialing()
		l.dialing = nil
	}
}

// Close closes the connections side by side, and never fails.
func (l *routerLink) Close() error {
	var closing sync.WaitGroup
	l.dialingHolding.Wait()
	closing.Go(l.holding.Close)
	l.awaitDialing()
	if l.publishing != nil {
		closing.Go(func() { l.publishing.close(DefaultCloseTimeout) })
	}
	if l.conn != nil {
		_ = l.conn.CloseDeadline(time.Now().Add(DefaultCloseTimeout))
		_ = l.raw.Close()
	}

	closing.Wait()
	return nil
}

// linkKey is equal for routers that reach the same virtual host as the same user.
type linkKey struct {
	url, vhost, user, certificate, management string
	tokens                                    any
}

// ShareConnections makes the routers that are given the same pool use the same connections and look-ups, where their
// broker and login are the same. They must then be used one at a time. The caller closes what is in the pool.
func (r *Router) ShareConnections(pool map[any]io.Closer) {
	key := linkKey{
		url: r.cfg.URL, vhost: r.dialer.VHost(), user: r.dialer.User(), certificate: r.cfg.CertFile,
		management: r.cfg.ManagementURL, tokens: r.cfg.Tokens,
	}
	if link, found := pool[key].(*routerLink); found {
		r.Close()
		r.routerLink = link
	}

	pool[key] = r.routerLink
	r.pooled = true
}

// freeHoldingConnection returns nil while another queue is held on it: deliveries go to one reader at a time.
func (l *routerLink) freeHoldingConnection() *SharedConnection {
	if len(l.holding.slot) > 0 {
		return nil
	}
	return l.holding
}
