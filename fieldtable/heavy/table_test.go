package heavy

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

// countAll counts keys on so many forks, with the sum of their positions as the payload.
func countAll(keys []string, capacity, forks int) (entries []*Entry[int], passes int) {
	pass := func(table *Table[int]) {
		passes++
		for n := range forks {
			fork := table.Fork()
			for i := n * len(keys) / forks; i < (n+1)*len(keys)/forks; i++ {
				if e := fork.Add([]byte(keys[i]), 1); e != nil {
					e.Payload += i
				}
			}
			table.Merge(fork)
		}
	}
	table := New(capacity, func(into, from *int) { *into += *from })
	pass(table)
	if table.Overflowed() {
		table = table.Recount()
		pass(table)
	}
	return table.Entries(), passes
}

// skewed returns so many keys that occur once, followed by 30 keys that occur 100 to 3,000 times.
func skewed(once int) (keys []string) {
	for i := range once {
		keys = append(keys, "once "+strconv.Itoa(i))
	}
	for i := 1; i <= 30; i++ {
		keys = append(keys, slices.Repeat([]string{"often " + strconv.Itoa(i)}, 100*i)...)
	}
	return keys
}

func TestTableKeepsFrequentKeysWithExactCounts(t *testing.T) {
	const capacity = 100
	random := rand.New(rand.NewPCG(1, 2)) // #nosec G404 -- a repeatable order
	orders := map[string]func([]string){
		"rare first": func([]string) {},
		"rare last":  slices.Reverse[[]string],
		"shuffled":   func(k []string) { random.Shuffle(len(k), func(i, j int) { k[i], k[j] = k[j], k[i] }) },
	}
	for _, once := range testtier.Sample(3, []int{70, 71, 5000, 5 * minSummary}) {
		for name, order := range orders {
			keys := skewed(once)
			order(keys)
			counts, sums := map[string]uint64{}, map[string]int{}
			for i, key := range keys {
				counts[key]++
				sums[key] += i
			}
			for _, forks := range []int{1, 2, 7} {
				entries, passes := countAll(keys, capacity, forks)
				if len(entries) != capacity || (passes == 1) != (len(counts) <= capacity) {
					t.Fatalf("%d %s on %d forks: %d entries in %d passes", once, name, forks, len(entries), passes)
				}
				for i, e := range entries {
					if e.Count != counts[e.Key] || e.Payload != sums[e.Key] || (i < 30 && e.Key != "often "+strconv.Itoa(30-i)) {
						t.Fatalf("%d %s on %d forks: entry %d is %+v, want count %d and sum %d",
							once, name, forks, i, *e, counts[e.Key], sums[e.Key])
					}
				}
			}
		}
	}
}

func TestTableBreaksTiesAlikeInEveryRun(t *testing.T) {
	kept := func(keys []string, forks int) (list []string) {
		entries, _ := countAll(keys, 100, forks)
		for _, e := range entries {
			list = append(list, e.Key)
		}
		return list
	}
	keys := skewed(5000)
	want := kept(keys, 1)
	slices.Reverse(keys)
	if got := kept(keys, 3); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestSummaryIsBoundedAndNeverTooHigh(t *testing.T) {
	const size, total = 8, 100_000
	random := rand.New(rand.NewPCG(3, 4)) // #nosec G404 -- repeatable input
	zipf := rand.NewZipf(random, 1.2, 1, 1000)
	halves, counts := [2]summary{{size: size}, {size: size}}, map[uint64]uint64{}
	for i := range total / 2 {
		hash := zipf.Uint64()
		counts[hash] += 2
		halves[i%2].add(hash, 2)
	}
	s := &halves[0]
	s.merge(&halves[1])
	if len(s.counts) > 2*size {
		t.Errorf("%d counts, want at most %d", len(s.counts), 2*size)
	}
	for hash, want := range counts {
		if got := s.counts[hash]; got > want || want-got > total/(size+1) {
			t.Errorf("the estimate of %d is %d, its count %d", hash, got, want)
		}
	}
}

func TestSalvageKeepsTheHigherCounts(t *testing.T) {
	first := New[int](2, nil)
	first.Add([]byte("a"), 5)
	first.Add([]byte("b"), 1)
	first.Add([]byte("c"), 9)
	second := first.Recount()
	second.Add([]byte("a"), 2)
	second.Add([]byte("c"), 7)
	second.Salvage(first)
	var got []Entry[int]
	for _, e := range second.Entries() {
		got = append(got, *e)
	}
	if want := []Entry[int]{{"c", 7, 0}, {"a", 5, 0}, {"b", 1, 0}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestKeysWithoutAnEntryDoNotAllocate(t *testing.T) {
	table := New[int](10, nil)
	key := make([]byte, 0, 20)
	n := int64(0)
	allocations := testing.AllocsPerRun(3, func() {
		for range 100_000 {
			n++
			table.Add(strconv.AppendInt(key, n, 10), 1)
		}
	})
	if allocations > 100 {
		t.Errorf("%.0f allocations for 100,000 keys", allocations)
	}
}
