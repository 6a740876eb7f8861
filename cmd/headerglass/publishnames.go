package main

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/web/sources"
)

// recordedNames counts messages by the source that their file records. Those without one are left out.
type recordedNames map[string]int

func recordedNamesOf(parcels []parcel) recordedNames {
	names := recordedNames{}
	for _, p := range parcels {
		if p.source != "" {
			names[p.source]++
		}
	}
	return names
}

// lines lists the names for a plan or a refusal.
func (names recordedNames) lines() (lines []string) {
	const mostListed = 100

	if len(names) > 0 {
		lines = append(lines, "Sources:")
	}
	for i, name := range slices.Sorted(maps.Keys(names)) {
		if i == mostListed {
			return append(lines, fmt.Sprintf("  and %s more", plural.Of(len(names)-i, "name")))
		}
		lines = append(lines, fmt.Sprintf("  %s recorded for %q", plural.Of(names[name], "message"), name))
	}
	return lines
}

// exchangeNotes are the plan's lines for messages that all go to one exchange.
func (names recordedNames) exchangeNotes() []string {
	if len(names) <= 1 {
		return names.lines()
	}
	return append(names.lines(), fmt.Sprintf("Warning: the messages of all %d names go to the exchange, and so to every queue that it routes them to. "+
		"To put one queue's messages back into that queue only, use --to QUEUE.", len(names)))
}

// recordedFor returns the messages that are meant for a queue, and the plan's lines about that choice. empty are the
// sources that the files record without messages. exists reports whether the broker is known to have a queue.
func recordedFor(queue string, all []parcel, empty []string, exists func(queue string) bool) (taken []parcel, notes []string, err error) {
	names := recordedNamesOf(all)
	if len(names) == 0 { // as for the publications of a tracing log, whose deliveries name queues
		return all, nil, nil
	}
	for _, name := range empty {
		names[name] += 0 // another file may have messages of it
	}
	if len(names) <= 1 {
		return all, names.lines(), nil
	}

	name := sources.Name(queue)
	if names[queue] > 0 { // a tracing log records the queue's own name
		name = queue
	}
	if why := names.doubt(queue, name, exists); why != "" {
		return nil, nil, usageError{fmt.Sprintf("nothing was published: %s\n%s\n"+
			"To choose a name yourself, publish the result of: headerglass export FILE -q '$queue = \"NAME\"' --out one.jsonl",
			why, strings.Join(names.lines(), "\n"))}
	}

	left := len(all) - names[name]
	if left == 0 {
		return all, names.lines(), nil
	}

	note := fmt.Sprintf("Only those recorded for %q are taken, which leaves out %s.", name, plural.Of(left, "message"))
	return slices.DeleteFunc(all, func(p parcel) bool { return p.source != name }), append(names.lines(), note), nil
}

// doubt returns why the messages recorded as name are not known to be those of the queue, or "".
//
// The queues orders:dlq and orders-dlq have one name as sources, so whichever was read second got a suffix, as in
// orders-dlq-2. The file does not say which that was. But work and work-2 may well be two queues, so a suffix raises no
// doubt if the broker has a queue of that name.
func (names recordedNames) doubt(queue, name string, exists func(queue string) bool) string {
	if _, recorded := names[name]; !recorded {
		return fmt.Sprintf("the messages are of several sources, and none is recorded for queue %q", queue)
	}
	if name != queue && exists(name) {
		return fmt.Sprintf("the name %q is ambiguous: both queue %q and queue %q are recorded so", name, queue, name)
	}

	suffixed := suffixedNames(name)
	for _, other := range slices.Sorted(maps.Keys(names)) {
		if other != name && suffixed.MatchString(other) && !exists(other) {
			return fmt.Sprintf("the names are ambiguous: queue %q may be recorded as %q or as %q", queue, name, other)
		}
	}
	return ""
}

// include reports whether one of the names may be that of the queue. A number as a suffix does not count: it is given
// only beside the plain name, and work-2 is more often a queue of its own.
func (names recordedNames) include(queue string) bool {
	name := sources.Name(queue)
	hashed := regexp.MustCompile("^" + hashedName(name) + "$")
	return names[name] > 0 || names[queue] > 0 || slices.ContainsFunc(slices.Collect(maps.Keys(names)), hashed.MatchString)
}

// suffixedNames matches what a source is called if its name is taken. A command appends a number, and an explorer a hash.
func suffixedNames(name string) *regexp.Regexp {
	return regexp.MustCompile(fmt.Sprintf(`^(%s(-\d+)+|%s)$`, regexp.QuoteMeta(name), hashedName(name)))
}

func hashedName(name string) (pattern string) {
	const stem = 91 // an explorer shortens a long name

	return regexp.QuoteMeta(name[:min(len(name), stem)]) + "-[0-9a-f]{8}"
}
