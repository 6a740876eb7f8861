package archive

import (
	"maps"
	"slices"
	"sort"
	"strings"
)

// recordedRun says that the messages from first on, up to the next run, have one recorded source. Records have no
// room for the name, because their layout is a stored format. Most files need a single run.
type recordedRun struct {
	first uint64
	name  string
}

// SetRecordedSource names the source that a file records for the messages that are committed from now on; "": none.
func (w *Writer) SetRecordedSource(name string) {
	name = recordedName(name)
	origin := w.a.Origin()
	next := w.seg.base + uint64(w.seg.n.Load())
	if name == origin.RecordedSource(next) {
		return
	}

	runs := origin.recordedRuns()
	if len(runs) == cap(runs) { // append copies them now, so those of evicted messages can go
		runs = runs[max(runAt(runs, w.a.Snapshot().First()), 0):]
	}

	// Readers of the earlier slice do not see the element that is added.
	origin.recorded.Store(new(append(runs, recordedRun{next, strings.Clone(name)})))
}

// AddEmptySources notes sources that a file names, and has no message of.
func (w *Writer) AddEmptySources(names []string) {
	const maxNames = 10_000 // they are outside the memory limit

	if len(names) == 0 {
		return
	}

	origin := w.a.Origin()
	all := slices.Clone(origin.EmptySources())
	for _, name := range names[:min(len(names), maxNames-len(all))] {
		if name != "" {
			all = append(all, strings.Clone(recordedName(name)))
		}
	}
	slices.Sort(all)
	origin.empty.Store(new(slices.Compact(all)))
}

func recordedName(name string) string {
	const maxName = 255

	return strings.ToValidUTF8(name[:min(len(name), maxName)], "\uFFFD")
}

// EmptySources returns the names from [Writer.AddEmptySources]. The caller must not change them.
func (o *Origin) EmptySources() []string {
	if o.empty == nil || o.empty.Load() == nil {
		return nil
	}
	return *o.empty.Load()
}

// RecordedSources returns every source that the files name, with or without messages.
func (o *Origin) RecordedSources() []string {
	names := map[string]bool{}
	for _, name := range o.EmptySources() {
		names[name] = true
	}
	for _, run := range o.recordedRuns() {
		names[run.name] = true
	}
	delete(names, "")
	return slices.Sorted(maps.Keys(names))
}

// RecordedSource returns the source that the file of a message records for it, or "". That is often the name of a
// queue, but proves nothing about a queue of that name. o may be nil.
func (o *Origin) RecordedSource(seq uint64) string {
	runs := o.recordedRuns()
	if at := runAt(runs, seq); at >= 0 {
		return runs[at].name
	}
	return ""
}

func (o *Origin) recordedRuns() []recordedRun {
	if o == nil || o.recorded == nil {
		return nil
	}
	if runs := o.recorded.Load(); runs != nil {
		return *runs
	}
	return nil
}

// runAt returns the index of the run that has a message, or -1.
func runAt(runs []recordedRun, seq uint64) int {
	return sort.Search(len(runs), func(i int) bool { return runs[i].first > seq }) - 1
}
