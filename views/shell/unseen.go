package shell

import (
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/kit"
)

// CoverageSentences word all that the stored messages lack. There is none if they lack nothing.
func CoverageSentences(s source.Status) []string {
	u := s.Unseen()
	return nonEmpty(
		s.CoverageWords(),
		onlyIf(u.File, "A file is still being read. The rest has not been searched yet."),
		onlyIf(u.Stream && s.Error != "", "The stream was not read to its end."),
		onlyIf(u.Uncounted, "The queue was not read to its end."),
		onlyIf(u.Sampled, "Only a sample was searched."),
		onlyIf(u.Missed, "Some messages were not copied, or could not be read."),
		onlyIf(u.Bypassed, "Messages reach the queue's consumers unseen."),
		onlyIf(u.Unverified && !u.Bypassed, "Messages may have passed unseen."),
		onlyIf(u.Export, "The export lacks messages of its source."),
		lostWords(u),
		changeSentence(u.Change),
	)
}

// LookedAt says how much of a queue is held, or "" if that is all of it or the broker was not asked.
func LookedAt(s source.Status) string {
	u := s.Unseen()
	return onlyIf(u.Depth > 0 && s.Held > 0 && !s.Browsing, kit.Num(s.Held)+" of "+kit.Num(u.Depth)+" peeked")
}

// lostWords say which messages can no longer be searched.
func lostWords(u source.Unseen) string {
	lost := nonEmpty(
		onlyIf(u.Evicted > 0, kit.Plural(u.Evicted, "evicted message")),
		onlyIf(u.Disconnections > 0, "what was routed during "+kit.Plural(u.Disconnections, "disconnection")),
		onlyIf(u.Undecoded, "what the relay forwarded without decoding"),
	)
	return onlyIf(len(lost) > 0, "Not searched: "+strings.Join(lost, ", and ")+".")
}

// changeWords are the short form of changeSentence.
func changeWords(c source.Change) string {
	counts := nonEmpty(
		onlyIf(c.Added > 0, kit.Num(c.Added)+" new"),
		onlyIf(c.Removed > 0, kit.Num(c.Removed)+" gone"),
	)
	switch {
	case c.Replaced:
		return "changed"
	case len(counts) > 0:
		return strings.Join(counts, ", ")
	}
	return onlyIf(c.Any(), "may have changed")
}

func changeSentence(c source.Change) string {
	return strings.Join(nonEmpty(
		onlyIf(c.Added > 0, "At least "+kit.Plural(c.Added, "message")+" arrived after the last read."),
		onlyIf(c.Removed > 0, "At least "+kit.Plural(c.Removed, "message")+" left or went to a consumer after the last read."),
		onlyIf(c.Replaced, "Messages have come and gone since the last read."),
		onlyIf(c.AtLimit, "A queue is at its length limit, where new messages replace old ones without changing its depth."),
		onlyIf(c.Unknown, "What has arrived since the last read is unknown."),
	), " ")
}

func onlyIf(applies bool, text string) string {
	if !applies {
		return ""
	}
	return text
}

func nonEmpty(texts ...string) []string {
	return slices.DeleteFunc(texts, func(text string) bool { return text == "" })
}
