package history

import (
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/demoserver/traffic"
)

// BenchmarkIndex measures what an index costs: the rate of writing with it over that without, and its size and
// time for the demo's messages, without and with their bodies.
//
// On 2 cores of an AMD EPYC, a message costs 21 µs and 21 bytes, or 24 µs and 27 bytes with its body.
func BenchmarkIndex(b *testing.B) {
	rates := map[bool]float64{}
	for b.Loop() {
		for _, indexed := range []bool{false, true, true, false} {
			demo := traffic.New(1)
			rates[indexed] += fillHistory(b, fresh(b), Config{Index: indexed}, 500_000, func() *wire.Delivery { return deliveryOf(demo.Next()) })["msgs/s"]
		}
	}
	b.ReportMetric(rates[true]/rates[false], "write-share")
	const n = 150_000
	memory := archive.Config{MaxBytes: 256 << 20}
	dir, _ := demoHistoryOf(b, memory, n)
	plain := bytesOf(b, dir)
	for name, cfg := range map[string]Config{"headers": {Index: true}, "bodies": {Index: true, IndexBodies: true}} {
		s := open(b, dir, cfg)
		load(b, s, memory)
		start := time.Now()
		if err := s.indexAll(b.Context()); err != nil {
			b.Fatal(err)
		}
		b.ReportMetric(float64(time.Since(start).Microseconds())/float64(s.sealedMessages), name+"-µs/msg")
		b.ReportMetric(float64(bytesOf(b, dir)-plain)/float64(s.sealedMessages), name+"-B/msg")
		_ = s.Close()
	}
}
