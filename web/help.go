package web

import (
	"cmp"
	"net/http"

	"github.com/go-chi/chi/v5"

	"github.com/headerglass/headerglass/static/manual"
	"github.com/headerglass/headerglass/views/help"
	"github.com/headerglass/headerglass/web/internal/params"
)

// serveHelp serves a page of the manual, or its index.
func (s *Server) serveHelp(w http.ResponseWriter, r *http.Request) error {
	source, ok := manual.Markdown(cmp.Or(chi.URLParam(r, "page"), manual.Index))
	if !ok {
		return params.ErrNoPage
	}
	req := params.Request{View: s.params.Sources.View()}
	req.Local = params.LocalZone(r)
	frame := s.frame(&req)
	title, html, err := manual.HTML(source, frame.Links.Help)
	if err != nil {
		return err
	}
	frame.Title = title
	return s.render(w, r, http.StatusOK, help.Document(frame, html))
}

// topicOf returns the section of the manual that explains a failed request, or "" if its sentence
// says all there is.
func topicOf(f failure) string {
	switch topic := wordingOf(f.Err).topic; {
	case topic != "":
		return topic
	case f.Offset >= 0:
		return "filters"
	case f.Status == http.StatusBadRequest, f.Status == http.StatusNotFound, f.Status == http.StatusMethodNotAllowed:
		return "http-api#routes"
	case f.Status == http.StatusForbidden:
		return "security"
	case f.Status == http.StatusGone:
		return "limits#memory"
	case f.Status == http.StatusConflict:
		return "limits#large-messages"
	case f.Status == http.StatusInternalServerError:
		return ""
	}
	return "limits"
}
