package address

// Tracing is where a form switches tracing on or off. Its fields are token, do and source. Without a source, the
// page's only one is meant.
func (l Links) Tracing() string { return l.Base + l.list(PathTracing) }
