package contrast

import (
	"fmt"
	"slices"
	"testing"
)

// Each case has 500 rows of a past and 100 after it, which the field a sets apart.
func TestDecoys(t *testing.T) {
	const past, all = 500, 600

	step := func(before func(i int) any, after any) func(int) fields {
		return func(i int) fields {
			if i < past {
				return fields{"a": before(i)}
			}
			return fields{"a": after}
		}
	}

	for name, c := range map[string]struct {
		of    func(int) fields
		found bool
	}{
		"a release":          {step(func(int) any { return "v1" }, "v2"), true},
		"irregular releases": {step(func(i int) any { return fmt.Sprint("v", min(i/40, 2)) }, "v3"), true},
		"regular shifts":     {step(func(i int) any { return fmt.Sprint("v", i/100) }, "v5"), false},
		"a date":             {step(func(int) any { return "2026-03-15" }, "2026-03-16"), false},
		"an id":              {step(func(i int) any { return fmt.Sprintf("n%03d", i) }, "n999"), false},
		"a noisy counter":    {func(i int) fields { return fields{"a": i + scatter(i, 1000) + i/past*300} }, false},
		"keys that are ids":  {func(i int) fields { return fields{fmt.Sprint("a.", 4711+i/past): 1} }, false},
		"of a publisher":     {func(i int) fields { return fields{"a": i >= past, PublisherPath: i >= past} }, false},
		"a mix that varies":  {func(i int) fields { return fields{"a": scatter(i, 10) < 1+i/100%2*7} }, false},
		"a drifting number":  {func(i int) fields { return fields{"a": temperature(i)["t"].(int)/(1+i/past*9) + i/past*105} }, false},
	} {
		rows := rowsAt(0, 10, all, c.of)
		got, _ := Differences(rows[past:], rows[:past], MaxFindings)
		if slices.ContainsFunc(got, func(c Condition) bool { return c.Section == Header }) != c.found {
			t.Errorf("%s: got %+v, want a finding: %t", name, got, c.found)
		}
	}
}

func TestClientsThatRetryTogetherAreNoSet(t *testing.T) {
	past := rowsAt(0, 60, 500, func(i int) fields { return fields{"a": fmt.Sprint("u", scatter(i, 9))} })
	for step, wantSet := range map[int64]bool{1: false, 60: true} {
		rows := rowsAt(30_000, step, 60, func(i int) fields { return fields{"a": fmt.Sprint("v", scatter(i, 3))} })
		if got, _ := Differences(rows, past, 1); len(got) != 1 || (got[0].Test == OneOf) != wantSet {
			t.Errorf("%d seconds apart: got %+v, want a set: %t", step, got, wantSet)
		}
	}
}
