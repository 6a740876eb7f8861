package answer

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/headerglass/headerglass/fieldtable/heavy"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/sources"
)

// These limit the memory of the values or causes that are counted separately. A cause can be much longer
// than a value. A batch has fewer messages than maxCauses, so none of its causes is left out.
const (
	maxValues = 100_000
	maxCauses = 10_000
)

func (a *Answer) addValues(ctx context.Context, v sources.View) error {
	// A value that is rare in one batch may be frequent in the queue, so a batch lists all of its values: under
	// [*] they can outnumber its messages. A larger view is the only one of its answer.
	most := maxValues
	if v.Kept() <= sources.BatchMessages {
		most = math.MaxInt
	}
	f, _, err := v.Values(ctx, a.Query, a.Top, most, unlimited)
	a.Undecided, a.Unreadable, a.Bounded = a.Undecided+f.Damaged, a.Unreadable+f.Unreadable, a.Bounded || f.Bounded
	for i := 0; i < len(f.Values) && err == nil; i++ {
		value := &f.Values[i]
		err = a.addValue(value.Text, value.Type(), value.Cut, value.Count)
	}
	return err
}

func (a *Answer) addValue(text, typeName string, cut bool, n uint64) error {
	if a.counts == nil {
		a.counts = newCounter(maxValues)
	}
	if cut {
		text += "…"
	}
	return a.counts.add(counted{Timeline: query.Timeline{Count: n}}, text, typeName)
}

// Group is the failed messages of one cause.
type Group struct {
	query.Cause
	query.Timeline
}

func (a *Answer) addGroups(ctx context.Context, v sources.View) error {
	q := a.Query
	q.Limit = maxCauses
	found, err := v.Failures(ctx, q, unlimited)
	a.Bounded = a.Bounded || found.Other > 0
	for i := 0; i < len(found.Groups) && err == nil; i++ {
		g := &found.Groups[i]
		err = a.addGroup(Group{g.Cause, query.Timeline{Count: g.Count, First: g.First, Last: g.Last}})
	}
	return err
}

func (a *Answer) addGroup(g Group) error {
	if a.counts == nil {
		a.counts = newCounter(maxCauses)
	}
	return a.counts.add(counted{g.Timeline, g.Reason},
		g.ID, g.Queue, g.Type, g.Template, g.Site, g.Task, g.Condition, g.Value, g.ValueType, strconv.FormatBool(g.HasValue))
}

// groupOf undoes addGroup.
func groupOf(e *heavy.Entry[counted]) Group {
	f := fieldsOf(e.Key)
	return Group{query.Cause{
		Reason: e.Payload.reason, ID: f[0], Queue: f[1], Type: f[2], Template: f[3], Site: f[4], Task: f[5],
		Condition: f[6], Value: f[7], ValueType: f[8], HasValue: f[9] == "true",
	}, e.Payload.Timeline}
}

// Close removes the temporary file of an answer that was not printed.
func (a *Answer) Close() {
	if a.counts != nil {
		a.counts.spool.discard()
	}
}

// tally returns the columns and the rows of the values or the groups, the most frequent first.
func (a *Answer) tally() (names []string, rows [][]cell, err error) {
	var entries []*heavy.Entry[counted]
	if a.counts != nil {
		var bounded bool
		if entries, bounded, err = a.counts.finish(); err != nil {
			return nil, nil, err
		}
		a.Bounded = a.Bounded || bounded
	}
	if a.Top != nil {
		names, rows = valueRows(entries)
	} else {
		names, rows = groupRows(entries, a.By != nil)
	}
	return names, rows[:min(len(rows), cmp.Or(a.Rows, len(rows)))], nil
}

func valueRows(entries []*heavy.Entry[counted]) (names []string, rows [][]cell) {
	type value struct {
		fields []string // the text and the type
		count  uint64
	}
	values := make([]value, len(entries))
	for i, e := range entries {
		values[i] = value{fieldsOf(e.Key), e.Count}
	}
	slices.SortFunc(values, func(x, y value) int {
		return cmp.Or(cmp.Compare(y.count, x.count), slices.Compare(x.fields, y.fields))
	})
	for _, v := range values {
		rows = append(rows, []cell{number(v.count), optional(v.fields[1]), {text: v.fields[0]}})
	}
	return []string{"count", "type", "text"}, rows
}

func groupRows(entries []*heavy.Entry[counted], byValue bool) (names []string, rows [][]cell) {
	groups := make([]Group, len(entries))
	for i, e := range entries {
		groups[i] = groupOf(e)
	}
	slices.SortFunc(groups, func(x, y Group) int {
		return cmp.Or(cmp.Compare(y.Count, x.Count), x.Compare(y.Cause))
	})
	names = []string{"count", "reason", "queue", "type", "message", "first", "last", "filter", "cause", "site"}
	if byValue {
		names = []string{"count", "value", "value_type", "first", "last", "filter"}
	}
	for _, g := range groups {
		row := []cell{
			number(g.Count), optional(g.Reason), optional(g.Queue), optional(g.Type), optional(g.Template),
			moment(g.First), moment(g.Last), {text: g.Filter()}, optional(g.ID), optional(g.Site),
		}
		if byValue {
			row = []cell{
				number(g.Count), {text: g.Value, null: !g.HasValue}, optional(g.ValueType), moment(g.First), moment(g.Last), {text: g.Filter()},
			}
		}
		rows = append(rows, row)
	}
	return names, rows
}

// cell is one value of a row.
type cell struct {
	text         string
	number, null bool
}

func number(n uint64) cell { return cell{text: strconv.FormatUint(n, 10), number: true} }

func optional(text string) cell { return cell{text: text, null: text == ""} }

func moment(t time.Time) cell { return cell{text: t.UTC().Format(time.RFC3339)} }
