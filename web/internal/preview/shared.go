package preview

import (
	"bytes"
	"slices"
	"strings"
)

const (
	// minShared is the length from which a shared part is worth an ellipsis.
	minShared = 6
	// minSharedBody is longer, because the first name in a JSON body explains its value.
	minSharedBody = 24
	// maxSharedBody limits how far bodies are compared.
	maxSharedBody = 4 << 10

	separators = `.:/\_-+,;=&?|@ `
)

// sharedPart is a prefix or suffix that all values of a sample have. A later value loses it only if it has it too.
type sharedPart struct {
	length int
	// matches reports whether so many bytes of a value are the part.
	matches func([]byte) bool
	// text is set if the part was found in a sample, and encoded if it came from a URL.
	text, encoded string
}

func newSharedPart(text string) sharedPart {
	if len(text) < minShared {
		return sharedPart{}
	}

	return sharedPart{length: len(text), text: text, matches: func(b []byte) bool { return string(b) == text }}
}

// unshared returns the range of text without the column's shared parts. It is never empty unless text is.
func (c *Column) unshared(text []byte) (start, end int) {
	end = len(text)
	if n := c.prefix.length; n > 0 && n < end && c.prefix.matches(text[:n]) {
		start = n
	}
	if n := c.suffix.length; n > 0 && n < end-start && c.suffix.matches(text[end-n:]) {
		end -= n
	}
	return start, end
}

// shared returns what a column cuts from its values, such as a package and a .NET assembly.
// All values must have been added.
func (f *field) shared() (prefix, suffix string) {
	if !f.sharedKnown {
		f.prefix, f.suffix = f.findShared()
		f.sharedKnown = true
	}
	return f.prefix, f.suffix
}

func (f *field) findShared() (prefix, suffix string) {
	// An exception makes no sense without its beginning.
	if longest(f.values) <= shortValue || strings.HasPrefix(f.path, "$failure.") {
		return "", ""
	}

	switch {
	case namesType(f.name):
		return sharedByTypes(f.values)
	case len(f.values) == 1 || f.path == matchPath:
		return "", ""
	case isTime(f.values[0]):
		date := f.values[0][:len("2006-01-02T")]
		if strings.HasPrefix(commonPrefix(f.values), date) {
			return date, ""
		}
		return "", ""
	}

	prefix = worthCutting(throughLast(commonPrefix(f.values), separators))
	return prefix, worthCutting(fromFirst(commonSuffix(f.values, len(prefix)), separators))
}

// sharedByTypes leaves each type its name, even if all have the same one.
func sharedByTypes(types []string) (prefix, suffix string) {
	prefix = commonPrefix(types)
	for _, t := range types {
		prefix = prefix[:min(len(prefix), len(packageOf(t)))]
	}

	prefix = worthCutting(throughLast(prefix, packageSeparators))
	return prefix, worthCutting(fromFirst(commonSuffix(types, len(prefix)), ","))
}

// sharedByBodies returns a long beginning that all text bodies have, which would hide where they differ.
func (s *sample) sharedByBodies() string {
	var first []byte
	shared := maxSharedBody
	differ := false

	for _, m := range s.messages {
		shown := m.Unwrapped()
		text := withoutPreamble(shown, readableBody(shown, &s.scratch))
		if !startsWithText(text) {
			continue
		}
		if first == nil {
			first = bytes.Clone(text)
		}

		differ = differ || !bytes.Equal(text, first)
		shared = commonLength(first[:min(len(first), shared)], text[:len(text)-1])
		if shared < minSharedBody {
			return ""
		}
	}
	if !differ {
		return ""
	}

	common := string(first[:shared])
	prefix := throughLast(common, ",{[<\n") // so that the value that differs keeps its name
	if s.layout.request.Page != nil {
		return legibleBodyPrefix(common, prefix)
	}
	if len(common)-len(prefix) >= minSharedBody {
		prefix = throughLast(common, separators)
	}
	return prefix
}

// legibleBodyPrefix returns as little of what all bodies share as lets a page show where they differ.
// An end such as …79" } says nothing without its field's name, or at least the start of its value.
func legibleBodyPrefix(common, beforeName string) string {
	if len(oneLine(common)) < minSharedBody {
		return ""
	}

	isJustOpening := strings.Trim(beforeName, "{[< \t\r\n") == ""
	if isJustOpening {
		beforeName = ""
	}

	for _, prefix := range []string{beforeName, throughLast(common, `">`)} {
		if len(oneLine(common[len(prefix):])) <= maxColumnWidth {
			return prefix
		}
	}
	return throughLast(common, separators)
}

func commonLength[T string | []byte](a, b T) (n int) {
	for n < len(a) && n < len(b) && a[n] == b[n] {
		n++
	}
	return n
}

// commonPrefix leaves at least a byte of each value.
func commonPrefix(values []string) string {
	prefix := values[0]
	for _, v := range values {
		prefix = prefix[:commonLength(prefix, v[:len(v)-1])]
	}
	return prefix
}

// commonSuffix leaves at least a byte after the first skip bytes of each value.
func commonSuffix(values []string, skip int) string {
	if slices.ContainsFunc(values, func(v string) bool { return len(v) == maxValueBytes }) {
		return "" // its end is unknown
	}

	suffix := values[0]
	for _, v := range values {
		for !strings.HasSuffix(v[skip+1:], suffix) {
			suffix = suffix[1:]
		}
	}
	return suffix
}

func throughLast(text, chars string) string { return text[:strings.LastIndexAny(text, chars)+1] }

func fromFirst(text, chars string) string {
	if i := strings.IndexAny(text, chars); i >= 0 {
		return text[i:]
	}
	return ""
}

func worthCutting(part string) string { return newSharedPart(part).text }
