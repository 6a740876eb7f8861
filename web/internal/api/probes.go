package api

import (
	"io"
	"net/http"
)

// Health says that the process serves requests.
func (a *API) Health(w http.ResponseWriter, r *http.Request) error {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	_, _ = io.WriteString(w, "ok\n")
	return nil
}

// Ready says whether messages can arrive: 503 unless every search for queues has succeeded once, and every
// source is connected and consuming, rests as it is meant to, or waits for consent. A full window counts as consuming, and files that have been read
// count as all that is to come. It says the state that needs attention most, and names no source:
// it asks for no login.
func (a *API) Ready(w http.ResponseWriter, r *http.Request) error {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	v := a.Parser.Sources.View()
	state := v.Status().State
	if !v.Ready() {
		w.WriteHeader(http.StatusServiceUnavailable)
	}
	_, _ = io.WriteString(w, state.String()+"\n")
	return nil
}
