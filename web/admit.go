package web

import (
	"math"
	"net/http"
	"strconv"

	"github.com/gorilla/websocket"

	"github.com/headerglass/headerglass/web/budget"
)

// bulkyHeadBytes is twice the longest URL or header that nginx and Apache take by default.
const bulkyHeadBytes = 16 << 10

// placesOfEach lets each address have n requests under way, and a quarter as many wait.
func placesOfEach(n int) *budget.Limiter {
	return budget.NewTurns(budget.Limits{All: math.MaxInt, Each: n, Line: n / 4, Wait: budget.Wait})
}

// admit refuses a request of an address that has many under way already.
func (s *Server) admit(next http.Handler) http.Handler {
	ordinary := admitWithin(s.admitted, next)
	bulky := admitWithin(s.bulky, ordinary)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case websocket.IsWebSocketUpgrade(r): // the connection is its own; HTTP/2 has no such requests
			next.ServeHTTP(w, r)
		case headBytes(r) > bulkyHeadBytes:
			bulky.ServeHTTP(w, r)
		default:
			ordinary.ServeHTTP(w, r)
		}
	})
}

// admitWithin serves a request that gets one of the places.
func admitWithin(places *budget.Limiter, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		release, err := places.Acquire(r.Context())
		if err != nil {
			turnAway(w, r)
			return
		}
		defer release()
		next.ServeHTTP(w, r)
	})
}

// turnAway answers without a body: a peer that takes nothing could keep it waiting.
func turnAway(w http.ResponseWriter, r *http.Request) {
	noStore(w.Header())
	w.Header().Set("Retry-After", strconv.Itoa(retryAfterSeconds))
	if r.ProtoMajor == 1 { // an idle connection keeps its last request line in memory
		w.Header().Set("Connection", "close")
	}
	w.WriteHeader(http.StatusServiceUnavailable)
}

// headBytes is the size of a request's URL and headers.
func headBytes(r *http.Request) int {
	size := len(r.RequestURI)
	for name, values := range r.Header {
		for _, value := range values {
			size += len(name) + len(value)
		}
	}
	return size
}
