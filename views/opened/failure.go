package opened

import (
	"strings"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/kit"
)

// failureWords is the root cause, such as "rejected in orders, 3 attempts".
func failureWords(f *query.Failure) string {
	words := f.Reason
	if words == "exception" { // our word for what a framework recorded, and none of RabbitMQ's reasons
		words = "a consumer reported an error"
	}
	if f.Queue != "" {
		words += " in " + f.Queue
	}
	if f.Attempts > 1 {
		words += ", " + kit.Plural(f.Attempts, "attempt")
	}
	return words
}

// stackLines returns the beginning of a stack trace, with spaces for tabs.
func stackLines(stack string) (lines []string) {
	const maxLines, maxLineBytes = 60, 240
	for line := range strings.Lines(stack) {
		if len(lines) == maxLines {
			return append(lines, "…")
		}
		line = strings.ReplaceAll(strings.TrimRight(line, "\r\n"), "\t", "    ")
		lines = append(lines, string(kit.Clip([]byte(line), maxLineBytes)))
	}
	return lines
}
