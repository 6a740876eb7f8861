// Package exportcomment writes and reads the comment by which a zip, pcapng or Parquet export says that it lacks matches.
//
// The wording is a stored format. If it changes, [SaysIncomplete] must still accept the earlier one, or the exports
// that users have kept would pass for complete.
package exportcomment

import (
	"fmt"
	"regexp"
	"strings"
)

// Prefix starts the comment of every export.
const Prefix = "headerglass: "

// Unsearched says that only some messages were searched. reason is one word, and total is a number or plain words.
func Unsearched(reason string, searched uint64, total string) string {
	return fmt.Sprintf("incomplete (%s): searched %d of %s messages", reason, searched, total)
}

// WithLimit adds to a comment that a limit has left out all but the newest matches.
func WithLimit(comment string, exported int) string {
	return fmt.Sprintf("%s (only the newest %d)", comment, exported)
}

// WithUnsearched ends a comment with a result of [Unsearched].
func WithUnsearched(comment, unsearched string) string { return comment + "; " + unsearched }

// SaysIncomplete reports whether a comment is a result of [WithLimit] or [WithUnsearched].
func SaysIncomplete(comment string) bool {
	return strings.HasPrefix(comment, Prefix) &&
		regexp.MustCompile(`( \(only the newest \d+\)|; incomplete \(\w+\): [\w ]+)$`).MatchString(comment)
}
