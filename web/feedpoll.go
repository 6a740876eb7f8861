package web

import (
	"net/http"
	"time"

	"github.com/headerglass/headerglass/web/internal/api"
	"github.com/headerglass/headerglass/web/internal/params"
)

const (
	// keepPolled is longer than two polls of a page are apart.
	keepPolled = 12 * time.Second
	// mostPolled limits the pages that are kept between their polls. Any other counts anew each time, for up to liveTime.
	mostPolled = 200
)

// servePoll answers with the messages of a list's feed, where a proxy refuses its websocket.
func (s *Server) servePoll(w http.ResponseWriter, r *http.Request) error {
	if !feedsList(r) {
		return params.Invalid("format", "The parameter format must be count, or be left out.")
	}

	searching := s.searching()
	req, after, err := s.parseFeed(r)
	if err != nil {
		return err
	}

	stream, page := s.listStream(r, req, after, searching)
	defer s.parts.close(page)
	s.parts.keep(page)

	messages, err := s.live.Poll(r.Context(), stream)
	if err != nil {
		return err
	}
	return api.Write(w, messages)
}

// keep holds an open page until its next poll. Otherwise each poll would forget what its counts cost, and a slow
// count would never end.
func (l *liveParts) keep(p *livePage) {
	l.mu.Lock()
	defer l.mu.Unlock()

	switch {
	case p.expiry != nil && p.expiry.Stop():
		p.expiry.Reset(keepPolled)
	case l.kept < mostPolled:
		l.kept++
		p.feeds++
		p.expiry = time.AfterFunc(keepPolled, func() { l.expire(p) })
	}
}

func (l *liveParts) expire(p *livePage) {
	l.mu.Lock()
	l.kept--
	l.mu.Unlock()

	l.close(p)
}

// expireAll ends the counts of the pages that wait for a poll.
func (l *liveParts) expireAll() {
	var waiting []*livePage
	l.mu.Lock()
	for _, p := range l.pages {
		if p.expiry != nil && p.expiry.Stop() {
			waiting = append(waiting, p)
		}
	}
	l.mu.Unlock()

	for _, p := range waiting {
		l.expire(p)
	}
}
