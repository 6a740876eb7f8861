package explain

import (
	"slices"
	"sync"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/query"
)

// The size of the sample of values.
const (
	sampledMessages        = 10_000
	sampledMessagesOfGroup = 2000
	sampledValueBytes      = 8 << 20
	// sampledValueOverhead is what a value takes in a map, beside its text.
	sampledValueOverhead = 128
)

// valueSample is the first pass for what groups share.
type valueSample struct {
	input *Input
	// rows is about how many messages of a large group are sampled.
	rows uint64

	mu     sync.Mutex
	groups []groupValues
	key    []byte
}

type groupValues struct {
	// values has them by their path and key.
	values       map[string]*sampledValue
	bytes, limit int
	// partial is set once a value or a field was dropped.
	partial bool
}

type sampledValue struct {
	pathBytes int
	count     int
	// second is the $time of a message that has it.
	second                    int64
	timestamp, recordsFailure bool
}

func newValueSample(in *Input) *valueSample {
	s := &valueSample{input: in, rows: sampledMessagesOfGroup, groups: make([]groupValues, len(in.Groups))}
	counts := in.Counts[:len(in.Groups)]

	sampled := func() (sum uint64) {
		for _, n := range counts {
			sum += min(n, s.rows)
		}
		return sum
	}
	for s.rows > 1 && sampled() > sampledMessages {
		s.rows = s.rows * 3 / 4
	}

	// Half is divided evenly, since a group of one message needs room for all of its fields.
	total := float64(max(sampled(), 1))
	for g, n := range counts {
		share := (float64(min(n, s.rows))/total + 1/float64(len(counts))) / 2
		s.groups[g] = groupValues{values: map[string]*sampledValue{}, limit: int(share * sampledValueBytes)}
	}
	return s
}

// add may be called concurrently.
func (s *valueSample) add(i *query.Inspection) {
	for _, g := range i.Groups {
		if priority(i)*float64(s.input.Counts[g]) >= float64(s.rows) {
			continue
		}

		s.mu.Lock()
		i.Values(func(v *query.InspectedValue) { s.addValue(&s.groups[g], i, v) })
		s.mu.Unlock()
	}
}

func (s *valueSample) addValue(g *groupValues, i *query.Inspection, v *query.InspectedValue) {
	s.key = append(append(s.key[:0], v.Path...), v.Key...)
	if known := g.values[string(s.key)]; known != nil {
		known.count++
		return
	}

	if g.bytes > g.limit {
		g.dropRarest()
	}
	g.bytes += len(s.key) + sampledValueOverhead
	g.values[string(s.key)] = &sampledValue{
		pathBytes: len(v.Path), count: 1, second: i.Time.Unix(),
		timestamp: v.Kind == fieldtable.KindTimestamp, recordsFailure: i.RecordsFailure(v),
	}
}

// dropRarest frees at least a quarter of the memory. As in a Misra-Gries summary, a frequent value survives it.
func (g *groupValues) dropRarest() {
	g.partial = true

	counts := make([]int, 0, len(g.values))
	for _, v := range g.values {
		counts = append(counts, v.count)
	}
	slices.Sort(counts)
	rare := counts[len(counts)/4]

	for key, v := range g.values {
		if v.count <= rare {
			delete(g.values, key)
			g.bytes -= len(key) + sampledValueOverhead
		}
	}
}
