package failure

// maxFlattened is how many nested exceptions are followed. Reaching a member of one skips over the inner ones, so
// a limit keeps the time linear.
const maxFlattened = 16

// readFlattened reads Symfony's FlattenException, which nests the chain as objects instead of printing it. It
// reports whether the failure has one.
func (r *Reader) readFlattened(t *trace) bool {
	add := func(kind, message, file, line, frames []byte) {
		t.exceptions++
		t.kind, t.message = kind, message
		if site := phpSite(file, line, frames); site.found() {
			t.site = site
		}
	}
	for e := r.failure.flattenedJSON; t.exceptions < maxFlattened && e.Member("class") != nil; e = e.Member("previous") {
		line, _ := e.Member("line").Uint()
		add(r.jsonText(e.Member("class")), r.jsonText(e.Member("message")), r.jsonText(e.Member("file")), r.decimal(line),
			r.jsonText(e.Member("trace_as_string")))
	}
	for e := r.failure.flattenedPHP; t.exceptions < maxFlattened && e.Member("class") != nil; e = e.Member("previous") {
		add(e.Member("class").Text(), e.Member("message").Text(), e.Member("file").Text(), r.decimal(e.Member("line").Uint()),
			e.Member("traceAsString").Text())
	}
	return t.exceptions > 0
}
