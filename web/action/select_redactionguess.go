package action

import (
	"cmp"
	"iter"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/sources"
)

const (
	// guessesPerCause are enough, because one find stops a whole plan, and the failures of a cause are redacted alike.
	guessesPerCause = 8
	// maxCombined patterns are tried in every combination.
	maxCombined = 6
)

// redactionGuesser redacts a failure in the ways that could change its cause, for a command that does not know the
// patterns of the reader which has shown it.
type redactionGuesser struct {
	dialect *fieldtable.Dialect
	tried   map[string]int // by cause and patterns
}

func newRedactionGuesser(d *fieldtable.Dialect) *redactionGuesser {
	return &redactionGuesser{dialect: cmp.Or(d, fieldtable.Lenient()), tried: map[string]int{}}
}

func (g *redactionGuesser) versionsOf(m archive.Message) iter.Seq[archive.Message] {
	return func(yield func(archive.Message) bool) {
		for _, list := range g.listsFor(m) {
			redaction, err := archive.ParseRedaction(list)
			if err == nil && !yield(redactedCopy(&sources.Batch{Redact: redaction}, m)) {
				return
			}
		}
	}
}

// listsFor returns lists of patterns, or none if enough such failures were tried.
func (g *redactionGuesser) listsFor(m archive.Message) []string {
	f := query.FailureOf(m, g.dialect)
	if f == nil {
		return nil
	}

	patterns := g.patternsFor(m, f)
	key := f.Cause + strings.Join(patterns, ",")
	if g.tried[key] >= guessesPerCause {
		return nil
	}
	if len(g.tried) >= maxKeys {
		clear(g.tried)
	}
	g.tried[key]++
	return combinations(patterns)
}

// patternsFor names the values that the failure's exception quotes, and those that hold it.
func (g *redactionGuesser) patternsFor(m archive.Message, f *query.Failure) (patterns []string) {
	said := strings.Join([]string{f.Message, f.RootMessage, f.RootType, f.Site}, "\n")
	exception := cmp.Or(f.RootMessage, f.RootType)
	consider := func(pattern string, value []byte) {
		text := strings.TrimSpace(string(value))
		isQuoted := len(text) >= archive.MinQuoted && strings.Contains(said, text)
		holdsException := exception != "" && strings.Contains(text, exception)
		if isQuoted || holdsException {
			patterns = appendNew(patterns, pattern)
		}
	}

	consider("$body", m.Body())
	for p := range m.Header().All() {
		if text, ok := p.Text(); ok {
			consider("$"+p.Name, text)
		}
	}
	table, _ := m.HeaderTable()
	eachText(fieldtable.View(table, g.dialect).Scan(), "", func(name string, text []byte) { consider(patternOf(name), text) })
	return patterns
}

// eachText visits the texts at any depth. Those of an array have its name.
func eachText(scan fieldtable.Scanner, outer string, visit func(name string, text []byte)) {
	for scan.Next() {
		v := scan.Value()
		name := cmp.Or(string(scan.Name()), outer)
		if table, ok := v.Table(); ok {
			eachText(table.Scan(), name, visit)
		} else if array, ok := v.Array(); ok {
			eachText(array.Scan(), name, visit)
		} else if text, ok := v.Text(); ok {
			visit(name, text)
		} else if text, ok := v.Bytes(); ok {
			visit(name, text)
		}
	}
}

func patternOf(header string) string { return `\` + strings.Join(strings.Split(header, ""), `\`) }

// combinations has each of many patterns only alone.
func combinations(patterns []string) (lists []string) {
	if len(patterns) > maxCombined {
		return patterns
	}

	for _, pattern := range patterns {
		for _, list := range lists {
			lists = append(lists, list+","+pattern)
		}
		lists = append(lists, pattern)
	}
	return lists
}
