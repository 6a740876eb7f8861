package web

import (
	"net/http"
	"strconv"

	"github.com/go-chi/chi/v5"

	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/internal/respond"
)

// serveAsset serves an embedded file under its hashed name. What a name stands for
// never changes, so browsers keep it for good. Names come from a map: there is
// no path to walk out of.
func (s *Server) serveAsset(w http.ResponseWriter, r *http.Request) error {
	f, ok := s.assets.Lookup(chi.URLParam(r, "*"))
	if !ok {
		return params.ErrNoPage
	}
	h := w.Header()
	h.Set("Content-Type", f.Type)
	h.Set("Cache-Control", "public, max-age=31536000, immutable")
	h.Set("Vary", "Accept-Encoding")
	body := f.Body
	if f.Gzip != nil && respond.AcceptsGzip(r) {
		h.Set("Content-Encoding", "gzip")
		body = f.Gzip
	}
	h.Set("Content-Length", strconv.Itoa(len(body)))
	w.WriteHeader(http.StatusOK)
	if r.Method != http.MethodHead {
		_, _ = w.Write(body) // an error here means that the browser went away
	}
	return nil
}
