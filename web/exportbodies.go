package web

import (
	"context"
	"errors"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/listing"
	"github.com/headerglass/headerglass/web/internal/acting"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/sources"
)

var errMoreCut = errors.New("web: more bodies are cut than were announced")

// announcement is what a page has said about the bodies of a download. The download fails rather than have less.
type announcement struct {
	made bool
	cut  int
	// whole is the first message that would lose its rest. The number alone would miss that loss once cut messages are evicted.
	whole sources.Key
}

// announcementOf reads the parameters of a request. wholeByDefault makes one without them stand for cut=0.
func announcementOf(r *http.Request, wholeByDefault bool) (announcement, error) {
	values := r.URL.Query()
	if !values.Has(address.CutBodies) {
		return announcement{made: wholeByDefault}, nil
	}
	if values.Get(address.CutBodies) == address.AnyCutBodies {
		return announcement{}, nil
	}

	cut, err := strconv.Atoi(values.Get(address.CutBodies))
	if err != nil || cut < 0 {
		return announcement{}, params.Invalid(address.CutBodies, "The parameter "+address.CutBodies+" is neither a number of bodies nor "+address.AnyCutBodies+".")
	}

	a := announcement{made: true, cut: cut}
	if key := values.Get(address.WholeBody); key != "" {
		colon := strings.LastIndexByte(key, ':')
		a.whole.Source = key[:max(colon, 0)]
		if a.whole.Seq, err = strconv.ParseUint(key[colon+1:], 10, 64); err != nil {
			return a, params.Invalid(address.WholeBody, "The parameter "+address.WholeBody+" does not name a message.")
		}
	}
	return a, nil
}

// check returns the messages of an export, and how many of their bodies may turn out cut while it is written.
func (a announcement) check(ctx context.Context, req *params.Request, limit int) (over sources.Range, mayCut int, err error) {
	if !a.made {
		over, err = req.View.LastMatches(ctx, req.Query, limit)
		return over, math.MaxInt, err
	}

	over, count, err := req.View.CountBodies(ctx, req.Query, limit)
	if err == nil && (count.Cut > a.cut || a.lostRest(req.View.Now())) {
		err = errMoreCut
	}
	if err == nil && over.Count == 0 && a.cut > 0 && req.Before != "" {
		err = errMoreCut // all that was counted is evicted
	}
	return over, count.Cut, err
}

func (a announcement) lostRest(v sources.View) bool {
	if a.whole.Seq == 0 {
		return false
	}
	m, err := v.Get(a.whole)
	return err != nil || !v.CopiesWhole(m)
}

// announce returns the parameters that hold a download to "Every body is whole". The file may also have later arrivals,
// since it has them whole or fails.
//
// Announced cuts are only a lower limit. Once spare memory is full, each large arrival cuts another body, so on a live
// queue an exact number would be outdated before every click.
func announce(count sources.BodyCount) url.Values {
	if count.Cut > 0 {
		return url.Values{address.CutBodies: {address.AnyCutBodies}}
	}

	values := url.Values{address.CutBodies: {"0"}}
	if count.OldestSpare.Seq != 0 {
		values.Set(address.WholeBody, address.Key{Source: count.OldestSpare.Source, Seq: count.OldestSpare.Seq}.String())
	}
	return values
}

// serveExportBodies says how many bodies an export would cut, and how many possible matches it would leave out.
// Given the parameters of a download that has just been asked for, it also says whether that has failed, since a
// browser shows no reason.
func (s *Server) serveExportBodies(w http.ResponseWriter, r *http.Request) error {
	req, err := s.params.Parse(r)
	if err != nil {
		return err
	}
	announced, err := announcementOf(r, false)
	if err != nil {
		return err
	}

	req.View = req.View.At(nil) // what is evicted meanwhile is not kept
	note := listing.ExportBodies{Limit: wholeBodies, Hint: s.cfg.Remedies.Body}
	if announced.made {
		_, _, err := announced.check(r.Context(), &req, s.cfg.ExportLimit)
		if note.Outdated = errors.Is(err, errMoreCut); !note.Outdated {
			w.WriteHeader(http.StatusNoContent)
			return nil
		}
		req.DropCursors()
	}

	over, count, err := req.View.CountBodies(r.Context(), req.Query, s.cfg.ExportLimit)
	if err != nil {
		return err
	}

	undecided, err := req.View.CountUndecided(r.Context(), req.Query, over)
	if err != nil {
		return err
	}

	req.View = req.View.Now()
	note.Messages = over.Count
	note.Cut, note.TooLarge = count.Cut, count.TooLarge
	note.History = req.View.Status().History != nil
	note.Redacted = count.Redacted
	note.CutInCSV, note.CSVLimit = count.Spare, req.View.SureBodyLimit()
	note.UndecidedCut, note.Unreadable = undecided.Cut, undecided.Unreadable
	note.Parameters = announce(count).Encode()
	note.Command = acting.ExportCommand(r.Context(), &req, count, undecided)
	if params.WantsPart(r) {
		return s.render(w, r, http.StatusOK, listing.ExportNote(s.links(&req), note))
	}

	if count.Cut > 0 {
		note.Forms = slices.DeleteFunc(s.exportForms(&listing.List{}, 0), func(f listing.ExportForm) bool { return f.Columns })
		parameters := r.URL.Query()
		parameters.Set(address.CutBodies, address.AnyCutBodies)
		note.FormsQuery = parameters.Encode()
	}
	frame := s.frame(&req)
	frame.Title = "Export"
	return s.render(w, r, http.StatusOK, listing.ExportNotePage(frame, note))
}
