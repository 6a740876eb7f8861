package sources

import (
	"fmt"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/query"
)

const (
	skippedProperty = "$skipped"
	notSkipped      = skippedProperty + " = false"
)

// Skipper knows the messages of a dead-letter queue that are left out, so that each failure counts once.
type Skipper interface {
	// Skipped counts those that are still in the queue. A reason stays, with 0, when its messages have left.
	Skipped() SkipCounts
	// Leave returns why a redrive must not send a message, or "".
	Leave(archive.Message) (why string)
}

// SkipCounts counts the skipped messages of one queue by reason.
type SkipCounts map[string]uint64

// Notes returns a sentence for each reason, the most frequent first.
func (c SkipCounts) Notes(queue string) (notes []string) {
	for _, why := range byCount(c) {
		if c[why] > 0 {
			notes = append(notes, fmt.Sprintf("Among all dead letters, %s of queue %q %s skipped: %s",
				plural.Of(c[why], "message"), queue, plural.Verb(c[why], "is", "are"), why))
		}
	}
	return notes
}

// Skips reports whether a source of v has skipped messages.
func (v View) Skips() bool {
	return slices.ContainsFunc(v.members, func(m *member) bool { return m.Skipper != nil && len(m.Skipper.Skipped()) > 0 })
}

// CountingOnce narrows a filter to the messages that are not skipped, unless it asks about those.
func (v View) CountingOnce(f *query.Filter) (*query.Filter, error) {
	if !v.Skips() || slices.Contains(f.Properties(), skippedProperty) {
		return f, nil
	}
	return query.Compile(query.Conjoin(f.String(), notSkipped))
}

// Leaving returns the Leave of all sources of v, for messages that an action reads anew. Those tell only their
// queue's name, so a name that several virtual hosts share is left to CountingOnce.
func (v View) Leaving() func(archive.Message) (why string) {
	byQueue := map[string][]Skipper{}
	for _, m := range v.members {
		queue := m.Archive.Origin().Queue
		byQueue[queue] = append(byQueue[queue], m.Skipper)
	}

	return func(m archive.Message) string {
		if found := byQueue[m.Origin().Queue]; len(found) == 1 && found[0] != nil {
			return found[0].Leave(m)
		}
		return ""
	}
}

func (v View) skipNotes() (notes []string) {
	const most = 3

	for _, m := range v.members {
		if m.Skipper != nil {
			notes = append(notes, m.Skipper.Skipped().Notes(m.Archive.Origin().Queue+v.set.spread().qualifier(m.Place))...)
		}
	}

	if len(notes) > most && len(v.members) > 1 {
		return append(notes[:most], "The pages of the queues name more skipped messages.")
	}
	return notes
}
