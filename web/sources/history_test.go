package sources

import (
	"bytes"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/budget"
	"github.com/headerglass/headerglass/web/history"
)

// onDisk is a view of sources with histories, which take turns in receiving n messages with a body.
// Message i has the delivery tag i and was received in second i.
func onDisk(t *testing.T, cfg Config, sources, n int, body []byte, bodyLimit int) View {
	t.Helper()
	for first := range sources {
		name := fmt.Sprint("s", first)
		h, err := history.Open(filepath.Join(t.TempDir(), name), history.Config{})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { h.Close() })
		a := archive.New(archive.Config{
			MaxBytes: 4 << 20, BodyLimit: bodyLimit, Shelf: h, Origin: archive.Origin{Source: name},
		})
		if _, err := h.Load(a, 0); err != nil {
			t.Fatal(err)
		}
		size := uint64(len(body))
		for i := first; i < n; i += sources {
			d := wire.Delivery{DeliveryTag: uint64(i), BodySize: size}
			d.Header = wire.AppendContentHeaderPayload(nil, size)
			r := h.NewRecord(&d, time.Unix(int64(1e9+i), 0))
			r.Write(body)
			r.Seal(a.Redactor(), 0)
			_, err := h.Append([]*history.Record{r})
			if err = errors.Join(err, r.Store(a.Writer()), h.Pace()); err != nil {
				t.Fatal(err)
			}
		}
		cfg.Sources = append(cfg.Sources, Source{Name: name, Archive: a, Bodies: h})
	}
	cfg.Queries, cfg.Budget, cfg.Now = budget.NewLimiter(1, time.Minute), time.Hour, time.Now
	set, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return set.View()
}

// Of messages of a mebibyte a page has eight from disk, whatever its limit, and leaves none out.
func TestPagesFromDiskAreBoundedByBytes(t *testing.T) {
	tags := func(p Page) (all []uint64) {
		for _, m := range p.Messages {
			all = append(all, m.DeliveryTag())
		}
		return all
	}
	by, err := query.CompileOperand("$delivery_tag")
	if err != nil {
		t.Fatal(err)
	}
	for _, sources := range []int{1, 2} {
		v := onDisk(t, Config{}, sources, 24, make([]byte, 1<<20), 1<<20)
		r := scanRequest{PageRequest: query.PageRequest{Limit: 1000, Ascending: true}}
		sorted := asked(nil, r)
		sorted.Order = query.Order{{By: by}}
		p, err := v.Run(t.Context(), sorted)
		if err != nil || !p.Cut || !slices.Equal(tags(p), []uint64{0, 1, 2, 3, 4, 5, 6, 7}) {
			t.Errorf("%d sources: the first in order are %v, cut %t: %v", sources, tags(p), p.Cut, err)
		}
		for _, want := range [][]uint64{{7, 6, 5, 4, 3, 2, 1, 0}, {15, 14, 13, 12, 11, 10, 9, 8}} {
			p, err := v.Run(t.Context(), asked(nil, r))
			if err != nil || !p.Cut || !slices.Equal(tags(p), want) {
				t.Errorf("%d sources: a page has %v, cut %t, want %v: %v", sources, tags(p), p.Cut, want, err)
			}
			r.Over = p.Next
		}
	}
}

func TestCopyHasTheWholeBody(t *testing.T) {
	body := bytes.Repeat([]byte("0123456789"), 100)
	for most, want := range map[uint64][]byte{1000: body, 999: body[:7]} {
		v := onDisk(t, Config{WholeBodies: most}, 1, 1, body, 7)
		m, err := v.Get(Key{Source: "s0", Seq: 1})
		if err != nil {
			t.Fatal(err)
		}
		if got := v.Copy(m); !bytes.Equal(got.Body(), want) || int64(got.Bytes()) != v.CopyBytes(m) {
			t.Errorf("up to %d: %d octets of the body, in %d bytes of %d", most, len(got.Body()), got.Bytes(), v.CopyBytes(m))
		}
	}
}
