package pasted

import (
	"fmt"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// RedactedParam is the parameter that holds Input.Redacted. Without it, a redacted number would pass for a real 0.
const RedactedParam = "redacted"

func formatSpans(spans []archive.Span) string {
	var parts []string
	for _, span := range spans {
		parts = append(parts, fmt.Sprintf("%d-%d", span.From, span.To))
	}
	return strings.Join(parts, ".")
}

// ParseSpans reads RedactedParam. It skips what is not an ascending span within size bytes.
func ParseSpans(param string, size int) (spans []archive.Span) {
	end := 0
	for part := range strings.SplitSeq(param, ".") {
		var span archive.Span
		if _, err := fmt.Sscanf(part, "%d-%d", &span.From, &span.To); err == nil && end <= span.From && span.From <= span.To && span.To <= size {
			spans = append(spans, span)
			end = span.To
		}
	}
	return spans
}
