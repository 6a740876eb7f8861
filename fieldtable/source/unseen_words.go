package source

import (
	"strings"

	"github.com/headerglass/headerglass/fieldtable/plural"
)

// CoverageWords say which part of a queue was not read. They are empty if there is none.
func (s Status) CoverageWords() string {
	u := s.Unseen()
	hidden := u.Hidden.Count()
	return strings.Join(nonEmpty(
		onlyIf(u.Stream && s.Error == "", "The stream is still being read: its newest messages were not searched."),
		onlyIf(u.Queued > 0, u.queuedSentence()),
		onlyIf(u.HeldElsewhere > 0, HeldSentence(u.HeldElsewhere)),
		onlyIf(u.TakenMeanwhile, "Another client took messages during the last read, or they expired. They may not have been searched."),
		onlyIf(u.Shared && !u.Sampled, "Messages that other consumers hold were not searched."),
		onlyIf(u.Delayed, "Messages that wait for a delayed retry were not searched."),
		onlyIf(hidden > 0, "The queue also keeps "+u.Hidden.String()+". No client can read "+plural.Verb(hidden, "it", "them")+" now."),
		onlyIf(u.Unlisted, "Not every queue was searched."),
	), " ")
}

func (u Unseen) queuedSentence() string {
	if u.Depth <= u.Queued || u.Sampled {
		return counted(u.Queued, "queued message") + notSearched(u.Queued)
	}

	read := u.Depth - u.Queued
	share := number(read) + " of " + number(u.Depth) + " messages"
	if u.Scanning {
		return "Scanning: " + share + "."
	}
	return "Only the oldest " + share + " " + plural.Verb(read, "was", "were") + " searched."
}

// HeldSentence says that another client holds n messages.
func HeldSentence(n uint64) string {
	return counted(n, "message") + " that another client holds unacked" + notSearched(n)
}

func notSearched(n uint64) string { return " " + plural.Verb(n, "was", "were") + " not searched." }
