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
	f, _, err := v.Values(ctx, a.CountingLimited(a.Top), a.Top, most, unlimited)
	a.Matched += f.Matched
	a.Truncated += f.Limited
	a.Undecided = a.Undecided + f.Damaged
	a.Unreadable = a.Unreadable + f.Unreadable
	a.Bounded = a.Bounded || f.Bounded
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

// Close removes the temporary file of an answer that was not printed.
func (a *Answer) Close() {
	if a.counts != nil {
		a.counts.spool.discard()
	}
	a.replay.spool.discard()
}

// counted returns the most frequent values or causes of all batches.
func (a *Answer) counted() ([]*heavy.Entry[counted], error) {
	if a.counts == nil {
		return nil, nil
	}
	entries, bounded, err := a.counts.finish()
	a.Bounded = a.Bounded || bounded
	return entries, err
}

// tally returns the columns and the rows of the values or the groups, the most frequent first.
func (a *Answer) tally() (names []string, rows [][]cell, err error) {
	if a.Top == nil {
		names, rows = a.groupRows()
	} else {
		var entries []*heavy.Entry[counted]
		entries, err = a.counted()
		names, rows = valueRows(entries)
	}
	return names, rows[:min(len(rows), cmp.Or(a.Rows, len(rows)))], err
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

// cell is one value of a row.
type cell struct {
	text         string
	number, null bool
	json         string // if it is neither a string nor a number
}

func number(n uint64) cell { return cell{text: strconv.FormatUint(n, 10), number: true} }

func optional(text string) cell { return cell{text: text, null: text == ""} }

func moment(t time.Time) cell { return cell{text: t.UTC().Format(time.RFC3339)} }
