package opened

import (
	"testing"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
)

func TestRareType(t *testing.T) {
	type tags = map[byte]uint64

	for _, tc := range []struct {
		name string
		tags tags
		want string
	}{
		{"rare", tags{'I': 98, 'l': 2}, "int32 in 98 % of messages"},
		{"never all", tags{'I': 99999, 'l': 1}, "int32 in 99 % of messages"},
		{"not counted yet", tags{'I': 9}, "int32 in 90 % of messages"},
		{"usual", tags{'I': 2, 'l': 98}, ""},
		{"mixed", tags{'I': 60, 'l': 40}, ""},
		{"too few", tags{'I': 3, 'l': 1}, ""},
		{"two tags of one type", tags{'L': 98, 'l': 2}, ""},
	} {
		header := archive.KeyCount{Tags: tc.tags}
		for _, n := range tc.tags {
			header.Count += n
		}

		counts := typeCounts{dialect: fieldtable.Lenient()}
		if got := counts.compare(header, fieldtable.KindInt64); got != tc.want {
			t.Errorf("%s: got %q, want %q", tc.name, got, tc.want)
		}
	}
}
