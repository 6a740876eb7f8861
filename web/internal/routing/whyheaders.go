package routing

import (
	"fmt"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/plural"
)

// headerExaminer explains the bindings of a headers exchange. It never quotes what a binding wants of a header that
// may be redacted: beside the queue that a message arrived in, that would give the value away.
type headerExaminer struct {
	journey *journey
	rules   rules
	values  headerValues
}

func (x *headerExaminer) examine(b *headerBinding, hop Hop) finding {
	f := finding{Hop: hop}
	var deciding []condition // those with the binding's verdict, the nearest first
	for _, c := range b.conditions {
		if x.values.meets(c) == hop.Matched {
			deciding = append(deciding, c)
		}
	}

	if hop.Matched == No {
		slices.SortStableFunc(deciding, func(c, d condition) int { return x.distanceTo(c).compare(x.distanceTo(d)) })
		f.distance = x.distanceToBinding(b, deciding)
	}
	f.why = func() string { return x.why(b, hop.Matched, deciding) }
	return f
}

func (x *headerExaminer) distanceToBinding(b *headerBinding, failed []condition) distance {
	if len(failed) == 0 {
		return distance{1, unlike}
	}
	if !b.needsAll() {
		return x.distanceTo(failed[0])
	}

	d := x.distanceTo(failed[len(failed)-1])
	d.faults += len(failed) - 1
	return d
}

// distanceTo puts the same value in another type or case first, then another value, then a missing header.
func (x *headerExaminer) distanceTo(c condition) distance {
	header, present := x.values.found[c.name]
	if !present {
		return distance{1, unlike + 1}
	}

	got := valueText(header.value)
	switch want := valueText(c.value); {
	case got != "" && got == want:
		return distance{}
	case got != "" && strings.EqualFold(got, want):
		return distance{0, 1}
	default:
		return distance{1, unlikeness(want, got)}
	}
}

func (x *headerExaminer) why(b *headerBinding, verdict Answer, deciding []condition) string {
	switch {
	case x.rules == unknownRules:
		return "How this broker compares headers is not known."
	case b.unknown:
		return "The management API does not tell the types of this binding's arguments."
	case len(deciding) == 0:
		return whyUnconditional(b)
	case verdict == Unknown:
		return x.whyUnknown(deciding[0].name)
	case verdict == No:
		return x.whyMissed(deciding[0]) + others(len(deciding)-1, "fails", "fail") + "."
	}

	c := deciding[0]
	why := code(c.name) + " is present"
	if !c.asksPresence() {
		why = code(c.name) + " is " + describe(x.values.found[c.name].value)
	}
	why += ", as the binding wants" + others(len(deciding)-1, "holds", "hold")
	if len(b.ignored) > 0 {
		why += "; " + ignoredBy(b)
	}
	return why + "."
}

func others(n int, one, many string) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprintf(" (%d more %s %s)", n, plural.Noun(n, "condition"), plural.Verb(n, one, many))
}

func ignoredBy(b *headerBinding) string {
	subject := code(b.ignored[0]) + " is"
	if len(b.ignored) > 1 {
		subject = code(b.ignored[0]) + " and all other `x-` arguments are"
	}
	return subject + " ignored under " + code("x-match: "+b.mode)
}

func whyUnconditional(b *headerBinding) string {
	why := "There is no condition under " + code("x-match: "+b.mode)
	if len(b.ignored) > 0 {
		why = ignoredBy(b)
	}

	if b.needsAll() {
		return why + ", so this binding matches everything."
	}
	return why + ", so this binding matches nothing."
}

func (x *headerExaminer) whyUnknown(name string) string {
	switch {
	case x.journey.removed[name]:
		return code(name) + " is redacted."
	case x.values.damaged:
		return "The header table is damaged, so " + code(name) + " cannot be compared."
	case x.values.hides(name):
		return code(name) + " has been rewritten by dead-lettering since."
	}
	return code(name) + " differs in the sign of zero, which counts from Erlang 27 on."
}

func (x *headerExaminer) whyMissed(c condition) string {
	header, present := x.values.found[c.name]
	if !present {
		return x.whyMissing(c)
	}

	got := describe(header.value)
	want := describe(c.value)
	switch {
	case header.value.Kind() == fieldtable.KindTimestamp && x.rules.bindingTerm(header.value) == c.want:
		return code(c.name) + " is a timestamp, which RabbitMQ 3.13 and later convert to milliseconds, but not in the binding"
	case got == want:
		want = "a different one"
	}
	return fmt.Sprintf("%s is %s; the binding wants %s", code(c.name), got, want)
}

func (x *headerExaminer) whyMissing(c condition) string {
	why := code(c.name) + " is missing"
	for scan := x.journey.headers.Scan(); scan.Next(); {
		if name := string(scan.Name()); name != c.name && strings.EqualFold(name, c.name) {
			return why + "; the message has " + code(name) + ", and case matters"
		}
	}

	if c.asksPresence() || x.journey.redacts {
		return why
	}
	return why + "; the binding wants " + describe(c.value)
}
