package opened

import (
	"fmt"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
)

// rarePercent is the largest share of a header's messages at which a type counts as rare.
const rarePercent = 10

// typeCounts has, for each top-level header of a queue, how many messages have it with each type.
type typeCounts struct {
	names   []archive.KeyCount
	dialect *fieldtable.Dialect
}

// usualType returns words such as "int32 in 98 % of messages" if the type of f is rare, and else "".
func (c typeCounts) usualType(f fieldtable.Field) string {
	if header := c.of(f); header.Tags != nil {
		return c.compare(header, f.Value.Kind())
	}

	return ""
}

// of returns the zero value for a header that has not been counted.
func (c typeCounts) of(f fieldtable.Field) archive.KeyCount {
	for _, header := range c.names {
		if header.Key == string(f.Name) {
			return header
		}
	}

	return archive.KeyCount{}
}

func (c typeCounts) compare(header archive.KeyCount, own fieldtable.Kind) string {
	// Several tags can stand for one type.
	counts := map[fieldtable.Kind]uint64{}
	for tag, n := range header.Tags {
		counts[c.dialect.Kind(tag)] += n
	}

	// The counts are cached, and may be older than the message.
	if counts[own] == 0 {
		counts[own]++
		header.Count++
	}

	usual := own
	for kind, n := range counts {
		if n > counts[usual] || (n == counts[usual] && kind < usual) {
			usual = kind
		}
	}

	isRare := func(k fieldtable.Kind) bool { return 100*counts[k] <= rarePercent*header.Count }
	if !isRare(own) || isRare(usual) || usual == fieldtable.KindInvalid {
		return ""
	}

	return fmt.Sprintf("%s in %d %% of messages", usual, 100*counts[usual]/header.Count)
}
