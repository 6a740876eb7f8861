package address

import "cmp"

// Label is what a page calls a source.
func (l Links) Label(source string) string { return cmp.Or(l.Labels[source], source) }
