package compare

import (
	"regexp"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/query"
)

// CauseFields is what is known about the fields of a cause's messages. Each is named as in a filter.
type CauseFields struct {
	// Explained are the fields of its explanations, the best first.
	Explained []string
	// Incidental are its headers and properties that are ids or times, or record the failure.
	Incidental []string
	// IncidentalWidths is set if a worker may have changed the widths of the failed message's numbers.
	IncidentalWidths bool
}

// healthyParts is one comparison in the three tables of its page.
type healthyParts struct{ differences, incidental, same Comparison }

// besideHealthy leaves out how the two were delivered, in which a dead letter always differs.
func besideHealthy(d Comparison, cause CauseFields) healthyParts {
	groups := d.Groups
	d.Groups = nil
	d.Messages = slices.Clone(d.Messages)
	d.Messages[0].label = "Failed"
	d.Messages[1].label = "Healthy"
	d.Messages[1].URL = ""

	parts := healthyParts{d, d, d}
	explained := Group{label: "What the explanations name"}
	absent := Group{Verdict: Missing, label: "Not in the failed message"}
	retyped := Group{label: "Of another type"}
	bodyHasRows := slices.ContainsFunc(groups, func(g Group) bool {
		return slices.ContainsFunc(g.Rows, func(r Row) bool { return r.Kind == inBody })
	})

	for _, g := range groups {
		for _, r := range g.Rows {
			switch {
			case r.Kind == "delivery":
			case g.Verdict == Same:
				parts.same.add(g.Verdict, r)
			case g.Verdict != Unknown && r.indexIn(cause.Explained) >= 0:
				explained.Rows = append(explained.Rows, r)
			case r.isIncidental(cause), r.Kind == "body" && bodyHasRows:
				parts.incidental.add(g.Verdict, r)
			case !r.Cells[0].Set:
				absent.Rows = append(absent.Rows, r)
			case r.hasAnotherType(cause):
				retyped.Rows = append(retyped.Rows, r)
			default:
				parts.differences.add(g.Verdict, r)
			}
		}
	}

	slices.SortStableFunc(explained.Rows, func(a, b Row) int { return a.indexIn(cause.Explained) - b.indexIn(cause.Explained) })
	rest := parts.differences.Groups
	if at := slices.IndexFunc(rest, func(g Group) bool { return g.Verdict == Missing }); at >= 0 {
		rest[at].label = "Only in the failed message"
		rest = slices.Concat(rest[at:at+1], rest[:at], rest[at+1:])
	}

	// Any two messages differ in some values, so those come last.
	parts.differences.Groups = slices.DeleteFunc(append([]Group{explained, absent, retyped}, rest...), func(g Group) bool { return len(g.Rows) == 0 })
	return parts
}

// hasAnotherType reports whether both messages have a field, in types that a consumer may tell apart.
func (r *Row) hasAnotherType(cause CauseFields) bool {
	switch {
	case !r.Cells[0].Set || !r.Cells[1].Set:
		return false
	case r.Kind == inBody:
		return jsonTypeOf(&r.Cells[0]) != jsonTypeOf(&r.Cells[1])
	}
	return r.Types && !r.hasIncidentalWidth(cause)
}

func (r *Row) hasIncidentalWidth(cause CauseFields) bool {
	return cause.IncidentalWidths && r.Types && r.Cells[0].Number && r.Cells[1].Number
}

// jsonTypeOf returns a character for the type of a value in a body, which its cell has as JSON.
func jsonTypeOf(c *Cell) byte {
	switch first := c.Parts[0].Text; {
	case strings.HasPrefix(first, `"`):
		return '"'
	case first == "null":
		return 'n'
	case first == "true", first == "false":
		return 't'
	}
	return '0'
}

// add takes rows in the order of their verdicts.
func (d *Comparison) add(verdict Verdict, r Row) {
	if n := len(d.Groups); n == 0 || d.Groups[n-1].Verdict != verdict {
		d.Groups = append(d.Groups, Group{Verdict: verdict})
	}

	last := &d.Groups[len(d.Groups)-1]
	last.Rows = append(last.Rows, r)
}

func (d *Comparison) rowCount() (n int) {
	for _, g := range d.Groups {
		n += len(g.Rows)
	}
	return n
}

var (
	arrayIndex = regexp.MustCompile(`\[\d+\]`)
	// A last word, as in order_id or createdAt, but not in "paid" or "format".
	idOrTimeName = regexp.MustCompile(`(^|[^a-zA-Z])(?i:id|uuid|at|time|timestamp)$|[a-z](Id|ID|Uuid|At|Time|Timestamp)$`)
)

// path names the row as explanations do, which is with [*] for any element of an array.
func (r *Row) path() string {
	var name strings.Builder
	for _, p := range r.Name {
		name.WriteString(p.Text)
	}
	path := arrayIndex.ReplaceAllString(name.String(), "[*]")

	switch {
	case r.Kind == "property":
		return "$" + path
	case r.Kind == inBody && strings.HasPrefix(path, "["):
		return "$body" + path
	case r.Kind == inBody:
		return "$body." + path
	case r.Kind == "body":
		return ""
	}
	return path
}

// indexIn returns the first of paths that is the row's field or contains it, or -1.
func (r *Row) indexIn(paths []string) int {
	own := r.path()
	return slices.IndexFunc(paths, func(path string) bool {
		rest, within := strings.CutPrefix(own, path)
		return within && (rest == "" || rest[0] == '.' || rest[0] == '[')
	})
}

// isIncidental is false for an id that one message lacks or has in another type, since a consumer can die of that.
func (r *Row) isIncidental(cause CauseFields) bool {
	alike := r.Cells[0].Set && r.Cells[1].Set && !r.hasAnotherType(cause)
	if r.Kind == inBody {
		return alike && idOrTimeName.MatchString(r.path())
	}
	if query.EchoesFailure(r.path()) || (r.hasIncidentalWidth(cause) && slices.Equal(r.Cells[0].Parts, r.Cells[1].Parts)) {
		return true
	}
	return !r.Types && r.Cells[0].Set && r.indexIn(cause.Incidental) >= 0
}
