package params

import "net/http"

// PartHeader marks a script's request for a part of the page, such as the content of the inspector.
const PartHeader = "Headerglass-Part"

// WantsPart reports whether r has that header.
func WantsPart(r *http.Request) bool { return r.Header.Get(PartHeader) == "true" }
