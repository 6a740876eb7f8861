package explain

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/query"
)

// These limit the counters, of which each worker has a copy.
const (
	mostSharedFields     = 100 // of a group, and as many in its bodies
	mostCandidateValues  = 256 // of a field in a group
	mostUnrepeatedValues = 8   // those that the sample has once, as it has every id
)

// valueCounts is the second pass for what groups share. It counts in subjects: these are the groups, and after them
// the causes that have several groups.
type valueCounts struct {
	// causeOf has the subject that is the whole cause of a subject.
	causeOf []int
	// partial is about each subject.
	partial []bool
	// largest has those of largestCauses. widths and explainedBy are about each subject that is a cause.
	largest     []int
	widths      []query.Widths
	explainedBy map[int][]string
	// remnant is about each cause; see contrast.Result.
	remnant map[int]bool

	fields map[string]*countedField
	// bodyPaths has those of the fields that are in bodies, sorted.
	bodyPaths []string
	// counters is how many there are. The first ones count the messages of each subject.
	counters int
	total    valueCounter
}

type countedField struct {
	index int
	path  string
	// inLargest has, for the type of each candidate, the first of the counters of that type in the largest causes.
	inLargest [fieldtable.KindArray + 1]int
	values    map[string]*countedValue
	// keysOf has the candidates of each subject.
	keysOf map[int][]string
	// distinct counts the values in the sample, and occurrences how often those occur there.
	distinct, occurrences int
}

type countedValue struct {
	sampledValue
	// inAll is its counter for all failures.
	inAll int
	// subjects is sorted, and counters has the counter of each.
	subjects, counters []int
}

// counterIn returns -1 if the value is no candidate of the subject.
func (v *countedValue) counterIn(subject int) int {
	if at, found := slices.BinarySearch(v.subjects, subject); found {
		return v.counters[at]
	}
	return -1
}

// countIn returns 0 if the value is no candidate of the subject.
func (c *valueCounts) countIn(v *countedValue, subject int) uint64 {
	if counter := v.counterIn(subject); counter >= 0 {
		return c.total.counts[counter]
	}
	return 0
}

// candidates prepares the second pass, and frees the sample.
func (s *valueSample) candidates() *valueCounts {
	c := &valueCounts{causeOf: causesOf(s.input.Groups), fields: map[string]*countedField{}}
	c.counters = len(c.causeOf)
	c.partial = make([]bool, len(c.causeOf))
	c.largest = largestCauses(c.causeOf, s.input.Counts[:len(s.groups)])
	c.widths = make([]query.Widths, len(c.causeOf))
	c.explainedBy = map[int][]string{}
	c.remnant = map[int]bool{}

	for g := range s.groups {
		s.bodies[g].keepFrequent()
		for _, field := range slices.Concat(s.groups[g].frequentFields(), s.bodies[g].frequentFields()) {
			c.addField(g, field)
		}
		c.widths[c.causeOf[g]] = eitherOf(c.widths[c.causeOf[g]], s.widths[g])
		if s.groups[g].partial {
			c.partial[g], c.partial[c.causeOf[g]] = true, true
		}
	}
	s.groups = nil
	s.bodies = nil
	slices.Sort(c.bodyPaths)

	c.total = *c.newCounter()
	return c
}

func causesOf(groups []query.Cause) []int {
	causeOf := make([]int, len(groups))
	first := map[string]int{}
	for g := range groups {
		causeOf[g] = g

		earlier, known := first[groups[g].ID]
		if !known || groups[g].ID == "" {
			first[groups[g].ID] = g
			continue
		}
		if causeOf[earlier] == earlier {
			causeOf[earlier] = len(causeOf)
			causeOf = append(causeOf, len(causeOf))
		}
		causeOf[g] = causeOf[earlier]
	}
	return causeOf
}

// sampledField has the values of a field in one group, the most frequent first.
type sampledField struct {
	path   string
	values []keyedValue
}

type keyedValue struct {
	key string
	*sampledValue
}

func (g *groupValues) frequentFields() []sampledField {
	byPath := map[string][]keyedValue{}
	for key, v := range g.values {
		path := key[:v.pathBytes]
		byPath[path] = append(byPath[path], keyedValue{key[v.pathBytes:], v})
	}

	var fields []sampledField
	for _, path := range slices.Sorted(maps.Keys(byPath)) {
		slices.SortFunc(byPath[path], func(a, b keyedValue) int {
			return cmp.Or(cmp.Compare(b.count, a.count), strings.Compare(a.key, b.key))
		})
		fields = append(fields, sampledField{path, byPath[path]})
	}

	slices.SortStableFunc(fields, func(a, b sampledField) int { return cmp.Compare(b.values[0].count, a.values[0].count) })
	g.partial = g.partial || len(fields) > mostSharedFields
	return fields[:min(len(fields), mostSharedFields)]
}

func (c *valueCounts) addField(group int, sampled sampledField) {
	field := c.fields[sampled.path]
	if field == nil {
		field = &countedField{index: len(c.fields), path: sampled.path, values: map[string]*countedValue{}, keysOf: map[int][]string{}}
		c.fields[sampled.path] = field
		if query.IsBodyField(field.path) {
			c.bodyPaths = append(c.bodyPaths, field.path)
		}
	}

	for rank, v := range sampled.values {
		field.distinct++
		field.occurrences += v.count
		if rank >= mostCandidateValues || (v.count == 1 && rank >= mostUnrepeatedValues) {
			continue
		}

		value := field.values[v.key]
		if value == nil {
			value = &countedValue{sampledValue: *v.sampledValue, inAll: c.nextCounter()}
			field.values[v.key] = value
		}
		if first := &field.inLargest[query.KindOfKey(v.key)]; *first == 0 {
			*first = c.counters
			c.counters += len(c.largest)
		}
		for _, subject := range []int{group, c.causeOf[group]} {
			if at, found := slices.BinarySearch(value.subjects, subject); !found {
				value.subjects = slices.Insert(value.subjects, at, subject)
				value.counters = slices.Insert(value.counters, at, c.nextCounter())
				field.keysOf[subject] = append(field.keysOf[subject], v.key)
			}
		}
	}
}

func (c *valueCounts) nextCounter() int {
	c.counters++
	return c.counters - 1
}

// valueCounter is the counts of one worker, or their sum.
type valueCounter struct {
	of     *valueCounts
	failed uint64
	counts []uint64
	// kinds has a bit for each type of a field.
	kinds []uint32
	// timesOf is about each subject.
	timesOf []query.TimesOf
	// subjects are those of the current message.
	subjects []int
	// rank is the index of its cause in the largest ones, or -1.
	rank int
	// recent has the fields of the previous message by position, since most messages have the same.
	recent [128]struct {
		path  string
		field *countedField
	}
	position int
}

func (c *valueCounts) newCounter() *valueCounter {
	return &valueCounter{
		of: c, counts: make([]uint64, c.counters), kinds: make([]uint32, len(c.fields)), timesOf: make([]query.TimesOf, len(c.causeOf)),
	}
}

// during counts in a pass that also shows each message to another visitor. wanted must accept all failures.
func (c *valueCounts) during(
	ctx context.Context, in *Input, wanted func(*query.Synopsis) bool, newVisitor func() func(*query.Inspection),
) error {
	var workers []*valueCounter
	err := in.Messages(func(parts query.Parts) (err error) {
		for p := 0; p < len(parts) && err == nil; p++ {
			busy := 0 // the workers of the previous part have ended, so their counters go on here
			err = parts[p:p+1].Inspect(ctx, in.By, in.Groups, wanted, func() func(*query.Inspection) {
				if busy == len(workers) {
					workers = append(workers, c.newCounter())
				}
				busy++
				return workers[busy-1].beside(newVisitor())
			})
		}
		return err
	})

	for _, w := range workers {
		c.total.add(w)
	}
	return err
}

func (w *valueCounter) beside(other func(*query.Inspection)) func(*query.Inspection) {
	count := w.countValue
	return func(i *query.Inspection) {
		other(i)
		if !i.Failed {
			return
		}

		w.failed++
		w.subjects = append(w.subjects[:0], i.Groups...)
		for _, g := range i.Groups {
			if cause := w.of.causeOf[g]; cause != g {
				w.subjects = append(w.subjects, cause)
			}
		}
		for _, subject := range w.subjects {
			w.counts[subject]++
			w.timesOf[subject] |= i.TimeOf()
		}
		w.rank = slices.IndexFunc(w.of.largest, func(cause int) bool { return slices.Contains(w.subjects, cause) })

		w.position = 0
		i.Values(count)
		if len(w.of.bodyPaths) > 0 {
			i.BodyValues(w.of.bodyPaths, count)
		}
	}
}

func (w *valueCounter) countValue(v *query.InspectedValue) {
	recent := &w.recent[w.position%len(w.recent)]
	w.position++
	if recent.path != v.Path {
		recent.path, recent.field = v.Path, w.of.fields[v.Path]
	}

	field := recent.field
	if field == nil {
		return
	}
	w.kinds[field.index] |= 1 << v.Kind
	if first := field.inLargest[v.Kind]; first > 0 && w.rank >= 0 {
		w.counts[first+w.rank]++
	}

	value := field.values[string(v.Key)]
	if value == nil {
		return
	}
	w.counts[value.inAll]++
	for _, subject := range w.subjects {
		if counter := value.counterIn(subject); counter >= 0 {
			w.counts[counter]++
		}
	}
}

func (w *valueCounter) add(other *valueCounter) {
	w.failed += other.failed
	for i, n := range other.counts {
		w.counts[i] += n
	}
	for i, timesOf := range other.timesOf {
		w.timesOf[i] |= timesOf
	}
	for i, kinds := range other.kinds {
		w.kinds[i] |= kinds
	}
}
