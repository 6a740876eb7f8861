package preview

import (
	"slices"
	"strings"
	"unicode"
)

const (
	// maxValueBytes is how much of a value is compared.
	maxValueBytes = 400
	// shortValue is the length up to which a value is read at a glance, and therefore never cut.
	shortValue = 20
	// fewValues counts as few even in a small sample, if one of them repeats.
	fewValues = 6
	// minShared and maxShared limit the length of a shared part that is cut.
	minShared = 6
	maxShared = 160
	// maxColumnWidth and columnGap are in characters.
	maxColumnWidth = 36
	columnGap      = 3

	separators = ".:/_-+,; "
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
	if prefix == anyPackage {
		return longest(f.typeNames())
	}
	return longest(f.values) - len(prefix) - len(suffix)
}

func (f *field) width() int {
	if f.path == matchPath {
		return maxColumnWidth + columnGap
	}
	return min(max(f.shownLength(), len(f.name)), maxColumnWidth) + columnGap
}

// shared returns what a column cuts from its values, such as a package and a .NET assembly.
func (f *field) shared() (prefix, suffix string) {
	// An exception makes no sense without its beginning.
	if longest(f.values) <= shortValue || strings.HasPrefix(f.path, "$failure.") {
		return "", ""
	}

	// A short type keeps its package. If all types share it, cutting it from all of them keeps the column even.
	prefix, suffix = f.commonEnds()
	names := f.typeNames()
	keepsPackage := func(name string) bool { return prefix != "" && slices.Contains(f.values, name) }
	if names != nil && !slices.ContainsFunc(names, keepsPackage) {
		return anyPackage, ""
	}
	return prefix, suffix
}

// commonEnds returns the whole words that all values begin and end with.
func (f *field) commonEnds() (prefix, suffix string) {
	if len(f.values) == 1 || isTime(f.values[0]) {
		return "", ""
	}

	prefix = f.values[0]
	for _, v := range f.values {
		for !strings.HasPrefix(v[:len(v)-1], prefix) {
			prefix = prefix[:len(prefix)-1]
		}
	}
	prefix = worthCutting(prefix[:strings.LastIndexAny(prefix, separators)+1])

	suffix = f.values[0]
	for _, v := range f.values {
		for !strings.HasSuffix(v[len(prefix)+1:], suffix) {
			suffix = suffix[1:]
		}
	}
	suffix = strings.TrimLeftFunc(suffix, func(r rune) bool { return !strings.ContainsRune(separators, r) })

	return prefix, worthCutting(suffix)
}

func worthCutting(part string) string {
	unprintable := func(r rune) bool { return !unicode.IsPrint(r) || r == unicode.ReplacementChar }
	if len(part) < minShared || len(part) > maxShared || strings.ContainsFunc(part, unprintable) {
		return ""
	}
	return part
}
