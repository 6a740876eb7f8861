// Package watch counts the messages that match filters as they arrive, and tells a webhook when
// there are more of them than a rate allows.
//
// It is a reader like any other: it looks at what the archives have got since its last look, four
// times a second, and shares what it finds in a message among all filters. Arrivals never wait for
// it. Where more arrives than it gets through, what was evicted meanwhile is counted as missed.
//
// Three watches are built in, and are evaluated every ten seconds: dead-letter queues that grow
// (retry queues do not count), and header schemas and causes that no older message has.
package watch

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/sources"
)

// Watch is a filter whose matches are counted under a name.
type Watch struct {
	Name   string
	Filter *query.Filter
	// Above is the rate that somebody is told of; the zero Rate: nobody is.
	Above Rate
}

// Rate is a number of messages in a time: a second, a minute or an hour.
type Rate struct {
	N   uint64
	Per time.Duration // 0: there is no rate
}

// units are the times of a rate, as they are written.
func units() map[string]time.Duration {
	return map[string]time.Duration{"s": time.Second, "m": time.Minute, "h": time.Hour}
}

// String writes a rate as Parse reads it.
func (r Rate) String() string {
	for word, per := range units() {
		if per == r.Per {
			return strconv.FormatUint(r.N, 10) + "/" + word
		}
	}
	return ""
}

func parseRate(text string) (Rate, bool) {
	number, unit, _ := strings.Cut(text, "/")
	n, err := strconv.ParseUint(number, 10, 32)
	per := units()[unit]
	return Rate{n, per}, err == nil && per > 0
}

// Span is how long the matches are added up that a rate is compared with: an hour where it is of an
// hour, else a minute.
func (r Rate) Span() time.Duration { return max(r.Per, time.Minute) }

// most is how many matches a rate allows in its span.
func (r Rate) most() uint64 { return r.N * uint64(r.Span()/r.Per) }

// rated parts a filter from the rate behind it.
var rated = regexp.MustCompile(`^(?s)(.*?)\s*\babove\s+(\S*)$`)

// Parse reads a watch as the command line has it, NAME=FILTER or NAME=FILTER above 5/m. Errors are
// plain sentences.
func Parse(text string) (Watch, error) {
	name, filter, found := strings.Cut(text, "=")
	if !found || name == "" || name != sources.Name(name) {
		return Watch{}, errors.New("a watch must be NAME=FILTER, with a name of letters, digits and -._, " +
			"such as poison=malformed()")
	}
	w := Watch{Name: name}
	wrongRate := ""
	if m := rated.FindStringSubmatch(filter); m != nil {
		if above, ok := parseRate(m[2]); ok {
			filter, w.Above = m[1], above
		} else {
			wrongRate = m[2]
		}
	}
	var err error
	if w.Filter, err = query.CompileSaved(strings.TrimSpace(filter)); err == nil {
		return w, nil
	}
	if wrongRate != "" {
		return w, fmt.Errorf("%s: %q is not a valid rate: use a value such as above 5/m, with s, m or h", name, wrongRate)
	}
	return w, fmt.Errorf("%s: %w", name, Unreadable(strings.TrimSpace(filter), err))
}

// Warning says why the watch may not count what was meant, or returns "".
func (w Watch) Warning() string {
	if w.Filter == nil {
		return ""
	}
	if _, err := query.Compile(w.Filter.String()); err != nil {
		return "It still counts, but " + Unreadable(w.Filter.String(), err).Error()
	}
	return sources.Hints(w.Filter.LiveNotes()).String()
}

// Unreadable is why a filter does not compile, as a sentence that says where.
func Unreadable(filter string, err error) error {
	wrong, ok := errors.AsType[*query.Error](err)
	if !ok {
		return err
	}
	at := utf8.RuneCountInString(filter[:min(wrong.Offset, len(filter))]) + 1
	return fmt.Errorf("the filter %s is not valid at character %d: %s", filter, at, wrong.Msg)
}
