package preview

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/internal/stamps"
)

const (
	// checksumPath names the column for bodies that differ out of sight, or are binary.
	checksumPath = "$checksum"
	// maxTieBreakers limits the columns that are added for rows that look alike.
	maxTieBreakers = 3

	// In characters: a list on a laptop's screen, the least that is left for its body, and a column beside an open message.
	listWidth    = 120
	minBodyWidth = 24
	narrowWidth  = 14
)

// looks has a number for each message of a sample. Rows with the same number look alike. The numbers have no gaps.
type looks []int

func (rows looks) distinct() int {
	if len(rows) == 0 {
		return 0
	}
	return slices.Max(rows) + 1
}

// with returns the rows with one more column.
func (rows looks) with(f *field) looks {
	if f.looks == nil {
		cells := f.visible(maxColumnWidth, f.keepsEnd())
		f.looks = []int{0} // no value
		for _, cell := range cells {
			f.looks = append(f.looks, slices.Index(cells, cell)+1)
		}
	}

	var numbers [SampleSize][SampleSize + 1]uint8 // 1-based, by row and cell
	longer := make(looks, len(rows))
	var next uint8
	for row, look := range rows {
		number := &numbers[look][f.looks[f.groups[row]]]
		if *number == 0 {
			next++
			*number = next
		}
		longer[row] = int(*number) - 1
	}
	return longer
}

// splits reports whether two rows that look alike differ in f. It is cheaper than with.
func (rows looks) splits(f *field) bool {
	var first [SampleSize]int // 1-based, by look
	for row, look := range rows {
		if first[look] == 0 {
			first[look] = f.groups[row] + 1
		} else if first[look] != f.groups[row]+1 {
			return true
		}
	}
	return false
}

func countDistinct(texts []string) int {
	slices.Sort(texts)
	return len(slices.Compact(texts))
}

// visible returns what a column of a width shows of each distinct value.
func (f *field) visible(width int, keepsEnd bool) []string {
	prefix, suffix := f.shared()
	cells := make([]string, len(f.values))
	for i, v := range f.values {
		v = v[len(prefix) : len(v)-len(suffix)]
		if keepsEnd && canLoseStart([]byte(v)) {
			cells[i] = v[max(len(v)-width, 0):]
		} else {
			cells[i] = v[:min(len(v), width)]
		}
	}
	return cells
}

// keepsEnd reports whether a column that is too narrow tells more values apart by their ends, as for types in several packages.
func (f *field) keepsEnd() bool {
	if f.shownLength() <= narrowWidth || strings.HasPrefix(f.path, "$failure.") {
		return false
	}

	byStart := countDistinct(f.visible(narrowWidth, false))
	byEnd := countDistinct(f.visible(narrowWidth, true))
	return byEnd > byStart || (byEnd == byStart && namesType(f.name))
}

// canLoseStart is false for sentences and lists, and for a .NET type, which ends with its assembly.
func canLoseStart(text []byte) bool {
	return len(text) <= maxExcerptBytes && !slices.ContainsFunc(text, func(c byte) bool { return c <= ' ' || c == ',' || c > '~' })
}

// looksOf returns what the columns so far show of the sample.
func (l *Layout) looksOf(s *sample) looks {
	rows := make(looks, len(s.messages))
	bodyWidth := listWidth
	for _, c := range l.Columns {
		if c.Path != bodyPath {
			rows = rows.with(s.read(c.Path))
			bodyWidth -= s.read(c.Path).width()
		}
	}

	body := slices.IndexFunc(l.Columns, func(c Column) bool { return c.Path == bodyPath })
	if body < 0 || rows.distinct() == len(rows) {
		return rows
	}

	bodies := &field{path: bodyPath, size: len(rows)}
	for i, m := range s.messages {
		text := l.Cell(&l.Columns[body], m, &s.scratch).Excerpt.String()
		bodies.add(i, []byte(text[:min(len(text), max(bodyWidth, minBodyWidth))]))
	}

	for group := range len(bodies.values) + 1 {
		bodies.looks = append(bodies.looks, group)
	}
	return rows.with(bodies)
}

// breakTies adds columns while different messages look alike. They may be ids and times, by which nobody recognizes a message.
func (l *Layout) breakTies(s *sample) {
	rows := l.looksOf(s)
	if rows.distinct() == len(rows) {
		return
	}

	candidates := s.tieBreakers(rows)
	for range maxTieBreakers {
		best := mostDistinguishing(rows, candidates)
		if best == nil {
			best = mostDistinguishing(rows, []*field{s.checksums()})
		}
		if best == nil {
			return
		}

		rank := rankDistinguishing
		if alike := len(rows) - rows.distinct(); sparseShare*alike < len(rows) {
			rank = rankRareTie
		}

		l.addBeforeBody(Column{Path: best.path, Rank: rank})
		if rows = rows.with(best); rows.distinct() == len(rows) {
			return
		}
	}
}

// mostDistinguishing returns the first field that tells the most rows apart, or nil if none helps.
func mostDistinguishing(rows looks, candidates []*field) (best *field) {
	most := rows.distinct()
	for _, f := range candidates {
		if most == len(rows) {
			break
		}
		if !rows.splits(f) {
			continue
		}

		if n := rows.with(f).distinct(); n > most {
			best, most = f, n
		}
	}
	return best
}

func (l *Layout) addBeforeBody(c Column) {
	last := len(l.Columns)
	l.add(c)
	if last > 0 && last < len(l.Columns) && l.Columns[last-1].Path == bodyPath {
		l.Columns[last-1], l.Columns[last] = l.Columns[last], l.Columns[last-1]
	}
}

// tieBreakers returns the publisher's fields in which alike rows differ, with ids first and short values before long ones.
func (s *sample) tieBreakers(rows looks) []*field {
	fields := s.scanHeaders(hasText)
	for _, path := range []string{
		"$message_id", "$correlation_id", "$type", routingKeyPath, "$exchange", "$app_id", "$user_id", "$reply_to",
		"$priority", "$timestamp", "$expiration", "$content_type", "$content_encoding", "$delivery_mode",
	} {
		fields = append(fields, s.read(path))
	}

	fields = slices.DeleteFunc(fields, func(f *field) bool {
		return !rows.splits(f) || len(f.path) > maxPathBytes || stamps.Named(f.name) || f.name == "x-stream-offset"
	})

	for _, f := range fields {
		switch {
		case isPlumbing(f.name) || repeatsBrokerFact(f.name):
			f.tier = tierPlumbing
		case strings.HasSuffix(strings.ToLower(f.name), "id"):
			f.tier = tierUnique
		default:
			f.tier = tierSparse
		}
	}

	slices.SortStableFunc(fields, func(a, b *field) int {
		return cmp.Or(cmp.Compare(a.tier, b.tier), cmp.Compare(len(a.values[0]), len(b.values[0])))
	})
	return fields
}

func (s *sample) checksums() *field {
	f := &field{path: checksumPath, name: checksumPath, size: len(s.messages)}
	for row, m := range s.messages {
		f.add(row, checksumCell(m).Text)
	}

	s.fields[checksumPath] = f
	return f
}

func checksumCell(m archive.Message) Cell {
	shown := m.Unwrapped()
	if len(shown.Body()) == 0 || shown.BodyRedacted() {
		return Cell{}
	}

	text := fmt.Sprintf("%08x", crc32.ChecksumIEEE(shown.Body()))
	return Cell{Cell: query.Cell{Set: true, Text: []byte(text)}, Excerpt: Excerpt{After: text}}
}
