package main

import (
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/schollz/progressbar/v3"

	"github.com/headerglass/headerglass/web/capture"
)

// barEvery is how often a bar moves on.
const barEvery = 200 * time.Millisecond

// watchReading says how far a file is read until end is called, which waits for its last word: a
// bar on a terminal, and a line every few seconds elsewhere. A file that is read at once has none.
func watchReading(w io.Writer, f *capture.File) (end func()) {
	_, size := f.Progress()
	if size == 0 {
		return func() {} // a pipe
	}
	var bar *progressbar.ProgressBar
	every := sayEvery
	if isTerminal(w) {
		every = barEvery
		bar = progressbar.NewOptions64(size,
			progressbar.OptionSetWriter(w), progressbar.OptionSetDescription("reading "+f.Name()),
			progressbar.OptionShowBytes(true), progressbar.OptionClearOnFinish(),
		)
	}
	var watching sync.WaitGroup
	done := make(chan struct{})
	watching.Go(func() {
		tick := time.NewTicker(every)
		defer tick.Stop()
		for {
			select {
			case <-done:
				return
			case <-tick.C:
			}
			read, _ := f.Progress()
			if bar != nil {
				_ = bar.Set64(min(read, size-1)) // full only when it has ended
				continue
			}
			of := humanize.IBytes(uint64(size))
			fmt.Fprintf(w, "%s: %s of %s read\n", f.Name(), humanize.IBytes(uint64(read)), of)
		}
	})
	return sync.OnceFunc(func() {
		close(done)
		watching.Wait()
		if bar != nil {
			_ = bar.Finish()
		}
	})
}
