package capture

import (
	"bytes"
	"fmt"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/web/internal/exportcomment"
)

// CutMember is the member of a line of an export.jsonl that is no message, but says how many
// messages the file lacks.
const CutMember = "missing"

// CutOff says of an export that it is not whole. A comment of a zip begins with it.
func CutOff(missing int) string {
	return fmt.Sprintf(cutOff, missing) + plural.Verb(missing, "message was evicted before it was written",
		"messages were evicted before they were written")
}

const cutOff = exportcomment.Prefix + "cut off: %d "

// cut is how many messages a comment says are missing.
func cut(comment string) (missing uint64) {
	if _, err := fmt.Sscanf(comment, cutOff, &missing); err != nil {
		return 0
	}
	return missing
}

// IncompleteMember is the member of the last line of an export.jsonl that says which matches the file lacks.
const IncompleteMember = "incomplete"

// marksIncomplete reports whether a line of an export.jsonl has IncompleteMember.
func (e *exportLine) marksIncomplete() bool { return bytes.HasPrefix(e.Incomplete, []byte(`"`)) }

// saysIncomplete reports whether the comment of an export says that it lacks matches. That is at its end, after
// a filter whose texts could say anything.
func saysIncomplete(comment string) bool {
	return exportcomment.SaysIncomplete(comment)
}
