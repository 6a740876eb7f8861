package action

import (
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/action/internal/journal"
	"github.com/headerglass/headerglass/web/internal/stamps"
	"github.com/headerglass/headerglass/web/sources"
)

// Two messages differ in one header, and the second is chosen.
func TestChosen_TellsStampsFromOwnHeaders(t *testing.T) {
	now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	rabbit := func(version, queueType string) stamps.Set {
		return stamps.Of(source.Broker{Product: source.RabbitMQ, Version: version}, queueType)
	}
	for name, tc := range map[string]struct {
		queue  stamps.Set
		header string
		value  int64 // of the first
		want   string
	}{
		"a count in a classic queue":   {rabbit("4.0.5", "classic"), stamps.DeliveryCount, 1, "second"},
		"a count in a quorum queue":    {rabbit("4.0.5", "quorum"), stamps.DeliveryCount, 1, "first"},
		"a count in an unknown queue":  {rabbit("3.7.0", ""), stamps.DeliveryCount, 1, "refused"},
		"a count at an unknown broker": {stamps.Set{}, stamps.AcquiredCount, 1, "refused"},
		"a time before 4.2":            {rabbit("4.1.0", "quorum"), stamps.SentTime, now.UnixMilli(), "second"},
		"the time of delivery":         {rabbit("4.2.0", "classic"), stamps.SentTime, now.UnixMilli(), "first"},
		"another time":                 {rabbit("4.2.0", "classic"), stamps.SentTime, 1, "refused"},
	} {
		var shown sources.Batch
		message := func(value int64) archive.Message {
			table := encode.Table(func(e *encode.Encoder) { e.Int64(tc.header, value) })
			m, err := shown.Put(wire.Delivery{Header: wire.AppendContentHeaderPayload(nil, 0, wire.Property{Name: "headers", Raw: table})}, now, nil, nil)
			if err != nil {
				t.Fatal(err)
			}
			return m
		}
		first, second := message(tc.value), message(tc.value+1)
		if journal.FingerprintOf(first) != journal.FingerprintOf(second) {
			t.Errorf("%s: the journal's fingerprint covers %s", name, tc.header)
		}
		chosen := NewChosen(archive.New(archive.Config{}))
		chosen.Add(second)
		chosen.expect(tc.queue)
		_, tookFirst := chosen.take(first, journal.FingerprintOf(first))
		key, tookSecond := chosen.take(second, journal.FingerprintOf(second))
		got := map[[2]bool]string{{true, false}: "first", {false, true}: "second"}[[2]bool{tookFirst, tookSecond}]
		if chosen.ambiguous(key) {
			got = "refused"
		}
		if got != tc.want {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}
