package wordset

import (
	"bytes"
	"fmt"
	"math/bits"
	"math/rand/v2"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

func zonesOf(n Needle, lists [][]byte) uint16 {
	return n.Zones(func(part int) []byte { return lists[part] })
}

// Every substring of a text is found in its zone, in any case.
func FuzzEverySubstringIsFound(f *testing.F) {
	f.Add([]byte("ID:334949bc-d38d-446e-864c-6b0129f0586d é 00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7"), uint8(3))
	f.Add([]byte("-abcd-efgh-ijkl_Timeout@[`{/:"), uint8(15))
	f.Fuzz(func(t *testing.T, text []byte, zone uint8) {
		text, zone = text[:min(len(text), 100)], zone%Zones
		var b Builder
		b.Add(text, int(zone))
		lists := b.Lists()
		upper := bytes.Clone(text)
		for i, c := range upper {
			if 'a' <= c && c <= 'z' {
				upper[i] -= 'a' - 'A'
			}
		}
		for from := range len(text) {
			for to := from; to <= len(text); to++ {
				for _, n := range []Needle{Find(upper[from:to], false, false), Find(upper[from:to], from == 0, to == len(text))} {
					if zonesOf(n, lists)&(1<<zone) == 0 {
						t.Fatalf("%q is not found", text[from:to])
					}
				}
			}
		}
		lookUp(text, keyOf([]byte("word"))) // any bytes can be taken for a list
	})
}

func TestAbsentIDsAreRuledOut(t *testing.T) {
	testtier.Long(t)
	r := rand.New(rand.NewPCG(1, 2)) // #nosec G404 -- seeded on purpose
	forms := map[string]func() []byte{
		"UUID":     func() []byte { return fmt.Appendf(nil, "%08x-abcd-4abc-8abc-%012x", r.Uint32(), r.Uint64()>>16) },
		"trace id": func() []byte { return fmt.Appendf(nil, "%016x%016x", r.Uint64(), r.Uint64()) },
	}
	for name, id := range forms {
		var b Builder
		var ids [][]byte
		for i := range 16_000 {
			ids = append(ids, id())
			b.Add(ids[i], i%Zones)
		}
		keys := b.n
		lists := b.Lists()
		size := 0
		wrong := 0
		for i, present := range ids {
			if zonesOf(Find(present, false, false), lists)&(1<<(i%Zones)) == 0 {
				t.Fatalf("%s is not found", present)
			}
			wrong += bits.OnesCount16(zonesOf(Find(id(), false, false), lists))
		}
		for _, list := range lists {
			size += 8 * len(list)
		}
		if wrong > 3 || size > 14*keys {
			t.Errorf("%s: %d zones for 16,000 absent ones; %d bits for %d keys", name, wrong, size, keys)
		}
	}
}

func TestTooManyKeysGiveNoIndex(t *testing.T) {
	var b Builder
	for i := range uint64(maxKeys + 1) {
		b.AddKey(mix(i+1), 0)
	}
	if b.Lists() != nil || len(b.table) > 2*maxKeys {
		t.Errorf("a table of %d entries", len(b.table))
	}
}
