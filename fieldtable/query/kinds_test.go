package query

import (
	"fmt"
	"reflect"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// shortstr is a property as on the wire.
func shortstr(name, text string) wire.Property {
	return wire.Property{Name: name, Raw: []byte(text)}
}

// kindsOf are three kinds: 60 orders of shop, 30 of shop with a retry, 10 of nobody.
func kindsOf(cfg archive.Config) archive.Snapshot {
	var all []testMessage
	for i := range 100 {
		m := testMessage{exchange: "orders", received: testTime.Add(time.Duration(i) * time.Second)}
		m.table = encode.Table(func(e *encode.Encoder) {
			e.Str("tenant", fmt.Sprint("t", i))
			if i%10 >= 6 && i%10 < 9 {
				e.Int32("retries", int32(i))
			}
		})
		if i%10 < 9 {
			m.props = []wire.Property{shortstr("type", "placed"), shortstr("app_id", "shop")}
		} else {
			m.exchange = ""
		}
		all = append(all, m)
	}
	return archived(cfg, all...)
}

func TestKinds(t *testing.T) {
	k, err := Parts{{compile(t, ""), kindsOf(archive.Config{MaxBytes: 1 << 20}), PageRequest{}}}.Kinds(t.Context(), nil, nil, Axis{testTime.Truncate(time.Second), 50 * time.Second, 2})
	if err != nil || !k.Complete || k.Matched != 100 || k.Other != 0 || len(k.Kinds) != 3 {
		t.Fatalf("%+v, %v", k, err)
	}
	shop := [kindProperties]KindValue{
		KindAppID: {Text: "shop", Set: true}, KindExchange: {Text: "orders", Set: true}, KindType: {Text: "placed", Set: true},
	}
	for i, want := range []struct {
		count       uint64
		names       int
		values      [kindProperties]KindValue
		first, last int
		newest      uint64
	}{
		{60, 1, shop, 0, 95, 96},
		{30, 2, shop, 6, 98, 99},
		{10, 1, [kindProperties]KindValue{KindExchange: {Set: true}}, 9, 99, 100},
	} {
		got := k.Kinds[i]
		at := func(s int) time.Time { return testTime.Add(time.Duration(s) * time.Second).Truncate(time.Second) }
		if got.Count != want.count || len(got.Shape.Fields) != want.names || got.Values != want.values ||
			!got.First.Equal(at(want.first)) || !got.Last.Equal(at(want.last)) || got.Newest != want.newest ||
			got.Bars[0]+got.Bars[1] != uint32(want.count) || got.Bars[0] != got.Bars[1] {
			t.Errorf("kind %d: %+v, %v", i, got, got.Shape.Fields)
		}
	}
	k, err = Parts{{compile(t, "retries > 50"), kindsOf(archive.Config{MaxBytes: 1 << 20}), PageRequest{}}}.Kinds(t.Context(), nil, nil, Axis{testTime, time.Second, 0})
	if err != nil || k.Matched != 15 || len(k.Kinds) != 1 {
		t.Errorf("%+v, %v", k, err)
	}
}

// What columns tell is what reading tells.
func TestKindsByColumns(t *testing.T) {
	s := kindsOf(archive.Config{MaxBytes: 1 << 20, SegmentBytes: 2 << 10})
	if s.Segments() < 3 {
		t.Fatal("nothing is sealed")
	}
	for _, filter := range []string{"", "retries", "NOT tenant = t3", "$app_id IS NULL"} {
		read, err := Parts{{compile(t, filter), s, PageRequest{plain: true}}}.Kinds(t.Context(), nil, nil, Axis{testTime, time.Minute, 2})
		if err != nil {
			t.Fatal(err)
		}
		told, err := Parts{{compile(t, filter), s, PageRequest{}}}.Kinds(t.Context(), nil, nil, Axis{testTime, time.Minute, 2})
		if err != nil || !reflect.DeepEqual(told.Kinds, read.Kinds) {
			t.Errorf("%s: columns tell %+v, messages %+v, %v", filter, told.Kinds, read.Kinds, err)
		}
	}
}

func TestKindsAreFiltered(t *testing.T) {
	for _, tt := range []struct {
		value KindValue
		want  string
	}{
		{KindValue{}, "$type IS NULL"},
		{KindValue{Set: true}, `$type = ""`},
		{KindValue{Text: "it's", Set: true}, `$type = "it's"`},
		{KindValue{Text: "long", Cut: true, Set: true}, ""},
	} {
		t.Run(tt.want, func(t *testing.T) {
			if got := tt.value.Filter("$type"); got != tt.want {
				t.Errorf("%q, want %q", got, tt.want)
			}
		})
	}
}
