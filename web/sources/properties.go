package sources

import (
	"slices"
	"sync"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

const (
	// maxPropertyScan limits the messages whose property flags one call reads, and maxPropertyScanOnDisk
	// is how many are worth fetching from a history.
	maxPropertyScan       = 20_000
	maxPropertyScanOnDisk = 100

	propertyFlagBits = 16
)

// propertyScan caches which AMQP properties occur in one source. Each call reads only the messages since the last one.
type propertyScan struct {
	mu      sync.Mutex
	scanned uint64                   // guarded by mu; the newest message that was read
	lastSet [propertyFlagBits]uint64 // guarded by mu; by flag, the newest message that has it
	// lastTraced is guarded by mu. It is the newest record of the firehose.
	lastTraced uint64
}

// PropertiesIn returns the names of the AMQP properties that stored messages have, sorted and without "headers".
// Of a large backlog, it considers only the newest messages.
func PropertiesIn(v View) []string {
	var flags uint16
	for i, snap := range v.snaps {
		flags |= v.alone(i).names.properties.flags(snap)
	}

	names := slices.DeleteFunc(slices.Clone(wire.PropertyNames()), func(name string) bool {
		return name == "headers" || flags&wire.FlagOf(name) == 0
	})
	slices.Sort(names)
	return names
}

func (p *propertyScan) flags(snap archive.Snapshot) (flags uint16) {
	p.mu.Lock()
	defer p.mu.Unlock()

	p.readArrivals(snap)
	for bit, seq := range p.lastSet {
		if seq > 0 && seq >= snap.First() {
			flags |= 1 << bit
		}
	}
	return flags
}

func (p *propertyScan) hasTraces(snap archive.Snapshot) bool {
	p.mu.Lock()
	defer p.mu.Unlock()

	p.readArrivals(snap)
	return p.lastTraced > 0 && p.lastTraced >= snap.First()
}

func (p *propertyScan) readArrivals(snap archive.Snapshot) {
	after := p.scanned
	p.scanned = max(after, snap.Last())

	read := 0
	var seen uint16
	for segment, n := range snap.SegmentsBackward(0) {
		isDone := segment.First()+uint64(n) <= after+1 || read >= maxPropertyScan // #nosec G115 -- a length
		if isDone || (segment.Away() && read >= maxPropertyScanOnDisk) {
			return
		}

		segment = segment.Here()
		for i := n - 1; i >= 0 && read < maxPropertyScan; i-- {
			m := segment.At(i)
			if m.Seq() <= after {
				return
			}

			read++
			if m.Traced() {
				p.lastTraced = max(p.lastTraced, m.Seq())
			}
			if unseen := m.Unwrapped().Header().Flags() &^ seen; unseen != 0 {
				seen |= unseen
				p.note(unseen, m.Seq())
			}
		}
	}
}

func (p *propertyScan) note(flags uint16, seq uint64) {
	for bit := range p.lastSet {
		if flags&(1<<bit) != 0 {
			p.lastSet[bit] = seq
		}
	}
}
