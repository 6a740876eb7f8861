package web

import (
	"errors"
	"net/http"
	"slices"
	"strconv"

	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/sources"
)

// The headers in which a script describes the list that its request is for.
const (
	runHeader   = "Headerglass-Run"   // what runOf returned for that list
	clockHeader = "Headerglass-Clock" // its parameter time
)

// loadHeader gives a script the URL of the page that must be loaded in place of its own.
const loadHeader = "Headerglass-Load"

// The headers with which an error page lets a script keep its list.
const (
	listHeader    = "Headerglass-List"     // the URL of the list without its message, which is no longer stored
	unreadHeader  = "Headerglass-Unread"   // that message may be in the queue, and the error page offers to read it
	badTimeHeader = "Headerglass-Bad-Time" // a field of the time menu, a space, and what is wrong with it
)

// describeToScript sets those headers for the error of a page.
func describeToScript(h http.Header, f failure, links address.Links) {
	if f.Status == http.StatusGone && lacksMessage(f.Err) {
		h.Set(listHeader, links.MessageList())
	}
	if errors.Is(f.Err, sources.ErrUnread) {
		h.Set(unreadHeader, "true")
	}
	if wrong, ok := errors.AsType[*params.Error](f.Err); ok && wrong.BesideField != "" {
		h.Set(badTimeHeader, wrong.Name+" "+wrong.BesideField)
	}
}

// runOf identifies the numbering of a list's messages. It begins anew with each start of the explorer, and each time
// that a queue is opened from the page.
func (s *Server) runOf(req *params.Request) string {
	configured := slices.ContainsFunc(s.cfg.Sources, func(one sources.Source) bool { return one.Name == req.Source })
	if req.Source == "" || configured {
		return s.run
	}
	return s.run + "~" + strconv.Itoa(req.View.Ordinal())
}

// isFromStaleList reports whether a message is asked for beside rows whose numbers now mean other messages, or none.
// parseErr is the error of parsing r into req.
func (s *Server) isFromStaleList(r *http.Request, req *params.Request, parseErr error) bool {
	run := r.Header.Get(runHeader)
	if run == "" || parseErr != nil {
		return run != "" && errors.Is(parseErr, sources.ErrNoSource)
	}
	return run != s.runOf(req)
}
