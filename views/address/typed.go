package address

// The values of the parameter "typed". With it, a URL has the input of the search box in place of a filter. The server
// answers with a redirect to the filter, so that a reload or a bookmark is not interpreted again.
const (
	TypedAny    = "1"      // the server decides
	TypedText   = "text"   // search for what the box shows
	TypedFilter = "filter" // use what the box shows as a filter
)

// ReadAs is the newest page under the other reading of a filter. typed is TypedText or TypedFilter.
func (l Links) ReadAs(filter, typed string) string { return l.Filter(filter) + "&typed=" + typed }

// TypedFields are the hidden fields by which the server knows the input of the search box. The form also sets the time
// range, so it names the page's filter: unchanged input keeps its meaning.
func TypedFields(filter string) [][2]string {
	fields := [][2]string{{"typed", TypedAny}}
	if filter != "" && !IsLong(filter) {
		fields = append(fields, [2]string{"was", filter})
	}
	return fields
}
