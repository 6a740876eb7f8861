package answer

import (
	"context"
	"encoding/json"
	"net/url"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/sources"
)

// hasEnough reports whether a list is complete whatever else would match.
func (a *Answer) hasEnough() bool { return a.Rows > 0 && a.listed == a.Rows && len(a.Order) == 0 }

// Narrowed takes out of the coverage of a reading the messages that the question could not decide.
func (a *Answer) Narrowed(covered sources.Coverage) sources.Coverage {
	untimed := a.remoteUntimed
	if a.hinter != nil {
		untimed.Add(a.hinter.Untimed())
	}
	if a.hasEnough() {
		untimed = sources.Untimed{}
	}
	return covered.WithTruncated(a.Truncated).WithUntimed(untimed)
}

// decidingValues returns the sort keys that decide which messages are listed. They do only if the list is cut.
func (a *Answer) decidingValues() (values []*query.Operand) {
	if a.Rows == 0 {
		return nil
	}

	for _, term := range a.Order {
		values = append(values, term.By)
	}
	return values
}

// withLimited completes the coverage of a list. Its pages tell only that they have met undecided messages, and not why.
func (s *Server) withLimited(ctx context.Context, a *Answer, covered sources.Coverage) (_ sources.Coverage, err error) {
	if s.metUndecided {
		if covered, a.Undecided, err = s.coverageOf(ctx, "count", url.Values{}); err != nil {
			return covered, err
		}
	}

	for _, value := range a.decidingValues() {
		if a.Unreadable > 0 && covered.Why == "" && err == nil {
			covered, _, err = s.coverageOf(ctx, "values", url.Values{"of": {value.String()}, "limit": {"1"}})
		}
	}
	return covered, err
}

func (s *Server) coverageOf(ctx context.Context, route string, more url.Values) (covered sources.Coverage, undecided uint64, err error) {
	resp, err := s.get(ctx, route, more)
	if err != nil {
		return covered, 0, err
	}
	defer func() { _ = resp.Body.Close() }()

	var got struct {
		Undecided uint64
		Coverage  *remoteCoverage
	}
	if err := json.NewDecoder(resp.Body).Decode(&got); err != nil || got.Coverage == nil {
		return covered, 0, s.notAnExplorer()
	}
	return got.Coverage.local(), got.Undecided, nil
}
