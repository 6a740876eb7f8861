package export

import "github.com/headerglass/headerglass/fieldtable/archive"

// asRecorded gives a message of a file the source that the file records, so that a converted backup can still be
// put back into its queues.
func asRecorded(m archive.Message) archive.Message {
	name := m.Origin().RecordedSource(m.Seq())
	if name == "" {
		return m
	}

	origin := *m.Origin()
	origin.Source = name
	return m.As(m.Seq(), &origin)
}
