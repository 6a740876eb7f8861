package web

import "net/http"

// serveHeartbeat notes that a page is open or has closed. An open one keeps its queues live.
func (s *Server) serveHeartbeat(w http.ResponseWriter, r *http.Request) error {
	view, err := s.params.View(r)
	if err != nil {
		return err
	}

	if query := r.URL.Query(); query.Has("closed") {
		view.MarkClosed(query.Get("page"))
	} else {
		view.MarkShown(query.Get("page"))
	}

	noStore(w.Header())
	w.WriteHeader(http.StatusNoContent)
	return nil
}
