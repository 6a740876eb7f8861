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

	amqp "github.com/rabbitmq/amqp091-go"
)

// Layer puts something between the AMQP library and the socket, such as a reader that takes deliveries off it.
type Layer func(*Socket) io.ReadWriteCloser

// Dial opens a connection to the current node. layer may be nil. The caller closes the socket.
func (d *Dialer) Dial(ctx context.Context, layer Layer) (*amqp.Connection, *Socket, *Failure) {
	ctx, cancel := context.WithTimeout(ctx, d.dialTimeout)
	defer cancel()
	socket, failed := d.connect(ctx)
	if failed != nil {
		return nil, nil, failed
	}
	var transport io.ReadWriteCloser = socket
	if layer != nil {
		transport = layer(socket)
	}
	conn, failed := d.open(ctx, transport, socket)
	if failed != nil {
		_ = socket.Close()
		return nil, nil, d.offerSymfony(failed)
	}
	return conn, socket, nil
}

// DialAny is Dial to the first node that can be reached.
func (d *Dialer) DialAny(ctx context.Context, layer Layer) (*amqp.Connection, *Socket, *Failure) {
	for tried := 1; ; tried++ {
		conn, socket, failed := d.Dial(ctx, layer)
		if failed == nil || ctx.Err() != nil || !d.Failover(failed.Kind, tried) {
			return conn, socket, failed
		}
	}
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
		return nil, raw.handshake.refine(d, err, d.explain(phaseHandshake, "the connection", err, raw.seen()))
	}
	if !stop() {
		return nil, &Failure{
			Kind: KindLost,
			Msg:  "the connection attempt was cancelled",
			Err:  context.Cause(ctx),
		}
	}
	if !as.renew.IsZero() {
		go d.keepToken(context.WithoutCancel(ctx), conn, as.renew)
	}
	return conn, nil
}
