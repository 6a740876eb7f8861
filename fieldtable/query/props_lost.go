package query

// isLost reports whether a damaged disk has destroyed the property's value in the current message. Such a message is
// stored as a blank one, so its routing key would read as empty, and its other properties as absent. p may be nil.
func (p *property) isLost(s *Scratch) bool {
	return p != nil && s.message.Lost() && !p.isOfArchive()
}

// isOfArchive reports whether the archive knows the property without reading the message. A lost message has
// the $received of its segment's oldest, which keeps its place in lists and time ranges.
func (p *property) isOfArchive() bool {
	switch p.name {
	case "seq", "received", "source", "queue", "left", "skipped", "no_time":
		return true
	}
	return false
}
