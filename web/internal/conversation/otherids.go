package conversation

import (
	"regexp"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/query"
)

const (
	mostOtherIDs = 5
	longestID    = 200
)

// OtherID is a header that is named like an id, such as x-request-id.
type OtherID struct{ Name, Condition string }

// otherIDs returns what a user could follow in place of a trace id. untraced is false if there is no need for that.
func otherIDs(entries []*Entry, filter string) (others []OtherID, untraced bool) {
	if len(entries) == 0 || slices.ContainsFunc(entries, func(e *Entry) bool { return e.trace != "" }) {
		return nil, false
	}

	endsInID := regexp.MustCompile(`(^|[-_.])(?i:id)$|[a-z]I[dD]$`)
	for _, e := range entries {
		a := &e.appearances[0]
		for scan := a.table().Scan(); scan.Next(); {
			value := scan.Value()
			text, _ := value.Text()
			if len(text) == 0 || len(text) > longestID || !endsInID.Match(scan.Name()) || a.message.ValueRemoved(&value) {
				continue
			}

			id := OtherID{Name: string(scan.Name()), Condition: query.Name(scan.Name()) + " = " + query.Literal(string(text))}
			if strings.Contains(filter, id.Condition) {
				return nil, false
			}
			isOffered := slices.ContainsFunc(others, func(other OtherID) bool { return other.Name == id.Name })
			if !isOffered && len(others) < mostOtherIDs {
				others = append(others, id)
			}
		}
	}
	return others, true
}
