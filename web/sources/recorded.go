package sources

// RecordedNames returns the sources that an export of v stands for, by the names that it records. A file stands for
// the sources that it records itself.
func (v View) RecordedNames() (names []string) {
	for _, m := range v.members {
		origin := m.Archive.Origin()
		recorded := origin.RecordedSources()
		if len(recorded) == 0 && (origin.Queue != "" || m.Status().History != nil) {
			recorded = []string{m.Name}
		}
		names = append(names, recorded...)
	}
	return names
}
