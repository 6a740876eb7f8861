package searchbox

import (
	"cmp"
	"context"
	"iter"
	"regexp"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/sources"
)

// No index has the names inside tables, so each key that is typed reads a sample.
const (
	// sampledTables is how many of the headers that hold a table or an array are read.
	sampledTables = 16
	// sampledMessages is how many messages one search for such a header adds.
	sampledMessages = 20
	// searchedNewest is how many messages of each source are searched for a rare field.
	searchedNewest = 20_000
)

// fit is how well the name of a field fits what was typed, the best first.
type fit int

const (
	fitsWhole fit = iota
	fitsStart
	fitsPart
	fitsNot
)

// unfinishedField is what may become a nested field: a part of its name, such as chan, perhaps after the names
// around it, as in context.chan or x-death[0].rea.
type unfinishedField struct {
	// start is its first byte in the input, and word all of it.
	start int
	word  string
	// parents has the folded names before the last dot, and name is the rest as it was typed.
	parents, name          string
	foldedWord, foldedName string
}

// fieldBefore takes the word typed[start:], with the path before it if it begins with a dot.
func fieldBefore(typed string, start int) unfinishedField {
	if strings.HasPrefix(typed[start:], ".") {
		path := regexp.MustCompile(`(?:"(?:[^"\\]|\\.)*"|[^\s"'(),=<>])*$`)
		start = path.FindStringIndex(typed[:start])[0]
	}

	f := unfinishedField{start: start, word: typed[start:]}
	plain := regexp.MustCompile(`"|\[(?:\*|\d+)\]`).ReplaceAllString(f.word, "")
	dot := strings.LastIndexByte(plain, '.')
	f.parents = folded(plain[:dot+1])
	f.name = plain[dot+1:]
	f.foldedWord = folded(plain)
	f.foldedName = folded(f.name)
	return f
}

// fitOf judges the last of the names that lead from a header to a field.
func (f *unfinishedField) fitOf(names [][]byte) fit {
	name := folded(string(names[len(names)-1]))
	alone := fitOfText(name, f.foldedWord) // a name may have dots of its own
	if f.parents == "" || (alone != fitsNot && name != f.parents) {
		return alone
	}

	parents := ""
	for _, parent := range slices.Backward(names[:len(names)-1]) {
		if parents = folded(string(parent)) + parents; parents == f.parents {
			return fitOfText(name, f.foldedName)
		}
	}
	return fitsNot
}

func fitOfText(name, typed string) fit {
	switch {
	case name == typed:
		return fitsWhole
	case strings.HasPrefix(name, typed):
		return fitsStart
	case strings.Contains(name, typed):
		return fitsPart
	}
	return fitsNot
}

// withTypedIndexes keeps the [0] of x-death[0].rea.
func (f *unfinishedField) withTypedIndexes(operand string) string {
	parts := strings.SplitAfter(operand, "[*]")
	for i, index := range regexp.MustCompile(`\[(?:\*|\d+)\]`).FindAllString(f.word, len(parts)-1) {
		parts[i] = strings.TrimSuffix(parts[i], "[*]") + index
	}
	return strings.Join(parts, "")
}

// WithFields adds nested fields to the names that complete typed[start:]. With anyPart, their names need not begin with
// that word. What it returns replaces typed[from:].
func (b Box) WithFields(
	ctx context.Context, names []query.Completion, typed string, start, limit int, anyPart bool,
) (items []query.Completion, from int) {
	sought := fieldBefore(typed, start)
	if sought.foldedWord == "" || strings.HasPrefix(sought.word, "$") {
		return names, start
	}

	found := b.fields(ctx, &sought, limit)
	if !anyPart {
		found[fitsPart] = nil
	}
	if len(slices.Concat(found[:]...)) == 0 {
		return names, start
	}
	if sought.start != start { // no header can follow a path
		names = nil
	}
	return merged(names, &found, sought.foldedWord, limit), sought.start
}

// merged puts a few fields that begin with a word before the names that merely contain it, and the others last.
func merged(names []query.Completion, found *[fitsNot][]query.Completion, word string, limit int) []query.Completion {
	few := limit / 3
	fields := slices.Concat(found[:]...)
	leading := min(len(found[fitsWhole])+len(found[fitsStart]), few)

	at := slices.IndexFunc(names, func(name query.Completion) bool { return fitOfText(folded(name.Name), word) == fitsPart })
	if at < 0 {
		at = len(names)
	}
	// However many names begin with the word, they must not hide the field that is called so.
	at = min(at, limit-min(len(found[fitsWhole]), few))

	items := slices.Concat(names[:at], fields[:leading], names[at:], fields[leading:])
	return items[:min(len(items), limit)]
}

// fieldOffers is for channel or channel:web, which are searched for as text because no header has that name.
func (b Box) fieldOffers(ctx context.Context, typed string, matched bool) []query.Note {
	const mostOffers = 3

	_, isLone := query.Lone(typed, b.View.Names())
	name, value, _ := strings.Cut(typed, ":")
	isFoundID := matched && strings.ContainsAny(name, "0123456789") // an index may have found it, so no sample is read
	if !isLone || isFoundID {
		return nil
	}

	sought := fieldBefore(name, 0)
	note := query.Note{Text: "This is searched for as text. A nested field has this name."}
	for _, field := range b.fields(ctx, &sought, mostOffers)[fitsWhole] {
		if value == "" {
			note.Readings = append(note.Readings, "EXISTS("+field.Insert+")")
		} else {
			note.Readings = append(note.Readings, comparedWith(field.Insert, value))
		}
	}

	if note.Readings == nil {
		return nil
	}
	return []query.Note{note}
}

// fields returns at most limit fields for each fit. They have no count, which a sample cannot tell.
func (b Box) fields(ctx context.Context, sought *unfinishedField, limit int) (found [fitsNot][]query.Completion) {
	var current fit
	wanted := func(names [][]byte) bool {
		current = sought.fitOf(names)
		return current != fitsNot && len(found[current]) < limit
	}

	seen := map[string]bool{}
	for m := range b.withTables(ctx, sought.name) {
		for operand, name := range query.NestedFields(m, cmp.Or(b.Dialect, b.View.DialectOf(m)), wanted) {
			if !seen[operand] {
				seen[operand] = true
				found[current] = append(found[current], query.Completion{Insert: sought.withTypedIndexes(operand), Name: name, Meaning: "nested field"})
			}
		}
	}
	return found
}

// withTables yields the newest messages with each header that holds a table or an array, and then the newest of those
// that have a text. It ends after the time of one page.
func (b Box) withTables(ctx context.Context, text string) iter.Seq[archive.Message] {
	return func(yield func(archive.Message) bool) {
		ctx, cancel := context.WithTimeout(ctx, b.View.Budget())
		defer cancel()

		seen := map[sources.Key]bool{}
		for _, q := range b.tableSearches(text) {
			found, _ := b.View.Run(ctx, q) // the other completions are offered all the same
			for _, m := range found.Messages {
				key := b.View.Key(m)
				if ctx.Err() != nil || (!seen[key] && !yield(m)) {
					return
				}
				seen[key] = true
			}
		}
	}
}

// tableSearches has separate queries for each header, or one that every message has would hide a rare x-death.
func (b Box) tableSearches(text string) (searches []sources.Query) {
	var tables []string
	for _, k := range b.View.Names() {
		if k.Tags['F']+k.Tags['A'] > 0 && len(tables) < sampledTables {
			tables = append(tables, "EXISTS("+query.Name([]byte(k.Key))+")")
		}
	}

	add := func(filter string, over sources.Position) {
		if compiled, err := query.Compile(filter); err == nil {
			searches = append(searches, sources.Query{Filter: compiled, Dialect: b.Dialect, Over: over, Limit: sampledMessages, Budget: quickProbe})
		}
	}
	for _, hasTable := range tables {
		add(hasTable, nil)
	}
	if text == "" {
		return searches
	}

	var newest sources.Position
	for _, end := range b.View.End() {
		newest = append(newest, end-min(end, searchedNewest))
	}
	for _, hasTable := range tables {
		add(hasTable+" AND "+query.Anywhere(text), newest)
	}
	return searches
}
