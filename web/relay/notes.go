package relay

import (
	"fmt"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// notes are plain sentences about what passed and is not shown.
func notesOf(r source.Relay) []string {
	var notes []string
	if r.Overlooked > 0 {
		notes = append(notes, fmt.Sprintf("The parser fell behind: %s were forwarded unread, at %s. Those messages are not shown.",
			plural.Of(r.Overlooked, "byte"), plural.Of(r.Gaps, "place")))
	}
	if r.Foreign > 0 {
		notes = append(notes, fmt.Sprintf("%s %s not speak AMQP 0-9-1 and passed unread; the last: %s.",
			plural.Of(r.Foreign, "connection"), plural.Verb(r.Foreign, "does", "do"), r.ForeignAs))
	}
	if r.Broken > 0 {
		notes = append(notes, fmt.Sprintf("%s could not be read to the end. Everything was forwarded.",
			plural.Of(r.Broken, "connection")))
	}
	if r.Unwritten > 0 {
		notes = append(notes, fmt.Sprintf("%s could not be written and %s not shown: %s. Everything was forwarded.",
			plural.Of(r.Unwritten, "message"), plural.Verb(r.Unwritten, "is", "are"), r.UnwrittenAs))
	}
	return notes
}
