package web

import (
	"math"
	"net/http"
	"strconv"

	"github.com/gorilla/websocket"

	"github.com/headerglass/headerglass/web/budget"
)

// bulkyHeadBytes is far more than a browser sends for an ordinary page, cookies of a login included.
const bulkyHeadBytes = 16 << 10

// placesOfEach allows each address n requests in progress, and a quarter as many waiting.
func placesOfEach(n int) *budget.Limiter {
	return budget.NewTurns(budget.Limits{All: math.MaxInt, Each: n, Line: n / 4, Wait: budget.Wait})
}

// admit refuses a request of an address that has many in progress already.
func (s *Server) admit(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		for _, places := range s.placesFor(r) {
			release, err := places.Acquire(r.Context())
			if err != nil {
				turnAway(w, r)
				return
			}
			defer release()
		}
		next.ServeHTTP(w, r)
	})
}

// placesFor returns the limiters in each of which a request needs a place.
func (s *Server) placesFor(r *http.Request) []*budget.Limiter {
	switch {
	case websocket.IsWebSocketUpgrade(r): // the connection is its own; HTTP/2 has no such requests
		return nil
	case headBytes(r) > bulkyHeadBytes:
		return []*budget.Limiter{s.bulky, s.admitted}
	}
	return []*budget.Limiter{s.admitted}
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
