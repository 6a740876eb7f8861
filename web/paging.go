package web

import (
	"context"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/listing"
	"github.com/headerglass/headerglass/views/listwidth"
	"github.com/headerglass/headerglass/web/internal/acting"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/internal/preview"
	"github.com/headerglass/headerglass/web/sources"
)

// listWindow is the part of the matches that one page of the list shows.
type listWindow struct {
	found  sources.Page
	shown  []archive.Message // those of found that fit on the page
	rows   []listing.Row     // of shown
	layout *preview.Layout
}

// findWindow runs the query of req and renders as many rows as fit. It moves the cursors of req if
// they would miss the selected message, or give a short page at the newest end.
func (f fitting) findWindow(ctx context.Context, req *params.Request, selected archive.Message) (listWindow, error) {
	if req.Query.Order != nil { // a sorted list has all matches
		req.DropBounds()
	}
	w, err := f.fetch(ctx, req)
	atNewest := req.Query.Order == nil && req.Before == "" && !req.Query.Ascending
	switch {
	case err != nil:
		return w, err
	case atNewest && !selected.IsZero() && !contains(w.shown, selected):
		req.Query.Under = req.View.Above(selected)
		req.Before = req.CursorBelow(req.Query.Under).Beside(params.Key(req.View, selected))
		f.links.State.Before = req.Before // or closing a message would leave these rows under the URL of the newest
		return f.fetch(ctx, req)
	case req.Query.Ascending && len(w.found.Messages) < req.Query.Limit && !w.cut():
		req.DropAfter()
		return f.fetch(ctx, req)
	}
	return w, nil
}

// fetch runs the query once, and chooses the columns.
func (f fitting) fetch(ctx context.Context, req *params.Request) (w listWindow, err error) {
	if w.found, err = req.View.Run(ctx, req.Query); err != nil {
		return w, err
	}
	w.layout = layoutOf(ctx, req, f.frame, w.found.Messages)
	w.shown, w.rows, err = f.fit(ctx, w.found.Messages, *req, w.layout)
	return w, err
}

// cut reports whether matches were left off the page because of their size.
func (w *listWindow) cut() bool { return len(w.shown) < len(w.found.Messages) || w.found.Cut }

// incomplete reports whether the search ran out of time before the page was full.
func (w *listWindow) incomplete(req *params.Request) bool {
	return !w.found.Complete && (req.Query.Order != nil || (len(w.found.Messages) < req.Query.Limit && !w.found.Cut))
}

// setCursors gives l the cursors of the pages before and after the window.
func (w *listWindow) setCursors(l *listing.List, req *params.Request) {
	v, start := req.View, req.Query.Over
	if !req.Query.Ascending {
		if start = req.Query.Under; start == nil {
			start = v.End()
		}
	}
	if len(w.shown) > 0 && req.Query.Order == nil && (w.cut() || req.Query.Ascending) {
		if older := v.Lowest(w.shown, start); v.Reaches(older) {
			l.Older = req.CursorBelow(older)
		}
	} else if w.found.Next != nil {
		l.Older = req.CursorBelow(w.found.Next)
	}
	l.Older = besideLast(l.Older, v, w.shown)
	if (req.Before != "" || req.Query.Ascending) && len(w.shown) > 0 {
		l.Newer = req.CursorAbove(v.Highest(w.shown, start)).Beside(params.Key(v, w.shown[0]))
	}
}

// besideLast anchors a cursor at the last of the messages shown, if there is one.
func besideLast(c address.Cursor, v sources.View, shown []archive.Message) address.Cursor {
	if len(shown) == 0 {
		return c
	}
	return c.Beside(params.Key(v, shown[len(shown)-1]))
}

// setSortedCursors is setCursors for a sorted list.
func (s *Server) setSortedCursors(ctx context.Context, l *listing.List, req *params.Request, w *listWindow) {
	l.Newer, l.Older = s.params.SortedPages(ctx, req, &w.found, len(w.shown))
	l.NewerIsLatest = req.SortedPage != "" && l.Newer == ""
}

// maxRowsBytes is how much of a page its rows take, drawn.
const maxRowsBytes = 120_000

// fitting draws the rows of a page.
type fitting struct {
	view  sources.View
	gaps  []source.Gap
	links address.Links
	frame listwidth.Frame
	list  listing.List // what it says about its rows
}

// fit is as many of the messages found, newest first, as a page has room for: those next to its
// cursor, and one at least; and their rows, drawn.
func (f fitting) fit(
	ctx context.Context, ms []archive.Message, req params.Request, layout *preview.Layout,
) ([]archive.Message, []listing.Row, error) {
	l := f.list
	l.Rows = rows(f.view, ms, req, layout, f.gaps)
	l.Columns = columnsOfRows(layout, &req, l.Rows)
	acting.FillCheckboxes(f.view, ms, &l)
	if req.Query.Ascending {
		slices.Reverse(l.Rows)
	}
	err := l.Fit(ctx, f.links, room(maxRowsBytes, f.links))
	if req.Query.Ascending {
		slices.Reverse(l.Rows)
		return ms[len(ms)-len(l.Rows):], l.Rows, err
	}
	return ms[:len(l.Rows)], l.Rows, err
}
