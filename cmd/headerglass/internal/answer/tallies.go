package answer

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/sources"
)

// maxDistinct limits the memory of the values or causes that are told apart.
const maxDistinct = 100_000

type valueKey struct{ text, typeName string }

func (a *Answer) addValues(ctx context.Context, v sources.View) error {
	f, _, err := v.Values(ctx, a.Query, a.Top, maxDistinct, unlimited)
	a.Undecided, a.Bounded = a.Undecided+f.Damaged, a.Bounded || f.Bounded || f.Other > 0
	for _, value := range f.Values {
		a.addValue(value.Text, value.Type(), value.Cut, value.Count)
	}
	return err
}

func (a *Answer) addValue(text, typeName string, cut bool, n uint64) {
	if a.values == nil {
		a.values = map[valueKey]uint64{}
	}
	if cut {
		text += "…"
	}
	if key := (valueKey{text, typeName}); a.values[key] > 0 || len(a.values) < maxDistinct {
		a.values[key] += n
	} else {
		a.Bounded = true
	}
}

// Group is the failed messages of one cause.
type Group struct {
	query.Cause
	query.Timeline
}

func (a *Answer) addGroups(ctx context.Context, v sources.View) error {
	found, err := v.Failures(ctx, a.Query, unlimited)
	a.Bounded = a.Bounded || found.Other > 0
	for _, g := range found.Groups {
		a.addGroup(Group{g.Cause, query.Timeline{Count: g.Count, First: g.First, Last: g.Last}})
	}
	return err
}

func (a *Answer) addGroup(g Group) {
	if a.groups == nil {
		a.groups = map[query.Cause]*Group{}
	}
	switch known := a.groups[g.Cause]; {
	case known != nil:
		known.Add(g.Timeline)
	case len(a.groups) < maxDistinct/10: // a cause can be much longer than a value
		a.groups[g.Cause] = &g
	default:
		a.Bounded = true
	}
}

// tally returns the columns and the rows of the values or the groups, the most frequent first.
func (a *Answer) tally() (names []string, rows [][]cell) {
	if a.Top != nil {
		names = []string{"count", "type", "text"}
		for _, key := range slices.SortedFunc(maps.Keys(a.values), func(x, y valueKey) int {
			return cmp.Or(cmp.Compare(a.values[y], a.values[x]), strings.Compare(x.text, y.text), strings.Compare(x.typeName, y.typeName))
		}) {
			rows = append(rows, []cell{number(a.values[key]), optional(key.typeName), {text: key.text}})
		}
	} else {
		names = []string{"count", "reason", "queue", "type", "message", "first", "last", "filter"}
		for _, g := range slices.SortedFunc(maps.Values(a.groups), func(x, y *Group) int {
			if x.Count != y.Count {
				return cmp.Compare(y.Count, x.Count)
			}
			return strings.Compare(x.Filter(), y.Filter())
		}) {
			rows = append(rows, []cell{
				number(g.Count), optional(g.Reason), optional(g.Queue), optional(g.Type), optional(g.Template),
				moment(g.First), moment(g.Last), {text: g.Filter()},
			})
		}
	}
	return names, rows[:min(len(rows), cmp.Or(a.Rows, len(rows)))]
}

// cell is one value of a row.
type cell struct {
	text         string
	number, null bool
}

func number(n uint64) cell { return cell{text: strconv.FormatUint(n, 10), number: true} }

func optional(text string) cell { return cell{text: text, null: text == ""} }

func moment(t time.Time) cell { return cell{text: t.UTC().Format(time.RFC3339)} }
