package answer

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/sources"
)

func TestAdvanceClock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		filter, err := query.Compile("$received > NOW() - 3")
		if err != nil {
			t.Fatal(err)
		}
		m, err := new(sources.Batch).Put(wire.Delivery{Header: wire.AppendContentHeaderPayload(nil, 0)}, time.Now(), nil, nil)
		if err != nil {
			t.Fatal(err)
		}

		var a Answer
		a.Filter = filter
		for _, want := range []query.Verdict{query.Yes, query.No} {
			time.Sleep(2 * time.Second)
			a.AdvanceClock()
			if got := a.Filter.Match(m, fieldtable.Lenient(), new(query.Scratch)); got != want {
				t.Errorf("after %s: got %v, want %v", time.Since(m.Received()), got, want)
			}
		}
	})
}
