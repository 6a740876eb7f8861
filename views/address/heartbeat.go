package address

// Heartbeat is the URL at which a page says that it still shows its sources.
func (l Links) Heartbeat() string { return l.Base + l.list(PathHeartbeat) }
