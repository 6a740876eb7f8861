package preview

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/kit"
)

// Shortener returns the function that shortens an operand's values for lines of a width, in characters. They lose what
// they share, as in a column, and a type its package. The page puts back as much of that as fits. A line cuts its own
// end, so values that differ only after that also lose their middle.
func Shortener(o *query.Operand) func(values []string, width int) []string {
	path := o.String()
	name := strings.Trim(path, `"`)
	if table, field := o.Field(); table != "" {
		name = field
	}

	return func(values []string, width int) []string {
		f := field{path: path, name: name}
		for _, v := range values {
			if v != "" && !slices.Contains(f.values, v) {
				f.values = append(f.values, v)
			}
		}

		lines := f.distinctLines(func(text string) int { return width - kit.Width(text) })
		short := make([]string, len(values))
		for i, v := range values {
			if at := slices.Index(f.values, v); at >= 0 {
				short[i] = lines[at]
			}
		}
		return short
	}
}

// distinctLines returns a line for each value. Only one that would look like another shows where they differ instead of its start.
func (f *field) distinctLines(roomAfter func(string) int) []string {
	unshared := f.unsharedValues()
	lines := slices.Clone(unshared)
	for i, line := range lines {
		if pkg := packageOf(line); namesType(f.name) && pkg != "" && pkg != line && roomAfter(f.values[i]) < 0 {
			lines[i] = ellipsis + line[len(pkg):]
		}
	}

	for isChanged := true; isChanged; {
		isChanged = false
		before := slices.Clone(lines)
		for i, line := range before {
			looksAlike := func(other string) bool { return other == line || roomAfter(line[:commonLength(line, other)]) <= 1 }
			if slices.ContainsFunc(before[:i], looksAlike) || slices.ContainsFunc(before[i+1:], looksAlike) {
				lines[i] = showingDifferences(unshared[i], unshared, roomAfter)
				isChanged = isChanged || lines[i] != line
			}
		}
	}
	return lines
}

func (f *field) unsharedValues() (lines []string) {
	prefix, suffix := f.shared()
	column := Column{prefix: newSharedPart(prefix), suffix: newSharedPart(suffix)}

	for _, v := range f.values {
		start, end := column.unshared([]byte(v))
		line := v[start:end]
		if start > 0 {
			line = ellipsis + line
		}
		if end < len(v) {
			line += ellipsis
		}
		lines = append(lines, line)
	}
	return lines
}

// surroundings is how many bytes stay at the start of a line, before a difference, and after it.
type surroundings struct{ head, lead, trail int }

// showingDifferences shortens a line until each place is in sight at which it first differs from another. No two lines
// look alike then, however many share their beginnings. roomAfter returns how many characters a text leaves free.
func showingDifferences(line string, all []string, roomAfter func(string) int) string {
	var places []int
	for _, other := range all {
		if other != line {
			places = append(places, runeStart([]byte(line), commonLength(line, other)))
		}
	}
	slices.Sort(places)
	places = slices.Compact(places)

	if len(places) == 0 || roomAfter(line) >= 0 {
		return line
	}

	var short string
	for _, keep := range []surroundings{{head: len(line)}, {6, 8, 4}, {0, 8, 3}, {0, 3, 1}, {}} {
		var inSight int
		short, inSight = keep.around(line, places)
		if roomAfter(short[:inSight]) > 0 { // the line's own ellipsis needs a character too
			break
		}
	}
	return short
}

// around returns the line with gaps between the places, and how many of its bytes reach beyond the last place.
func (keep surroundings) around(line string, places []int) (short string, inSight int) {
	text := []byte(line)
	end := runeStart(text, keep.head)
	short = line[:end]

	for _, place := range places {
		from := runeStart(text, max(place-keep.lead, 0))
		if i := strings.LastIndexAny(line[from:place], separators); i >= 0 {
			from += i + 1 // the start of its word
		}
		if from > end+1 {
			short = strings.TrimSuffix(short, ellipsis) + ellipsis
			end = from
		}

		_, size := utf8.DecodeRuneInString(line[place:])
		next := max(end, place+size, runeStart(text, place+size+keep.trail))
		short += line[end:next]
		inSight = len(short) - (next - place - size)
		end = next
	}
	return short + line[end:], inSight
}
