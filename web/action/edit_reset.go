package action

import (
	"bytes"
	"context"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/shellword"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/action/internal/framework"
	"github.com/headerglass/headerglass/web/internal/headeredit"
	"github.com/headerglass/headerglass/web/internal/stamps"
)

// resetForRetry undoes what the broker and the framework have recorded of a failure, so that the consumer sees the
// message as it did the first time.
func (p *preparer) resetForRetry(ctx context.Context, m archive.Message, out *outgoing, s *splice) (reason string) {
	f := out.trail.failure
	if p.wasParkedInTarget(ctx, m, out) {
		f = nil
	}
	if f != nil {
		if reason := p.resetBody(f, out); reason != "" {
			return reason
		}
	}
	if earlier := p.earlierFailures(ctx, out); len(earlier) > 0 {
		s.deaths = encodeDeaths(earlier)
		keptIn := "x-death and " + deathsHeader
		if s.textOnly {
			keptIn = deathsHeader
		}
		out.note("keep the earlier failure in " + keptIn)
	}

	p.noteCounters(out)
	p.noteGuessed(out)

	routing := s.drop
	s.count = true
	s.source = p.Queue
	s.edits = p.Edits.after(out.trail.message().Resets())
	s.properties = p.Edits.properties
	s.drop = func(name string) bool {
		if name == "x-death" || name == deathsHeader {
			return s.deaths == nil || (s.textOnly && name == "x-death")
		}
		return routing(name) || recordsFailure(f, name)
	}
	return ""
}

// recordsFailure reports whether a header must go before a message is tried again. f may be nil.
func recordsFailure(f *query.Failure, name string) bool {
	return name == "x-death" || name == deathsHeader || stamps.Named(name) || name == "x-deduplication-header" ||
		strings.HasPrefix(name, "x-first-death-") || strings.HasPrefix(name, "x-last-death-") || (f != nil && f.Resets(name))
}

// noteCounters names the application's counts of attempts. Only its authors know where one starts, so it stays.
func (p *preparer) noteCounters(out *outgoing) {
	for _, name := range out.trail.message().Counters() {
		if !p.isEdited(name) {
			out.note("note: the retry counter " + name + " stays, so a second failure may get no retries; --set " + shellword.Arg(name+"=0") + " resets it")
		}
	}
}

// noteGuessed names the headers that look like a record of the failure. They may be the publisher's data, so they stay.
func (p *preparer) noteGuessed(out *outgoing) {
	const mostNamed = 8

	names := slices.DeleteFunc(out.trail.message().Guessed(), p.isEdited)
	if len(names) > 0 {
		slices.Sort(names)
		flags := "--unset " + strings.Join(names[:min(len(names), mostNamed)], " --unset ")
		out.note("note: headers that may describe a failure stay; " + flags + " removes them")
	}
}

func (p *preparer) isEdited(header string) bool {
	return slices.ContainsFunc(p.Edits.list, headeredit.Edit{Path: headeredit.TopLevel(header)}.SamePath)
}

// earlierFailures returns the deaths that have brought the message to its target.
func (p *preparer) earlierFailures(ctx context.Context, out *outgoing) []death {
	return slices.DeleteFunc(out.trail.deathsBefore(out.queue), func(d death) bool { return p.wasDelay(ctx, d) })
}

// wasParkedInTarget reports whether the target is the error queue of another. The framework's record must then stay.
func (p *preparer) wasParkedInTarget(ctx context.Context, m archive.Message, out *outgoing) bool {
	if f := out.trail.failure; f == nil || f.Convention == "rabbitmq" || out.trail.deathIn(out.queue) < 0 {
		return false
	}

	f := query.FailureOf(p.withDeaths(m, nil), p.Dialect)
	return f != nil && f.NamesQueue() && f.Queue != out.queue && p.exists(ctx, f.Queue) == yes
}

// resetBody deals with what a framework keeps in the body.
func (p *preparer) resetBody(f *query.Failure, out *outgoing) (reason string) {
	its := framework.Named(f.Convention)
	content := framework.Content{Header: out.header, Body: out.body}
	if its.Unwrap != nil {
		if err := its.Unwrap(&content); err != nil && p.censor != nil {
			return "its " + its.Wrapper + " cannot be read" // the error may quote the body
		} else if err != nil {
			return "its " + its.Wrapper + " cannot be read: " + err.Error()
		}
	}
	if its.ResetBody != nil {
		its.ResetBody(f, &content)
	}

	out.header = content.Header
	out.body = content.Body
	for _, note := range content.Notes {
		out.note(note)
	}
	return ""
}

// filtered returns m as the filter sees it: a wrapper has the redrive count of the message in it.
func (p *preparer) filtered(m archive.Message) archive.Message {
	if !strings.Contains(p.Filter.String(), counterHeader) || !bytes.Contains(m.Body(), []byte(counterHeader)) {
		return m
	}

	unwrap := p.trailOf(m).message().Framework().Unwrap
	content := framework.Content{Body: m.Body()}
	if unwrap == nil || unwrap(&content) != nil {
		return m
	}

	inner, _ := wire.ViewContentHeader(content.Header).HeaderTable()
	count, ok := fieldtable.View(inner, fieldtable.RabbitMQ()).Get(counterHeader)
	if !ok {
		return m
	}

	table, _ := m.HeaderTable()
	return p.withTable(m, headeredit.With(table, counterHeader, count.Encoded()))
}
