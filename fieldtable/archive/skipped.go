package archive

// MarkSkipped says which messages a count of dead letters leaves out, such as the copies in a catch-all queue. It
// replaces earlier marks. why returns "" for a message that counts, and must be safe for concurrent use.
func (a *Archive) MarkSkipped(why func(Message) string) { a.Origin().skipped.Store(&why) }

// Skipped returns why a count of dead letters leaves the message out, or "".
func (m Message) Skipped() (why string) {
	if m.origin == nil || m.origin.skipped == nil {
		return ""
	}

	if mark := m.origin.skipped.Load(); mark != nil {
		return (*mark)(m)
	}
	return ""
}
