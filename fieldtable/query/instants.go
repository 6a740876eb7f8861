package query

import (
	"encoding/binary"
	"slices"
	"time"
)

// instants collects the times of some messages for a summary: the first and the last exactly, and how many
// there are in each second.
type instants struct {
	span    Timeline
	seconds []int64
}

func (t *instants) add(at time.Time) {
	t.span.Add(Timeline{Count: 1, First: at, Last: at})
	t.seconds = append(t.seconds, at.Unix())
}

// append writes the count, the first time, the last one after it, and for each second its gap and its count.
func (t *instants) append(dst []byte) []byte {
	first, last := t.span.First, t.span.Last
	dst = binary.AppendVarint(binary.AppendUvarint(dst, t.span.Count), first.Unix())
	dst = appendCount(binary.AppendVarint(appendCount(dst, first.Nanosecond()), last.Unix()-first.Unix()), last.Nanosecond())
	var runs []byte
	slices.Sort(t.seconds)
	for before, rest := first.Unix(), t.seconds; len(rest) > 0 && first.Unix() != last.Unix(); {
		n, _ := slices.BinarySearch(rest, rest[0]+1)
		n = max(n, 1)
		runs = appendCount(binary.AppendVarint(runs, rest[0]-before), n)
		before = rest[0]
		rest = rest[n:]
	}
	return appendBytes(dst, runs)
}

// storedInstants is what instants has written.
type storedInstants struct {
	count       uint64
	first, last time.Time
	runs        varints // empty if all are in one second
}

func readInstants(v *varints) (t storedInstants) {
	t.count = v.uint()
	second := v.int()
	t.first = time.Unix(second, int64(v.count()))
	t.last = time.Unix(second+v.int(), int64(v.count()))
	t.runs = v.bytes()
	return t
}

// inSeconds reports whether all times of one second are in the same bar.
func (a Axis) inSeconds() bool { return a.Width%time.Second == 0 && a.Start.Nanosecond() == 0 }

// bar returns -1 before the first bar, and Bars after the last.
func (a Axis) bar(at time.Time) int {
	if since := at.Sub(a.Start); since >= 0 {
		return int(min(int64(since/a.Width), int64(a.Bars)))
	}
	return -1
}

// addBars is exact if the times or the axis are in whole seconds.
func addBars[T uint32 | uint64](bars []T, t *storedInstants, axis Axis) {
	if axis.Bars == 0 || axis.Width <= 0 {
		return
	}
	add := func(bar int, n uint64) {
		if bar >= 0 && bar < len(bars) {
			bars[bar] += T(n)
		}
	}
	if bar := axis.bar(t.first); len(t.runs) == 0 || bar == axis.bar(t.last) {
		add(bar, t.count)
		return
	}
	for second, runs := t.first.Unix(), t.runs; len(runs) > 0; {
		second += runs.int()
		add(axis.bar(time.Unix(second, 0)), runs.uint())
	}
}

func (t *Timeline) addInstants(times *storedInstants, axis Axis) {
	if t.Bars == nil {
		t.Bars = make([]uint64, axis.Bars)
	}
	t.Add(Timeline{Count: times.count, First: times.first, Last: times.last})
	addBars(t.Bars, times, axis)
}

// addSummary counts all messages of a segment by a section of its index, if it can.
func (t *Timeline) addSummary(section varints, axis Axis) bool {
	if section == nil || !axis.inSeconds() {
		return false
	}
	t.addInstants(new(readInstants(&section)), axis)
	return true
}
