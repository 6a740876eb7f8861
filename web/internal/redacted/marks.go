// Package redacted carries a message's redaction marks through pcapng and Parquet files, and
// recovers them from files that have no exact marks.
package redacted

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// Marks says what redaction removed from a message, such as "26-30,49-59,body": byte ranges of the
// content header payload, each without its end, and the body or values in it. It is empty if nothing was removed.
type Marks string

// Unspecified is the marks of a message whose file says only that some values were redacted.
const Unspecified Marks = "?"

const (
	body       = "body"
	bodyValues = "body-values"
	// maxSpans limits the text to under 2 MiB. More spans are written as one that covers them all.
	maxSpans = 100_000
)

// Of returns the marks of m.
func Of(m archive.Message) Marks {
	if !m.Redacted() {
		return ""
	}
	spans := m.Removed()
	if len(spans) > maxSpans {
		spans = []archive.Span{{From: spans[0].From, To: spans[len(spans)-1].To}}
	}
	parts := make([]string, 0, len(spans)+1)
	for _, s := range spans {
		parts = append(parts, fmt.Sprintf("%d-%d", s.From, s.To))
	}
	if m.BodyValuesRedacted() {
		parts = append(parts, bodyValues)
	}
	if m.BodyRedacted() {
		parts = append(parts, body)
	}
	return Marks(strings.Join(parts, ","))
}

// Body reports whether the body was removed.
func (m Marks) Body() bool { return m == body || strings.HasSuffix(string(m), ","+body) }

// Spans returns the marks as [archive.Writer.BeginRedacted] takes them. If they are Unspecified or
// do not fit the content header payload, every value that looks overwritten counts as redacted: a
// real 0 may become unknown, but no placeholder passes for a value.
func (m Marks) Spans(payload []byte) (spans []archive.Span) {
	if m == "" {
		return nil
	}
	for part := range strings.SplitSeq(string(m), ",") {
		if part == body || part == bodyValues {
			continue
		}
		s, ok := parseSpan(part, len(payload))
		if !ok || len(spans) == maxSpans {
			spans = overwritten(payload)
			break
		}
		spans = append(spans, s)
	}
	if strings.Contains(string(m), bodyValues) {
		spans = append(spans, archive.BodyValuesSpan())
	}
	if m.Body() {
		spans = append(spans, archive.BodySpan())
	}
	return spans
}

func parseSpan(text string, size int) (s archive.Span, ok bool) {
	first, end, _ := strings.Cut(text, "-")
	from, errFrom := strconv.Atoi(first)
	to, errTo := strconv.Atoi(end)
	ok = errFrom == nil && errTo == nil && wire.ContentHeaderFixed <= from && from < to && to <= size
	return archive.Span{From: from, To: to}, ok
}
