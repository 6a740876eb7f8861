package query

import (
	"context"
	"encoding/binary"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/heavy"
)

// Part is the messages of one snapshot that a filter and a request select.
type Part struct {
	Filter   *Filter
	Snapshot archive.Snapshot
	Request  PageRequest
}

// Parts are counted together, one after the other and each on all cores. Adding up separate results would
// not do: a value that is listed for one part may be among the unlisted ones of another.
//
// If there are too many distinct values, causes or kinds, the frequent ones are listed, and the parts are read
// a second time to count them exactly. If ctx ends first, its error comes with what was counted so far.
type Parts []Part

// tallied is the result of tally.
type tallied[P any] struct {
	// entries are sorted by falling count.
	entries []*heavy.Entry[P]
	// bounded: there were more distinct keys than entries.
	bounded bool
	explain Explain
}

// tally counts the matches of all parts by a key. Each worker has a collector that adds to a table of its own.
// Totals need no second pass, so done is called only with the collectors of the first.
type tally[P any, C collector] struct {
	table        *heavy.Table[P]
	newCollector func(part int, table *heavy.Table[P], columns archive.Columns) C
	done         func(C)
	// once leaves out the second pass, and returns no entries if one would be needed.
	once bool
}

func (t tally[P, C]) run(ctx context.Context, parts Parts) (tallied[P], error) {
	explain, err := t.pass(ctx, parts)
	result := tallied[P]{bounded: t.table.Overflowed(), explain: explain}
	if result.bounded && t.once {
		return result, err
	}
	if result.bounded && err == nil {
		first := t.table
		t.table, t.done = first.Recount(), func(C) {}
		if explain, err = t.pass(ctx, parts); err != nil {
			t.table.Salvage(first)
		}
		result.explain.BytesRead += explain.BytesRead
		result.explain.Elapsed += explain.Elapsed
	}
	result.entries = t.table.Entries()
	return result, err
}

func (t tally[P, C]) pass(ctx context.Context, parts Parts) (all Explain, err error) {
	type worker struct {
		collector C
		table     *heavy.Table[P]
	}
	var workers []worker
	for i := 0; i < len(parts) && err == nil; i++ {
		var explain Explain
		workers = workers[:0]
		explain, err = parts[i].Filter.scan(ctx, parts[i].Snapshot, parts[i].Request, func(columns archive.Columns) collector {
			table := t.table.Fork()
			c := t.newCollector(i, table, columns)
			workers = append(workers, worker{c, table})
			return c
		})
		all.Add(explain)
		for _, w := range workers {
			t.table.Merge(w.table)
			t.done(w.collector)
		}
	}
	return all, err
}

// unlisted returns how much of a total is in none of the entries.
func unlisted[P any](total uint64, entries []*heavy.Entry[P]) uint64 {
	for _, e := range entries {
		total -= min(total, e.Count)
	}
	return total
}

// keyFields decodes a key that appendCount and appendBytes have written, without copying its texts.
type keyFields string

func (k *keyFields) count() int {
	head := varints((*k)[:min(len(*k), binary.MaxVarintLen32)])
	before := len(head)
	n := head.count()
	*k = (*k)[before-len(head):]
	return n
}

func (k *keyFields) text() string {
	n := k.count()
	text := (*k)[:min(n, len(*k))]
	*k = (*k)[len(text):]
	return string(text)
}
