package web

import "net/http"

// serveHeartbeat notes that a browser still has a page open, which keeps the page's queues live.
func (s *Server) serveHeartbeat(w http.ResponseWriter, r *http.Request) error {
	view, err := s.params.View(r)
	if err != nil {
		return err
	}

	view.MarkShown()
	noStore(w.Header())
	w.WriteHeader(http.StatusNoContent)
	return nil
}
