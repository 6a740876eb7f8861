package action

import (
	"fmt"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/sources"
)

// redactedFilter applies a command's filter to whole messages, although its user may have seen only redacted ones. A
// failure that quotes a redacted value has another cause there, so excluding the cause that was shown would take it.
type redactedFilter struct {
	request           *Request
	shown, withQuotes sources.Batch
	matcher           query.VersionMatcher
	scratch           query.Scratch

	guesser *redactionGuesser // nil if the filter names no placeholder
	// disputed counts the messages that stay because their redacted copies get another verdict.
	disputed int
	// foreign says that the filter seems to come from a reader with other patterns.
	foreign bool
}

func newRedactedFilter(r *Request) *redactedFilter {
	f := &redactedFilter{request: r}
	f.shown.Redact = r.Redact
	f.withQuotes.Redact = r.Redact.KeepingQuotes()
	if r.Filter != nil && r.Filter.MayNamePlaceholder() {
		f.guesser = newRedactionGuesser(r.Dialect)
	}
	return f
}

// selects applies the request's filter, and notes what the plan must say about m.
func (f *redactedFilter) selects(m archive.Message) (selected, undecided bool) {
	r := f.request
	shown := redactedCopy(&f.shown, m)
	verdict, disputed := f.match(r.Filter, m, shown)
	if disputed {
		f.disputed++
	}

	if verdict == query.Yes && f.guesser != nil && !f.foreign {
		f.foreign = r.Filter.NamesOtherVersion(shown, f.guesser.versionsOf(m), r.Dialect, &f.scratch)
	}
	return verdict == query.Yes, verdict == query.Damaged && !disputed
}

// matches reports whether a filter would select m.
func (f *redactedFilter) matches(filter *query.Filter, m archive.Message) bool {
	verdict, _ := f.match(filter, m, redactedCopy(&f.shown, m))
	return verdict == query.Yes
}

func (f *redactedFilter) match(filter *query.Filter, m, shown archive.Message) (_ query.Verdict, disputed bool) {
	if !shown.Redacted() {
		return filter.MatchQueued(m, f.request.Dialect, &f.scratch), false
	}

	withQuotes := func() archive.Message { return redactedCopy(&f.withQuotes, m) }
	return f.matcher.Match(filter, query.Versions{Whole: m, Shown: shown, WithQuotes: withQuotes}, f.request.Dialect)
}

// redactedCopy returns m itself if the batch has no patterns.
func redactedCopy(b *sources.Batch, m archive.Message) archive.Message {
	if b.Redact == nil {
		return m
	}

	copied, _ := b.Copy(m) // it cannot be evicted before it is returned
	return copied.As(m.Seq(), m.Origin())
}

func (f *redactedFilter) warnings() (lines []string) {
	if f.disputed > 0 {
		lines = append(lines, fmt.Sprintf("The filter decides %s differently with and without the values of HEADERGLASS_REDACT. They stay. "+
			"Take the filter from query with that variable set, or unset it to select by the real values.", plural.Of(f.disputed, "message")))
	}
	if f.foreign {
		lines = append(lines, "The filter names a cause or text that selected messages have only when they are redacted, so it may take "+
			"messages that it excluded where you copied it from. Set HEADERGLASS_REDACT to the patterns of that page or command.")
	}
	return lines
}
