package web

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
)

type connKey struct{}

// withConn is the ConnContext of an http.Server.
func withConn(ctx context.Context, conn net.Conn) context.Context {
	if secured, ok := conn.(*tls.Conn); ok {
		conn = secured.NetConn() // closing TLS itself would announce an orderly end
	}
	return context.WithValue(withPeer(ctx, conn), connKey{}, conn)
}

// resetUnlessFinished makes a response that breaks off look like a failure to an HTTP/1.0 client, such as nginx with a
// bare proxy_pass.
//
// HTTP/1.0 has no chunks, so a response of unknown length ends when the connection does. Half an export would then pass
// for a whole one. A TCP reset is the only way to say otherwise. It is armed before the response begins, so that the
// kernel also sends it if the process ends.
func resetUnlessFinished(r *http.Request) (end func(finished bool)) {
	conn, isTCP := r.Context().Value(connKey{}).(*net.TCPConn)
	if !isTCP || r.ProtoAtLeast(1, 1) {
		return func(bool) {}
	}

	const reset, orderly = 0, -1
	_ = conn.SetLinger(reset) // these fail only if the client has gone
	return func(finished bool) {
		if finished {
			_ = conn.SetLinger(orderly)
		} else {
			_ = conn.Close()
		}
	}
}
