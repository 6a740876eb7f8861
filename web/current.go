package web

import (
	"context"
	"fmt"
	"hash/fnv"
	"net/http"
	"strconv"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/shell"
	"github.com/headerglass/headerglass/web/access"
	"github.com/headerglass/headerglass/web/internal/acting"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/sources"
)

// versionEvery is how often an open page is told the version of its sources.
const versionEvery = time.Second

// queuesEvery is how often an open queue list asks for the broker's counts, which no source announces.
const queuesEvery = 10 * time.Second

// keepCurrent describes a page that fetches url again, or else its own, when its sources change.
func (s *Server) keepCurrent(req *params.Request, url string) shell.Current {
	links := s.links(req)
	links.State = address.State{}
	return shell.Current{Feed: links.Live() + "?format=version", URL: url, Version: s.versionOf(req.View, req.View.Status())}
}

// stillCurrent is for a page that has taken time to build. If the status that it shows is not that of its version, it
// gets no version, and so is fetched again even if the earlier status returns.
func (s *Server) stillCurrent(c shell.Current, v sources.View, shown source.Status) shell.Current {
	if s.versionOf(v, shown) != c.Version {
		c.Version = ""
	}
	return c
}

// versionOf changes whenever a count or the status of v may have, and with the hour, since pages say "today".
func (s *Server) versionOf(v sources.View, status source.Status) string {
	sum := fnv.New64a()
	_, _ = fmt.Fprintln(sum, s.run, s.cfg.Now().Truncate(time.Hour).Unix(), v.End(), status.Left, status.Unseen(), status.Loading(),
		status.State, status.Mode, status.Held, status.ReadAt.Unix(), status.Scan, status.RefreshCounts, status.Error, status.Notes)

	situation := status.Situation(source.Rights{})
	_, _ = fmt.Fprintln(sum, situation.Word, situation.Line, situation.Sentence, len(situation.Steps), status.RecentGap, status.Sampling != nil)
	for _, b := range v.Baselines() {
		_, _ = fmt.Fprintln(sum, b.Baseline)
	}
	if s.cfg.Actions != nil {
		_, _ = fmt.Fprintln(sum, acting.Reminders(s.cfg.Actions, s.base), acting.Holds(s.cfg.Actions, v, s.base))
	}
	return strconv.FormatUint(sum.Sum64(), 36)
}

// serveVersionFeed tells an open page when to fetch itself again.
func (s *Server) serveVersionFeed(w http.ResponseWriter, r *http.Request) error {
	signedIn := s.gate.Still(r)
	return feedError(s.live.ServeFrames(w, r, clientOf(r), func(ctx context.Context, send func([]byte) error) error {
		for signedIn() {
			req, err := s.params.Parse(r) // sources come and go
			if err != nil {
				return err
			}
			if err := send(fmt.Appendf(nil, `{"version":%q}`, s.versionOf(req.View, req.View.Status()))); err != nil {
				return err
			}

			select {
			case <-ctx.Done():
				return nil
			case <-time.After(versionEvery):
			}
		}
		return access.ErrLogin
	}))
}
