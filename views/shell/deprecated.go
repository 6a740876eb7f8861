package shell

import "github.com/headerglass/headerglass/fieldtable/source"

// StateWords are the state, and how far a file is read.
//
// Deprecated: use [StatusWord].
func StateWords(s source.Status) string {
	if allRead(s) {
		return "all read"
	}
	if progress := fileProgress(s); progress != "" {
		return s.State.String() + ": " + progress
	}
	return s.State.String()
}

func allRead(s source.Status) bool {
	u := s.Unseen()
	finished := s.State == source.WindowFull || (s.Released && s.State == source.Paused)
	return finished && s.Error == "" && u.Queued == 0 && !u.Shared && !u.Change.Any()
}
