package main

import (
	"context"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
)

// faultyProxy passes requests on, until it is given a fault that answers them instead.
type faultyProxy struct {
	site string

	mu    sync.Mutex
	fault http.HandlerFunc
	spell context.Context // ends when the fault changes, and with it every open request and websocket
	end   context.CancelFunc
}

func startFaultyProxy(t *testing.T, next http.Handler) *faultyProxy {
	p := &faultyProxy{}
	p.spell, p.end = context.WithCancel(context.Background())
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		p.mu.Lock()
		fault, spell := p.fault, p.spell
		p.mu.Unlock()

		ctx, cancel := context.WithCancel(r.Context())
		defer cancel()
		defer context.AfterFunc(spell, cancel)()
		if fault != nil {
			fault(w, r.WithContext(ctx))
			return
		}
		next.ServeHTTP(w, r.WithContext(ctx))
	}))
	t.Cleanup(func() {
		p.fail(cutConnection)
		server.Close()
	})
	p.site = server.URL
	return p
}

// fail begins a fault, or ends it for nil.
func (p *faultyProxy) fail(fault http.HandlerFunc) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.end()
	p.fault = fault
	p.spell, p.end = context.WithCancel(context.Background())
}

func cutConnection(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }

func badGateway(w http.ResponseWriter, _ *http.Request) {
	http.Error(w, "Bad Gateway", http.StatusBadGateway)
}

// neverAnswer loses a request, as a network may. It stays open until the browser gives it up, or the test ends.
func neverAnswer(t *testing.T) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		conn, _, err := http.NewResponseController(w).Hijack()
		if err == nil {
			context.AfterFunc(t.Context(), func() { _ = conn.Close() })
		}
	}
}
