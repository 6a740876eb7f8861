package capture

import (
	"fmt"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/web/internal/headeredit"
)

const (
	maxEditKinds = 50 // of changes, and of warnings, that are listed for a file
	excerptRunes = 60 // of a value
	excerptLead  = 20 // runes that are shown before the first difference
)

// editLog sums up the edits of a file. Warnings are logged, so only changes quote values.
type editLog struct{ changes, warnings tally }

// tally counts messages by a text, in the order of first occurrence.
type tally struct {
	entries  []tallyEntry
	unlisted uint64
}

type tallyEntry struct {
	text, example string
	count         uint64
}

func (t *tally) add(entry tallyEntry) {
	switch i := slices.IndexFunc(t.entries, func(e tallyEntry) bool { return e.text == entry.text }); {
	case i >= 0:
		t.entries[i].count += entry.count
	case len(t.entries) < maxEditKinds:
		t.entries = append(t.entries, entry)
	default:
		t.unlisted += entry.count
	}
}

func (t *tally) merge(other tally) {
	for _, entry := range other.entries {
		t.add(entry)
	}
	t.unlisted += other.unlisted
}

func (t *tally) lines(noun string) (lines []string) {
	for _, e := range t.entries {
		line := "in " + plural.Of(e.count, "message") + ", " + e.text
		if e.example != "" {
			line += plural.Verb(e.count, ": ", ", in the first: ") + e.example
		}
		lines = append(lines, line)
	}

	if t.unlisted > 0 {
		lines = append(lines, "and "+plural.Of(t.unlisted, "more "+noun))
	}
	return lines
}

// mergedLogs leaves both logs as they are, because copies of a Report share theirs.
func mergedLogs(a, b *editLog) *editLog {
	if a == nil && b == nil {
		return nil
	}

	var sum editLog
	for _, log := range []*editLog{a, b} {
		if log != nil {
			sum.changes.merge(log.changes)
			sum.warnings.merge(log.warnings)
		}
	}
	return &sum
}

// logEdits records the changes of one message, and the warnings about it.
func (r *Report) logEdits(changes []headeredit.Change, warnings ...string) {
	if r.edits == nil {
		r.edits = new(editLog)
	}

	for _, change := range changes {
		r.edits.changes.add(describeChange(change))
		if change.Duplicate {
			warnings = append(warnings, change.Field+" was added although it exists, so a consumer may get the old value; to keep only the last of each name, run "+keepLastHeaders)
		}
	}
	for _, warning := range slices.Compact(warnings) {
		r.edits.warnings.add(tallyEntry{text: warning, count: 1})
	}
}

const keepLastHeaders = `jq -c '(.headers | objects) |= walk((objects | .fields | arrays) |= (reverse | unique_by([.key, .key_hex])))' on this file`

// Changes returns a line for each kind of edit in the file, with a value before and after. These values are not redacted.
func (r Report) Changes() []string {
	if r.edits == nil {
		return nil
	}
	return r.edits.changes.lines("change")
}

func describeChange(c headeredit.Change) tallyEntry {
	verb := " is changed"
	switch {
	case c.Before == "":
		verb = " is added"
	case c.After == "":
		verb = " is removed"
	}

	before := []rune(c.Before)
	after := []rune(c.After)
	same := 0
	for same < min(len(before), len(after)) && before[same] == after[same] {
		same++
	}

	from := 0
	if max(len(before), len(after)) > excerptRunes {
		from = max(same-excerptLead, 0)
	}
	return tallyEntry{text: c.Field + verb, example: excerpt(before, from) + " → " + excerpt(after, from), count: 1}
}

func excerpt(value []rune, from int) string {
	if len(value) == 0 {
		return "(none)"
	}

	to := min(from+excerptRunes, len(value))
	text := string(value[from:to])
	if from > 0 {
		text = "…" + text
	}
	if to < len(value) {
		text += "…"
	}
	return text
}

// bodyChange quotes only the part around the first difference, since a body may be large.
func bodyChange(before, after []byte) headeredit.Change {
	same := 0
	for same < min(len(before), len(after)) && before[same] == after[same] {
		same++
	}

	from := max(same-excerptRunes, 0)
	return headeredit.Change{Field: "the body", Before: bodyText(before[from:]), After: bodyText(after[from:])}
}

// overwrittenBody is the change of a body of which the file has only the former size.
func overwrittenBody(size uint64, after []byte) headeredit.Change {
	return headeredit.Change{Field: "the body", Before: "(" + plural.Of(size, "byte") + ", overwritten)", After: bodyText(after)}
}

func bodyText(body []byte) string {
	quoted := fmt.Sprintf("%.*q", 3*excerptRunes, body)
	if len(body) == 0 {
		return quoted
	}
	return strings.ReplaceAll(quoted[1:len(quoted)-1], `\"`, `"`)
}
