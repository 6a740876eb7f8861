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
			default:
				parts.differences.add(g.Verdict, r)
			}
		}
	}

	if len(explained.Rows) > 0 {
		slices.SortStableFunc(explained.Rows, func(a, b Row) int { return a.indexIn(cause.Explained) - b.indexIn(cause.Explained) })
		parts.differences.Groups = slices.Insert(parts.differences.Groups, 0, explained)
	}
	return parts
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
	alike := r.Cells[0].Set && r.Cells[1].Set && !r.Types
	if r.Kind == inBody {
		return alike && idOrTimeName.MatchString(r.path())
	}
	if query.EchoesFailure(r.path()) {
		return true
	}
	return !r.Types && r.Cells[0].Set && r.indexIn(cause.Incidental) >= 0
}
