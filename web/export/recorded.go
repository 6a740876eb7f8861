package export

import (
	"encoding/json"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// writtenSources has the names of the sources of which a file has a message.
type writtenSources map[string]bool

// add gives a message of a file the source that the file records, so that a converted backup can still be put back
// into its queues.
func (w writtenSources) add(m archive.Message) archive.Message {
	origin := m.Origin()
	if origin == nil {
		return m
	}

	name := origin.RecordedSource(m.Seq())
	if name == "" {
		w[origin.Source] = true
		return m
	}

	w[name] = true
	recorded := *origin
	recorded.Source = name
	return m.As(m.Seq(), &recorded)
}

// empty returns the sources of s that the file has no message of. A file without messages records none. Nor does
// one whose filter chooses among the sources, which is how a user takes one queue out of a backup.
func (w writtenSources) empty(s Selection) []string {
	if s.Sources == nil || len(w) == 0 {
		return nil
	}
	if tested := s.Filter.Properties(); slices.Contains(tested, "$queue") || slices.Contains(tested, "$source") {
		return nil
	}

	names := slices.DeleteFunc(slices.Sorted(slices.Values(s.Sources())), func(name string) bool { return w[name] })
	return slices.Compact(names)
}

// emptyJSON is empty as a JSON array, or "" if there is no such source.
func (w writtenSources) emptyJSON(s Selection) string {
	names := w.empty(s)
	if len(names) == 0 {
		return ""
	}

	text, _ := json.Marshal(names) // strings cannot fail
	return string(text)
}
