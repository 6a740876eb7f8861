package preview

import (
	"slices"
	"strings"
)

const (
	// maxValueBytes is how much of a value is compared.
	maxValueBytes = 1 << 10
	// shortValue is the length up to which a value is read at a glance, and therefore never cut.
	shortValue = 20
	// fewValues counts as few even in a small sample, if one of them repeats.
	fewValues = 6
	// maxColumnWidth and columnGap are in characters.
	maxColumnWidth = 36
	columnGap      = 3
)

// field is the values that the messages of a sample have at one path.
type field struct {
	path string
	name string // the path without quotes
	size int    // of the sample
	tier tier
	// exists is also set if the values are empty, redacted or unreadable.
	exists bool

	values []string // distinct
	rows   int      // that have a value
	// groups has the 1-based index in values for each message, or 0. Fields that split the sample alike have equal groups.
	groups [SampleSize]int
	// looks numbers the groups by what a cell shows of them. It is set on first use.
	looks []int

	// prefix and suffix cache the result of shared.
	prefix, suffix string
	sharedKnown    bool
}

func (f *field) add(row int, text []byte) {
	if len(text) == 0 || f.groups[row] != 0 {
		return
	}

	text = text[:min(len(text), maxValueBytes)]
	i := slices.IndexFunc(f.values, func(v string) bool { return v == string(text) })
	if i < 0 {
		i = len(f.values)
		f.values = append(f.values, string(text))
	}

	f.groups[row] = i + 1
	f.rows++
}

func (f *field) varies() bool { return len(f.values) > 1 || f.rows < f.size }

func (f *field) hasFewValues() bool {
	return 2*len(f.values) <= f.rows || (len(f.values) <= fewValues && len(f.values) < f.rows)
}

// repeats reports whether f splits the sample as other does.
func (f *field) repeats(other *field) bool { return f.groups == other.groups }

// readsLike reports whether f says the same as other, as $type does beside a framework's type header.
func (f *field) readsLike(other *field) bool {
	if !f.repeats(other) {
		return false
	}

	for i, a := range f.values {
		b := other.values[i]
		isPart := min(len(a), len(b)) >= minShared && (strings.Contains(a, b) || strings.Contains(b, a))
		if a != b && !isPart {
			return false
		}
	}
	return true
}

func longest(values []string) (n int) {
	for _, v := range values {
		n = max(n, len(v))
	}
	return n
}

// shownLength is the length of the longest value without the shared parts.
func (f *field) shownLength() int {
	prefix, suffix := f.shared()
	return longest(f.values) - len(prefix) - len(suffix)
}

func (f *field) width() int {
	if f.path == matchPath {
		return maxColumnWidth + columnGap
	}
	return min(max(f.shownLength(), len(f.name)), maxColumnWidth) + columnGap
}
