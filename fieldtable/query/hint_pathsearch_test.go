package query

import "testing"

func TestAbsentColumnsCostNoSearch(t *testing.T) {
	t.Parallel()
	filter, err := Compile("$body.filtered = 1")
	if err != nil {
		t.Fatal(err)
	}
	column, err := CompileOperand("$body.shown")
	if err != nil {
		t.Fatal(err)
	}
	sample := filter.NewValueSample()
	sample.AddOperand(column, false)

	var searched []string
	sample.SearchPaths(Evidence{Streamed: true, Matched: true, Messages: 1}, Names{Matched: 1}, func(probe *Filter) (bool, uint64) {
		searched = append(searched, probe.String())
		return false, 1
	})
	if len(searched) != 1 || searched[0] != "EXISTS($body.filtered)" {
		t.Errorf("searched for %q, want only the filter's path", searched)
	}
}
