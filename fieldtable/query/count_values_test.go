package query

import (
	"maps"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
)

func failedWithTags(write func(*encode.Encoder)) testMessage {
	return testMessage{table: encode.Table(func(e *encode.Encoder) {
		e.Str("x-exception-message", "declined")
		write(e)
	})}
}

func wantCount(t *testing.T, s archive.Snapshot, filter string, want uint64) {
	t.Helper()
	if n, err := compile(t, filter).Count(t.Context(), s, PageRequest{}); err != nil || n.Matched != want {
		t.Errorf("%s selects %d, %v; want %d", filter, n.Matched, err, want)
	}
}

func TestFacetCountsTheMessagesOfEachElement(t *testing.T) {
	s := archived(archive.Config{},
		failedWithTags(func(e *encode.Encoder) { stringArray(e, "tags", "vip", "eu", "vip") }),
		failedWithTags(func(e *encode.Encoder) { stringArray(e, "tags") }),
		failedWithTags(func(e *encode.Encoder) { e.Str("tags", "vip") }),
	)
	facet, err := Parts{{compile(t, ""), s, PageRequest{}}}.Facet(t.Context(), operand(t, "tags"), 10)
	if err != nil {
		t.Fatal(err)
	}

	got := map[string]uint64{}
	for _, v := range facet.Values {
		got[v.Text] = v.Count
		wantCount(t, s, v.Filter("tags"), v.Count)
	}
	if want := map[string]uint64{"vip": 2, "eu": 1, "[]": 1}; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestGroupsCountWhatTheirFiltersSelect(t *testing.T) {
	s := archived(archive.Config{},
		failedWithTags(func(e *encode.Encoder) { stringArray(e, "tags", "vip", "eu") }),
		failedWithTags(func(e *encode.Encoder) { e.Bytes("tags", []byte("vip")) }),
		failedWithTags(func(e *encode.Encoder) { e.Str("tags", "vip") }),
	)
	causes, err := Parts{{Filter: compile(t, ""), Snapshot: s}}.Causes(t.Context(), operand(t, "tags"), Axis{}, 10)
	if err != nil || len(causes.Groups) != 2 {
		t.Fatalf("got %+v, %v; want the groups vip and eu", causes, err)
	}

	for cause, group := range causes.Groups {
		wantCount(t, s, cause.Condition, group.Count)
	}
}
