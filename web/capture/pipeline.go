package capture

import (
	"runtime"
	"slices"
)

// mostAhead bounds the batches that are read but not recorded, and so their memory, on machines with many cores.
const mostAhead = 16

// pipeline parses batches side by side, and records them in order in the caller's goroutine.
type pipeline struct{ ahead []parsing }

type parsing struct {
	done   chan struct{}
	record func() error
}

// add starts to parse a batch, and records earlier ones if there are too many.
func (p *pipeline) add(parse func(), record func() error) error {
	done := make(chan struct{})
	go func() {
		defer close(done)
		parse()
	}()
	p.ahead = append(p.ahead, parsing{done, record})
	return p.recordAllBut(min(2*runtime.GOMAXPROCS(0), mostAhead))
}

// finish records every batch.
func (p *pipeline) finish() error { return p.recordAllBut(0) }

// recordAllBut waits for the other batches after an error, so that the caller may close their file.
func (p *pipeline) recordAllBut(stay int) (err error) {
	for ; len(p.ahead) > stay; p.ahead = slices.Delete(p.ahead, 0, 1) {
		<-p.ahead[0].done
		if err == nil {
			err = p.ahead[0].record()
		}
		if err != nil {
			stay = 0
		}
	}
	return err
}
