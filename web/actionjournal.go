package web

import (
	"net/http"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/web/action"
)

// serveForgottenJob answers the link of a job from another run. Only the journal knows whether it was carried out, and
// to plan it again could send its messages twice.
func (s *Server) serveForgottenJob(w http.ResponseWriter, r *http.Request, id string) error {
	links := address.Links{Base: s.base}
	records, _ := action.List(s.cfg.Actions.Journal) // Activity names what cannot be read
	if slices.ContainsFunc(records, func(record action.Record) bool { return record.IsOfJob(id) }) {
		http.Redirect(w, r, links.ActivityOf(id), http.StatusFound) // #nosec G710 -- a path of this site
		return nil
	}

	problem := kit.Problem{
		Title:  "This plan has ended",
		Msg:    "This action is not waiting any more, and no entry of this explorer's journal has its id.",
		Hint:   "An earlier release or another explorer may have carried it out. Check that before you plan it again.",
		Action: "Show Activity",
		URL:    links.Activity(),
	}

	places, _ := address.ParsePlaces(r.URL.Query()) // they only add to the sentence
	var queues []string
	for _, p := range places {
		queues = append(queues, p.Name+" in "+p.HostLabel())
	}
	if len(queues) > 0 {
		problem.Msg += " It was for " + strings.Join(queues, ", and ") + "."
	}
	return &sentenceError{&problemError{actionError(action.ErrNoJob), problem}, problem.Msg + " " + problem.Hint}
}

// isNamesake reports whether the name of a job's source has passed to another queue, after the job's own was closed.
func (s *Server) isNamesake(j *action.Job, name string) bool {
	i := slices.Index(j.Sources, name)
	view, err := s.sources.Of(name)
	if i < 0 || err != nil || j.Places[i] == (source.Place{}) {
		return false
	}

	was := j.Places[i]
	was.Cluster = "" // within a run, a source may reach another node
	return !was.Compare(view.Place()).Same()
}
