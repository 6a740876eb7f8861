package web

import (
	"cmp"
	"context"
	"math"
	"net/http"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/views/listing"
	"github.com/headerglass/headerglass/web/export"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/internal/respond"
	"github.com/headerglass/headerglass/web/sources"
)

// wholeBodies is how large a body from sources.Bodies may be to go into an export. The copies that a
// format makes of it must fit the smallest budget; body.bin has a body of any size.
const wholeBodies = 2 << 20

// exportForms are the formats as a page offers them for its list. The menu itself names the limit that all of them have.
func (s *Server) exportForms(l *listing.List, cellLimit int) (forms []listing.ExportForm) {
	most := l.Total
	if l.Count != nil && l.Count.Complete {
		most = l.Count.Matched
	}

	for _, f := range export.Formats() {
		if f.Most > 0 && f.Most < s.cfg.ExportLimit && most > uint64(f.Most) {
			f.Use += "; at most the newest " + kit.Num(f.Most)
		}
		if f.Columns && cellLimit < math.MaxInt { // without a source, there is no limit
			f.Use += "; " + listing.CutsBodiesOver(cellLimit)
		}
		forms = append(forms, listing.ExportForm{
			Extension: f.Extension, Label: f.Label, Use: f.Use, Columns: f.Columns,
		})
	}
	return forms
}

// serveExport streams the messages that match, oldest first, so that what reads the file meets them
// in the order of their arrival. Where there are more than the limit allows, they are the newest.
// What arrives meanwhile is left out. Where some of them are evicted before they are written, the
// answer is cut off: what looks whole is whole.
func (s *Server) serveExport(f export.Format) handler {
	return s.exporting(func(w http.ResponseWriter, r *http.Request) error {
		req, err := s.params.Parse(r)
		if err != nil {
			return err
		}
		var announced announcement
		if f.Columns { // it has no bodies, and its cells must equal the list's
			req.View = req.View.WithoutSpareBodies()
		} else if announced, err = announcementOf(r, true); err != nil {
			return err
		}
		covered := req.View.CoverageOf(req.Query).WithUntimed(req.View.Untimed(r.Context(), req.Query))
		req.View = req.View.At(nil) // what is evicted meanwhile is not kept
		return s.respond.Stream(w, r, f.Memory, !f.Compressed, func(ctx context.Context, out *respond.Streamed) error {
			over, mayCut, err := announced.check(ctx, &req, s.exportLimit(r, f))
			if err != nil {
				return err
			}
			undecided, err := req.View.CountUndecided(ctx, req.Query, over)
			if err != nil {
				return err
			}
			covered = req.View.Now().CoverageAfterScan(req.Query, covered)
			selected := export.Selection{
				Filter:     req.Query.Filter,
				Dialect:    req.Query.Dialect,
				DialectOf:  req.DialectOf,
				Columns:    req.Query.Columns,
				Paths:      req.Columns,
				Shown:      r.URL.Query()["shown"],
				Sourced:    req.Together || req.Source != "",
				Sources:    req.View.RecordedNames,
				Last:       over.Last,
				Count:      over.Count,
				More:       over.More,
				Incomplete: covered.WithTruncated(undecided.Limited).Remark(),
			}
			h := w.Header()
			h.Set("Content-Type", f.Type)
			h.Set("Content-Disposition", `attachment; filename="`+f.FileName(selected)+`"`)
			h.Set("Headerglass-Coverage", cmp.Or(selected.Remark(), "complete"))
			if hint := exportHint(ctx, &req, over.Count > 0); hint != "" {
				h.Set("Headerglass-Hint", hint)
			}
			if r.Method == http.MethodHead {
				return nil
			}
			return s.writeExport(ctx, r, out, f, req, over, selected, mayCut)
		})
	})
}

// exportHint returns the hints that are fit for a response header, which repeats no quoted name and no control character.
func exportHint(ctx context.Context, req *params.Request, matched bool) string {
	if strings.Contains(req.Q, `"`) {
		return ""
	}

	lines := req.View.Now().Hints(ctx, req.Query, sources.Outcome{Matched: matched}).Lines()
	lines = slices.DeleteFunc(lines, func(line string) bool { return strings.ContainsFunc(line, unicode.IsControl) })
	return strings.Join(lines, "  ")
}

// exporting refuses a route that hands out many whole messages if exports are disabled.
func (s *Server) exporting(serve handler) handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		if s.cfg.NoExports {
			return errNoExports
		}
		return serve(w, r)
	}
}

// exportLimit is how many messages a file holds at most. Unlike a page's, an export's limit may be
// as large as the configuration allows.
func (s *Server) exportLimit(r *http.Request, f export.Format) int {
	limit := s.cfg.ExportLimit
	if f.Most > 0 {
		limit = min(limit, f.Most)
	}
	if n, err := strconv.Atoi(r.URL.Query().Get("limit")); err == nil && n > 0 {
		limit = min(limit, n)
	}
	return limit
}

// yieldEvery is a few milliseconds of an export. To a fast client it never blocks, so with every core busy it would
// keep ingest and short requests waiting for whole time slices.
const yieldEvery = 64

func (s *Server) writeExport(
	ctx context.Context, r *http.Request, out *respond.Streamed, f export.Format,
	req params.Request, over sources.Range, selected export.Selection, mayCut int,
) error {
	file, err := f.Begin(out, selected)
	if err != nil {
		return err
	}
	n := 0
	write := func(m archive.Message) error {
		if sources.IsCut(m) {
			if mayCut--; mayCut < 0 {
				return errMoreCut
			}
		}
		if n++; n%keptEvery == 1 {
			if err := out.Take(keptEvery * f.Kept); err != nil {
				return err
			}
		}
		if n%yieldEvery == 0 {
			runtime.Gosched()
		}
		if f.Decodes {
			s.fullDecodes.Add(1)
		}
		if f.Copies > 0 {
			copies := f.Copies * int64(m.Bytes())
			if err := out.Take(copies); err != nil {
				return err
			}
			defer out.Give(copies)
		}
		return file.Write(m)
	}
	if err := req.View.EachIn(ctx, req.Query, over, out, write); err != nil {
		return err
	}
	if n < over.Count {
		s.exportsCutOff.Add(1)
		s.logger.Warn("export cut off: messages were evicted before they were written",
			"path", r.URL.Path, "written", n, "missing", over.Count-n)
		if c, ok := file.(export.Cutter); ok {
			if err := c.Cut(over.Count - n); err != nil {
				return err
			}
		}
		return respond.ErrOvertaken
	}
	return file.Close()
}

// keptEvery is for how many messages at a time bytes are taken that are kept until the file ends.
const keptEvery = 64
