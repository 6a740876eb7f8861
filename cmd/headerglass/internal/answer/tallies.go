package answer

import (
	"cmp"
	"context"
	"math"
	"strconv"
	"strings"
	"time"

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

// addValue keys a value by what its row shows. No type has a NUL in its name, and the keys sort by the text.
func (a *Answer) addValue(text, typeName string, cut bool, n uint64) error {
	if cut {
		text += "…"
	}
	return a.addCount(keyCount{Key: text + "\x00" + typeName, Count: n}, maxValues)
}

func (a *Answer) addCount(c keyCount, capacity int) error {
	if a.sum == nil {
		a.sum = newBatchSum(capacity)
	}
	return a.sum.add(c)
}

// Close removes the temporary files of the answer.
func (a *Answer) Close() {
	if a.sum != nil {
		a.sum.overflow.spool.discard()
	}
	a.replay.spool.discard()
}

// tally returns the columns and the rows of the values or the groups, the most frequent first.
func (a *Answer) tally() (names []string, rows [][]cell, err error) {
	if a.Top == nil {
		names, rows = a.groupRows()
		return names, rows, nil
	}

	sums, bounded, err := a.sum.finish()
	a.Bounded = a.Bounded || bounded
	for _, value := range firstRows(sums, a.Rows) {
		end := strings.LastIndexByte(value.Key, 0)
		rows = append(rows, []cell{number(value.Count), optional(value.Key[end+1:]), {text: value.Key[:end]}})
	}
	return []string{"count", "type", "text"}, rows, err
}

// firstRows applies [Question.Rows].
func firstRows[T any](all []T, rows int) []T { return all[:min(len(all), cmp.Or(rows, len(all)))] }

// cell is one value of a row.
type cell struct {
	text         string
	number, null bool
	json         string // if it is neither a string nor a number
}

func number(n uint64) cell { return cell{text: strconv.FormatUint(n, 10), number: true} }

func optional(text string) cell { return cell{text: text, null: text == ""} }

func moment(t time.Time) cell { return cell{text: t.UTC().Format(time.RFC3339)} }
