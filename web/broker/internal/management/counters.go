package management

import (
	"context"
	"net/url"
	"time"
)

// ratesMode is the broker's setting of that name, which changes only with a restart.
type ratesMode struct {
	none bool
	at   time.Time
}

// CountsMessages reports whether the broker's statistics have message counters. With rates_mode = none, a busy queue
// looks like one that has never had a message. Unknown counts as no.
func (m *Client) CountsMessages(ctx context.Context) bool {
	const lifetime = 5 * time.Minute
	if known := m.ratesMode.Load(); known != nil && time.Since(known.at) < lifetime {
		return !known.none
	}

	var overview struct {
		RatesMode string `json:"rates_mode"`
	}
	query := url.Values{"columns": {"rates_mode"}, "disable_stats": {"true"}}
	if err := m.Get(ctx, query, &overview, "its overview", "overview"); err != nil {
		return false
	}

	mode := &ratesMode{none: overview.RatesMode == "none", at: time.Now()}
	m.ratesMode.Store(mode)
	return !mode.none
}
