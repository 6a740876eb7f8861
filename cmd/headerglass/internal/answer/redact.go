package answer

import (
	"cmp"
	"context"
	"net/url"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/sources"
)

// Redacting returns write for messages that were stored without r, or by a release that removed less. r may be nil.
func Redacting(r *archive.Redaction, write func(archive.Message) error) func(archive.Message) error {
	if r == nil {
		return write
	}

	copies := sources.Batch{Redact: r}
	return func(m archive.Message) error {
		shown, err := copies.Copy(m)
		if err != nil {
			return err
		}
		return write(shown.As(m.Seq(), m.Origin()))
	}
}

// AskRedacted is Ask for an answer without the values of r, which may be nil.
//
// The explorer computes values, causes and hints from what it has stored. Unless it redacts all that r does, they could
// quote a secret. The values and causes are then computed here, from its matching messages.
func (s *Server) AskRedacted(ctx context.Context, a *Answer, r *archive.Redaction) (sources.Coverage, error) {
	if r == nil {
		return s.Ask(ctx, a)
	}

	trusted, err := s.redacts(ctx, r)
	switch {
	case err != nil:
		return sources.Coverage{}, err
	case trusted:
		return s.Ask(ctx, a)
	}

	a.hideRemoteHint = true
	if a.Top != nil || a.Failures {
		return s.summarize(ctx, a, r)
	}
	s.BodyPrefixes = false // a body can show what a header repeats
	a.Write = Redacting(r, a.Write)
	return s.Ask(ctx, a)
}

// redacts reports whether the explorer removes all that r does.
func (s *Server) redacts(ctx context.Context, r *archive.Redaction) (bool, error) {
	probe := Server{URL: s.URL, Token: s.Token}
	resp, err := probe.get(ctx, "keys", url.Values{})
	if err != nil {
		return false, err
	}
	defer func() { _ = resp.Body.Close() }()

	patterns, err := url.QueryUnescape(resp.Header.Get("Headerglass-Redact"))
	return err == nil && r.CoveredBy(patterns), nil
}

// summarize counts the values or causes of the explorer's matches, after redaction.
func (s *Server) summarize(ctx context.Context, a *Answer, r *archive.Redaction) (sources.Coverage, error) {
	matches := &Answer{Question: Question{Query: a.Query}}
	matches.Order = nil

	// The explorer has applied these, and only it can decide $seq or violates().
	a.Filter, _ = query.Compile("") // it cannot fail
	a.Clock = nil
	a.From, a.To = time.Time{}, time.Time{}

	batch := sources.Batch{Redact: r}
	add := func() error {
		dialect := cmp.Or(a.Dialect, matches.dialects[batch.Origin.Source], fieldtable.Lenient())
		return visitBatch(&batch, dialect, func(v sources.View) error { return a.AddBatch(ctx, v) })
	}
	matches.Write = func(m archive.Message) error {
		if name := m.Origin().Source; batch.Full() || name != batch.Origin.Source {
			if err := add(); err != nil {
				return err
			}
			batch.Origin.Source = name
		}
		_, err := batch.Copy(m)
		return err
	}

	s.BodyPrefixes = false
	s.Sourced = func() {}
	s.Parameters.Del("sort")
	s.Parameters.Del("by")
	covered, err := s.Ask(ctx, matches)
	a.remoteUntimed = matches.remoteUntimed
	if err != nil {
		return covered, err
	}
	return covered, cmp.Or(add(), a.FinishBatches(ctx))
}
