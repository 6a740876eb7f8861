package headeredit

import (
	"slices"
	"testing"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/query"
)

func TestEditsOfARepeatedHeaderAreTold(t *testing.T) {
	tenants := func(values ...string) fieldtable.Table {
		return fieldtable.View(encode.Table(func(e *encode.Encoder) {
			for _, value := range values {
				e.Str("tenant", value)
			}
		}), nil)
	}

	const field = `header "tenant"`
	for name, c := range map[string]struct {
		after []string
		want  []Change
	}{
		"unchanged":     {[]string{"a", "b"}, nil},
		"swapped":       {[]string{"b", "a"}, []Change{{Field: field, Before: `longstr "a"`, After: `longstr "b"`}}},
		"first removed": {[]string{"b"}, []Change{{Field: field, Before: `longstr "a"`}}},
		"third added":   {[]string{"c", "a", "b"}, []Change{{Field: field, After: `longstr "c"`, Duplicate: true}}},
	} {
		if got := diffFields("", query.PairFields(tenants("a", "b"), tenants(c.after...))); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}
