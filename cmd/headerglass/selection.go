package main

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/spelled"
	"github.com/headerglass/headerglass/web/sources"
)

// moment is a flag value such as 2026-12-25T14:05:00Z, "2026-12-25 14:05" in local time, or an age.
type moment struct{ at time.Time }

// UnmarshalText reads a time, or an age that is counted back from now.
func (m *moment) UnmarshalText(text []byte) error {
	var ago age
	if ago.UnmarshalText(text) == nil {
		m.at = time.Now().Add(-time.Duration(ago))
		return nil
	}
	var ok bool
	if m.at, ok = spelled.Time(string(text), time.Local); ok {
		return nil
	}
	return fmt.Errorf("%q is not a valid time: use a value such as '2026-12-25 14:05', 15m or 7d", text)
}

// compileFlags compiles a query, and words its error as that of a flag.
func compileFlags(text sources.QueryText) (sources.Query, error) {
	q, err := text.Compile()
	invalid, ok := errors.AsType[*sources.QueryError](err)
	switch {
	case !ok:
		return q, err
	case invalid.Field == "filter":
		return q, usageError{"--q: " + invalid.Err.Error()}
	case invalid.Field == "columns":
		return q, usageError{fmt.Sprintf("--cols %s: %v", invalid.Text, invalid.Err)}
	case invalid.Field == "sort":
		return q, usageError{fmt.Sprintf("--sort %s: %v", invalid.Text, invalid.Err)}
	}
	return q, usageError{invalid.Err.Error()}
}

// withPastedID turns a filter that is only an id into a search of headers, properties and bodies. A
// command cannot know beforehand which header names exist, so a word counts as an id if it has a digit.
func withPastedID(filter string) string {
	word, lone := query.Lone(filter, nil)
	if !lone || !strings.ContainsAny(word, "0123456789") {
		return filter
	}
	search := query.Anywhere(word) + " OR " + query.InBody(word)
	if _, err := query.Compile(word); err == nil {
		return word + " OR " + search
	}
	return search
}
