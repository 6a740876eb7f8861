package web

import (
	"cmp"
	"net/http"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/web/contract"
)

// serveDraft serves a schema of the headers that the messages which match have.
func (s *Server) serveDraft(w http.ResponseWriter, r *http.Request) error {
	req, err := s.parse(r)
	if err != nil {
		return err
	}
	of, _, err := sides(&req)
	if err != nil {
		return err
	}
	names, err := req.view.NamesOf(r.Context(), of, req.within(), s.kindsLimit(&req))
	if err != nil {
		return err
	}
	draft, err := contract.Draft(names, cmp.Or(req.dialect, fieldtable.Lenient()))
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", "application/schema+json")
	w.Header().Set("Content-Disposition", `attachment; filename="contract.json"`)
	_, err = w.Write(draft)
	return err
}
