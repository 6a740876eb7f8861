package explain

import (
	"maps"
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
	// Only the frequent values of bodies are listed, which fewer messages show.
	sampledBodiesOfGroup = 200
	sampledBodyBytes     = 4 << 20
)

// valueSample is the first pass for what groups share.
type valueSample struct {
	input *Input
	// rows is about how many messages of a large group are sampled.
	rows uint64

	mu sync.Mutex
	// groups has the headers and properties. bodies is apart, so that its ids crowd out none of those.
	groups, bodies []groupValues
	// widths has what any sampled message of each group says.
	widths []query.Widths
	key    []byte
}

type groupValues struct {
	// values has them by their path and key.
	values       map[string]*sampledValue
	bytes, limit int
	messages     int
	// partial is set once a value or a field was dropped.
	partial bool
}

type sampledValue struct {
	pathBytes int
	count     int
	// position is the earliest that its field has in a message.
	position int
	// second is the $time of a message that has it.
	second                    int64
	timestamp, recordsFailure bool
}

func newValueSample(in *Input) *valueSample {
	s := &valueSample{input: in, rows: sampledMessagesOfGroup, groups: make([]groupValues, len(in.Groups))}
	s.bodies = make([]groupValues, len(in.Groups))
	s.widths = make([]query.Widths, len(in.Groups))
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
		s.bodies[g] = groupValues{values: map[string]*sampledValue{}, limit: int(share * sampledBodyBytes)}
	}
	return s
}

// standsFor returns for how many failures one stands, or 0 if it is not in the sample.
func (s *valueSample) standsFor(failure *query.Synopsis) float64 {
	for _, g := range failure.Groups {
		if messages := float64(s.input.Counts[g]); priority(failure.Seq)*messages < float64(s.rows) {
			return max(messages/float64(s.rows), 1)
		}
	}
	return 0
}

// add may be called concurrently.
func (s *valueSample) add(i *query.Inspection) {
	for _, g := range i.Groups {
		rank := priority(i.Seq) * float64(s.input.Counts[g])
		if rank >= float64(s.rows) {
			continue
		}

		s.mu.Lock()
		i.Values(s.adderTo(&s.groups[g], i))
		if rank < sampledBodiesOfGroup {
			i.BodyValues(nil, s.adderTo(&s.bodies[g], i))
			s.widths[g] = eitherOf(s.widths[g], i.Widths())
		}
		s.mu.Unlock()
	}
}

func eitherOf(a, b query.Widths) query.Widths {
	return query.Widths{Republished: a.Republished || b.Republished, Named: a.Named || b.Named}
}

// adderTo returns the visitor for the values of one message.
func (s *valueSample) adderTo(g *groupValues, i *query.Inspection) func(*query.InspectedValue) {
	g.messages++
	position := 0
	return func(v *query.InspectedValue) {
		position++
		if len(v.Key) > 0 {
			s.addValue(g, i, v, position)
		}
	}
}

func (s *valueSample) addValue(g *groupValues, i *query.Inspection, v *query.InspectedValue, position int) {
	s.key = append(append(s.key[:0], v.Path...), v.Key...)
	if known := g.values[string(s.key)]; known != nil {
		known.count++
		known.position = min(known.position, position)
		return
	}

	if g.bytes > g.limit {
		g.dropRarest()
	}
	g.bytes += len(s.key) + sampledValueOverhead
	g.values[string(s.key)] = &sampledValue{
		pathBytes: len(v.Path), count: 1, position: position, second: i.Second,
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

// keepFrequent drops the values that a good part of the messages do not have. A body has too many to count them all.
func (g *groupValues) keepFrequent() {
	const leastShare = 0.2

	maps.DeleteFunc(g.values, func(_ string, v *sampledValue) bool {
		return v.count == 1 || float64(v.count) < leastShare*float64(g.messages)
	})
}
