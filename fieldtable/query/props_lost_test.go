package query

import (
	"slices"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
)

// withLostSegment stores 20,000 copies of m, and destroys the first segment on the disk.
func withLostSegment(m *testMessage) (s archive.Snapshot, all, lost uint64) {
	all = 20_000
	disk := newDrawer(false)
	history := archive.New(archive.Config{MaxBytes: 512 << 10, SegmentBytes: 32 << 10, Shelf: disk})
	for range all {
		appendMessage(history.Writer(), m)
		disk.fill(history)
	}

	s = history.Snapshot()
	damaged := s.Segment(0)
	delete(disk.octets, damaged.First())
	delete(disk.columns, damaged.First())
	return s, all, uint64(damaged.Len()) // #nosec G115 -- a length
}

func TestOnlyTheArchivesFactsOfALostMessageAreKnown(t *testing.T) {
	s, _, lost := withLostSegment(&testMessage{received: testTime, table: encode.Table(func(e *encode.Encoder) {
		e.Str("tenant", "acme")
	})})

	undecided := map[string]uint64{
		"$routing_key = ''":       lost,
		"$size + 1 = 1":           lost,
		"$body LIKE '%order%'":    lost,
		"$body.order.id = 7":      lost,
		"$body.items[*].sku = a":  lost,
		"malformed($body)":        lost,
		"JMSCorrelationID = 'c1'": lost,
		"anywhere('order')":       lost,
		"NOT search('order')":     lost,
		"search('two words')":     lost,

		"$seq = 0 AND $routing_key = a": 0,
		"$seq > 0 OR $routing_key = a":  0,
	}
	known := []string{"seq", "received", "source", "queue", "left", "skipped", "no_time"}
	for _, p := range properties() {
		filter := "$" + p.name + " IS NULL"
		undecided[filter] = lost
		if slices.Contains(known, p.name) {
			undecided[filter] = 0
		}
	}

	for filter, want := range undecided {
		for _, r := range []PageRequest{{}, {plain: true}} {
			n, err := compile(t, filter).Count(t.Context(), s, r)
			if err != nil || n.Damaged != want {
				t.Errorf("%s leaves %d undecided (plain: %t), want %d: %v", filter, n.Damaged, r.plain, want, err)
			}
		}
	}
}
