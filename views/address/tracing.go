package address

// Tracing is where a form switches tracing on or off. Its fields are token, do and source. Without a source, the
// page's only one is meant.
func (l Links) Tracing() string { return l.Base + l.list(PathTracing) }

// TracingNotice is where any page reports that it is open, learns whether tracing is on, and stops it.
func (l Links) TracingNotice() string { return l.Base + PathTracing }
