package contrast

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

const midnight = 1773532800 // 15 March 2026

type fields = map[string]any

// scatter returns a number below n that looks random, and is always the same for i.
func scatter(i, n int) int {
	return rand.New(rand.NewPCG(uint64(i), uint64(n))).IntN(n) // #nosec G404 G115 -- test data
}

// rowsAt returns n rows, step seconds apart, from some seconds after midnight.
func rowsAt(from, step int64, n int, of func(i int) fields) (rows []Row) {
	for i := range n {
		var encoded []byte
		all := of(i)
		for _, path := range slices.Sorted(maps.Keys(all)) {
			section := Header
			if strings.HasPrefix(path, "$body") {
				section = Body
			} else if path[0] == '$' {
				section = Property
			}

			form := Text
			if _, isNumber := all[path].(int); isNumber {
				form = Number
			}
			encoded = AppendField(encoded, []byte(path), section, uint8(form), form, fmt.Append(nil, all[path]))
		}
		rows = append(rows, Row{Point: Point{midnight + from + int64(i)*step, 1}, Fields: string(encoded)})
	}
	return rows
}

func always(f fields) func(int) fields { return func(int) fields { return f } }

// distinct adds an id to each row.
func distinct(of func(int) fields) func(int) fields {
	return func(i int) fields {
		f := fields{"id": fmt.Sprintf("n%06d", scatter(i, 1e6))}
		maps.Copy(f, of(i))
		return f
	}
}

// resultOf explains the first of some groups of one queue.
func resultOf(t *testing.T, healthy []Row, groups ...[]Row) Result {
	t.Helper()

	var times []Times
	for _, rows := range groups {
		all := &table{rows: rows}
		times = append(times, Times{Points: all.points(all.all())})
	}

	all := slices.Concat(groups...)
	observed := Span{slices.MinFunc(all, compareRows).At, slices.MaxFunc(all, compareRows).At + 1}
	results, err := NewStudy(times, observed, true).Explain(t.Context(), Sample{Groups: groups, Healthy: map[int][]Row{0: healthy}})
	if err != nil {
		t.Fatal(err)
	}
	return results[0]
}

// expectPaths checks the fields of the findings that are no repetitions.
func expectPaths(t *testing.T, name string, findings []Finding, want string) {
	t.Helper()

	var paths []string
	for _, f := range findings {
		for _, c := range f.Conditions {
			if !f.Repeats {
				paths = append(paths, c.Path)
			}
		}
	}

	slices.Sort(paths)
	if strings.Join(paths, " ") != want {
		t.Errorf("%s: got %+v, want %q", name, findings, want)
	}
}
