package api

import (
	"net/http"
	"time"

	"github.com/headerglass/headerglass/web/watch"
)

type watchList struct {
	Watches []watchCount `json:"watches"`
	Trouble string       `json:"trouble" doc:"why the webhook could not be called; empty if it was"`
}

type watchCount struct {
	Name    string            `json:"name"`
	Filter  *string           `json:"filter" doc:"null for a built-in watch"`
	Above   string            `json:"above" doc:"the rate, such as 5/m; empty if there is none"`
	Matches uint64            `json:"matches"`
	Recent  uint64            `json:"recent" doc:"matches of the last minute, or hour if the rate is per hour"`
	Since   *time.Time        `json:"since" doc:"when it went above its rate; null if it is not above"`
	Sources map[string]uint64 `json:"sources" doc:"the matches by source"`
}

// Watches serves what the watches have counted.
func (a *API) Watches(w http.ResponseWriter, _ *http.Request) error {
	list := watchList{Watches: []watchCount{}}
	if a.Watcher != nil {
		list = watchList{convert(a.Watcher.Counts(), newWatchCount), a.Watcher.Trouble()}
	}
	return Write(w, &list)
}

func newWatchCount(c watch.Count) watchCount {
	result := watchCount{
		Name: c.Name, Above: c.Above.String(), Matches: c.Total(), Recent: c.Recent, Sources: c.Sources,
	}
	if c.Filter != nil {
		result.Filter = new(c.Filter.String())
	}
	if !c.Since.IsZero() {
		result.Since = new(c.Since.UTC())
	}
	return result
}
