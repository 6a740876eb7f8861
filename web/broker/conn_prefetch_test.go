package broker

import (
	"testing"
	"time"
)

func TestSharedFlowIsBoundedInBytes(t *testing.T) {
	f := &flow{most: DefaultPrefetch, elastic: true}
	want := func(when string, got, want int) {
		t.Helper()
		if got != want {
			t.Errorf("%s: the prefetch is %d, want %d", when, got, want)
		}
	}
	clock := time.Unix(0, 0)
	bytesPerSecond := 1_250_000
	fill := func(size int) int {
		now, _ := f.wants()
		for range now {
			f.arrivedAt(clock, size)
			clock = clock.Add(time.Second * time.Duration(size) / time.Duration(bytesPerSecond))
		}
		f.acknowledged(unsigned(now))
		_, next := f.wants()
		f.resized(next)
		return next
	}
	relax := func() int {
		_, next := f.relax()
		f.resized(next)
		return next
	}

	want("at the start", f.begin(false), restingWidth)
	want("after 4 small messages", fill(100), 64)
	want("after 64 more", fill(100), DefaultPrefetch)
	fill(100)
	want("in a flood", relax(), DefaultPrefetch)
	want("after the flood", relax(), restingWidth)
	want("while idle", relax(), restingWidth)

	want("with messages of 64 KiB", fill(64<<10), 16)
	want("with messages of 5 MiB", fill(5<<20), 1)
	want("when those have ended", relax(), 1)

	bytesPerSecond *= 100
	want("on a fast link, after one of 5 MiB", fill(5<<20), 1)
	want("after another", fill(5<<20), 2)
	want("after two more", fill(5<<20), 4)
}
