package params

import (
	"fmt"
	"strings"
	"testing"
)

func TestCache_EvictsFromTheLargestOwner(t *testing.T) {
	var l cache[string]
	one := strings.Repeat("a", 10_000)
	l.put("one", one, len(one), "little")
	for i := range 1000 {
		l.put(fmt.Sprint(i), one, len(one), "hog")
	}
	if _, ok := l.get("one"); !ok {
		t.Error("the filter of who has one is forgotten for those of who has many")
	}
	if l.bytes > maxCacheBytes || len(l.all) != l.recent.Len() || l.owners["hog"]+len(one) != l.bytes {
		t.Errorf("%d bytes in %d filters, %v", l.bytes, len(l.all), l.owners)
	}
}
