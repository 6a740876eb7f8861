package action

import (
	"context"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/web/action/internal/journal"
)

// finder is the reader of a queue that was requeued after its plan. It decides nothing anew, and only gives each
// planned message the delivery tag of an identical one.
type finder struct {
	wanted  map[journal.Fingerprint][]*item
	staying int
}

func newFinder(p *queuePlan) *finder {
	f := &finder{wanted: map[journal.Fingerprint][]*item{}}
	for _, t := range p.targets {
		for _, it := range t.items {
			it.tag = 0
			if it.state == "" {
				f.wanted[it.Print] = append(f.wanted[it.Print], it)
			}
		}
	}
	return f
}

func (f *finder) take(_ context.Context, m archive.Message) error {
	sum := journal.FingerprintOf(m)
	twins := f.wanted[sum]
	if len(twins) == 0 {
		f.staying++
		return nil
	}

	twins[0].tag = m.DeliveryTag()
	f.wanted[sum] = twins[1:]
	return nil
}

func (f *finder) unackedLater() int { return f.staying }
