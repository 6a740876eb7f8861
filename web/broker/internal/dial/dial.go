// Package dial opens AMQP connections. It reads the URL, chooses the node, encrypts, logs in, renews tokens,
// and puts failures into words without secrets. It knows nothing of queues or messages.
package dial

import (
	"cmp"
	"context"
	"crypto/tls"
	"io"
	"net"
	"os"
	"sync/atomic"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// Layer puts something between the AMQP library and the socket, such as a reader that takes deliveries off it.
type Layer func(*Socket) io.ReadWriteCloser

// greetingTimeout is how long a node may stay silent before the URL's other nodes are tried.
const greetingTimeout = 2 * time.Second

// DialAny opens a connection to the first node that serves one, beginning with the current node. After a failure it
// returns that of the last node. layer may be nil, and is called for each attempt. The caller closes the socket.
//
// A node that hangs still accepts connections. Waiting for the whole timeout there would delay every connection that
// we make, so a silent node is passed over early. It may only be slow, and gets its full time if no other node serves.
func (d *Dialer) DialAny(ctx context.Context, layer Layer) (conn *amqp.Connection, socket *Socket, failed *Failure) {
	turns := d.turns()
	for i := 0; i < len(turns); i++ {
		d.at = turns[i]
		hurried := len(d.nodes) > 1 && i < len(d.nodes)

		var silent bool
		conn, socket, silent, failed = d.dialNode(ctx, layer, hurried)
		switch {
		case failed == nil, ctx.Err() != nil:
			return conn, socket, failed
		case silent:
			turns = append(turns, d.at)
		case sameAtEveryNode(failed.Kind):
			return nil, nil, failed
		}
	}
	return nil, nil, failed
}

// dialNode opens a connection to the current node. silent reports that a hurried attempt was given up.
func (d *Dialer) dialNode(ctx context.Context, layer Layer, hurried bool) (_ *amqp.Connection, _ *Socket, silent bool, _ *Failure) {
	ctx, cancel := context.WithTimeout(ctx, d.dialTimeout)
	defer cancel()

	var reached atomic.Pointer[Socket]
	var givenUp atomic.Bool
	if hurried {
		defer time.AfterFunc(greetingTimeout, func() {
			if socket := reached.Load(); socket == nil || len(socket.seen().begin) == 0 {
				givenUp.Store(true)
				cancel()
			}
		}).Stop()
	}

	socket, failed := d.connect(ctx)
	if failed != nil {
		return nil, nil, givenUp.Load(), failed
	}
	reached.Store(socket)

	var transport io.ReadWriteCloser = socket
	if layer != nil {
		transport = layer(socket)
	}
	conn, failed := d.open(ctx, transport, socket)
	if failed != nil {
		_ = socket.Close()
		return nil, nil, givenUp.Load(), d.offerSymfony(failed)
	}
	return conn, socket, false, nil
}

// connect reaches the current node and encrypts. The connection keeps the deadline of ctx.
func (d *Dialer) connect(ctx context.Context) (*Socket, *Failure) {
	nc, err := d.Reach(ctx, "tcp", d.Address())
	if err != nil {
		return nil, d.explain(phaseDial, "", err, evidence{})
	}

	peer, isTCP := nc.RemoteAddr().(*net.TCPAddr)
	d.reachedLoopback.Store(isTCP && peer.IP.IsLoopback())

	uncertified := false
	if d.secure {
		cfg, err := d.tlsConfig()
		if err != nil {
			_ = nc.Close()
			return nil, &Failure{Kind: KindConfig, Msg: err.Error(), Err: err}
		}
		if len(cfg.Certificates) == 0 && cfg.GetClientCertificate == nil {
			cfg.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
				uncertified = true
				return &tls.Certificate{}, nil // none
			}
		}
		client := tls.Client(nc, cfg)
		if err := client.HandshakeContext(ctx); err != nil {
			_ = nc.Close()
			return nil, d.explain(phaseTLS, "", err, evidence{})
		}
		nc = client
	}
	if deadline, ok := ctx.Deadline(); ok {
		_ = nc.SetDeadline(deadline) // the library clears it after the handshake
	}
	shake := &handshake{Conn: nc}
	return &Socket{Conn: shake, dialer: d, handshake: shake, uncertified: uncertified}, nil
}

// open opens the AMQP connection. The library speaks through t, which stands on raw; the caller
// closes it after an error.
func (d *Dialer) open(ctx context.Context, t io.ReadWriteCloser, raw *Socket) (*amqp.Connection, *Failure) {
	as, err := d.credentials(ctx)
	if err != nil {
		return nil, &Failure{Kind: KindLogin, Msg: d.Mask(err.Error()), Err: err}
	}
	stop := context.AfterFunc(ctx, func() {
		raw.Note(os.ErrDeadlineExceeded) // before the peer answers to the close with its own
		_ = raw.Conn.Close()
	})
	properties := amqp.Table{"product": "headerglass", "version": d.cfg.Version, "connection_name": cmp.Or(d.cfg.Name, "headerglass")}
	conn, err := amqp.Open(t, amqp.Config{
		SASL: d.logins(as, properties, raw.handshake), Vhost: d.vhost,
		Heartbeat: d.heartbeat, FrameSize: 131072, Properties: properties, Locale: "en_US",
	})
	if err != nil {
		stop()
		failed := raw.handshake.refine(d, err, d.explain(phaseHandshake, "the connection", err, raw.seen()))
		if conn != nil && failed.Kind == KindVHost {
			failed.Cluster, _ = conn.Properties["cluster_name"].(string)
		}
		return nil, failed
	}
	if !stop() {
		return nil, &Failure{
			Kind: KindLost,
			Msg:  "the connection attempt was cancelled",
			Err:  context.Cause(ctx),
		}
	}
	go d.keepToken(context.WithoutCancel(ctx), conn, raw, as)
	return conn, nil
}
