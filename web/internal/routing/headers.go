package routing

import (
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
)

// condition is an argument of a headers binding. A void value asks only that the header is present.
type condition struct {
	name  string
	value fieldtable.Value
	want  term
}

func (c condition) asksPresence() bool { return c.value.Kind() == fieldtable.KindVoid }

// headerBinding is a binding of a headers exchange, parsed.
type headerBinding struct {
	*Binding
	mode       string // its x-match
	conditions []condition
	ignored    []string // arguments that the mode skips
	unknown    bool
}

const modeArgument = "x-match"

func parseBinding(b *Binding, r rules) *headerBinding {
	parsed := &headerBinding{Binding: b, mode: "all", unknown: b.ArgumentsUnknown || r == unknownRules}
	if len(b.Arguments) == 0 {
		return parsed
	}

	arguments := fieldtable.View(b.Arguments, fieldtable.RabbitMQ())
	if mode, ok := arguments.Get(modeArgument); ok {
		parsed.mode = string(mode.Raw())
	}

	for field, err := range arguments.All() {
		switch name := string(field.Name); {
		case err != nil:
			parsed.unknown = true
		case name == modeArgument:
		case strings.HasPrefix(name, "x-") && !strings.HasSuffix(parsed.mode, "-with-x"):
			parsed.ignored = append(parsed.ignored, name)
		default:
			parsed.conditions = append(parsed.conditions, condition{name, field.Value, r.bindingTerm(field.Value)})
		}
	}
	return parsed
}

func (b *headerBinding) needsAll() bool { return strings.HasPrefix(b.mode, "all") }

func (b *headerBinding) matches(h headerValues) Answer {
	if b.unknown {
		return Unknown
	}

	all, some := Yes, No
	for _, c := range b.conditions {
		met := h.meets(c)
		all = min(all, met)
		some = max(some, met)
	}

	if b.needsAll() {
		return all
	}
	return some
}

// headerValues are those headers of a message that an exchange's bindings name.
type headerValues struct {
	found   map[string]headerValue
	hidden  func(name string) bool
	damaged bool
}

type headerValue struct {
	value fieldtable.Value
	term  term
}

func (h headerValues) hides(name string) bool {
	return h.damaged || (h.hidden != nil && h.hidden(name))
}

func (h headerValues) meets(c condition) Answer {
	header, present := h.found[c.name]
	switch {
	case h.hides(c.name):
		return Unknown
	case !present, c.asksPresence():
		return AnswerOf(present)
	}
	return header.term.equals(c.want)
}

// headerIndex finds the bindings that are worth testing, without testing them all.
type headerIndex struct {
	rules    rules
	bindings []*headerBinding
	names    map[string]bool
	byValue  map[namedTerm][]*headerBinding
	always   []*headerBinding
}

type namedTerm struct {
	name string
	term term
}

func (c condition) indexKey() namedTerm { return namedTerm{c.name, c.want} }

func indexHeaders(bindings []*Binding, r rules) *headerIndex {
	index := &headerIndex{rules: r, names: map[string]bool{}, byValue: map[namedTerm][]*headerBinding{}}
	for _, b := range bindings {
		index.add(parseBinding(b, r))
	}
	return index
}

func (x *headerIndex) add(b *headerBinding) {
	x.bindings = append(x.bindings, b)
	for _, c := range b.conditions {
		x.names[c.name] = true
	}
	if b.unknown || len(b.conditions) == 0 {
		x.always = append(x.always, b)
		return
	}

	indexed := b.conditions
	if b.needsAll() { // any one condition will do, and the rarest gives the fewest candidates
		indexed = []condition{slices.MinFunc(indexed, func(c, d condition) int {
			return len(x.byValue[c.indexKey()]) - len(x.byValue[d.indexKey()])
		})}
	}
	for _, c := range indexed {
		x.byValue[c.indexKey()] = append(x.byValue[c.indexKey()], b)
	}
}

// read skips over every header that no binding names.
func (x *headerIndex) read(m *envelope) headerValues {
	h := headerValues{found: map[string]headerValue{}, hidden: m.Hidden}
	take := func(table []byte, overwrite bool) {
		if len(table) == 0 {
			return
		}
		scanner := fieldtable.View(table, fieldtable.RabbitMQ()).Scan()
		for scanner.Next() {
			_, repeated := h.found[string(scanner.Name())]
			if x.names[string(scanner.Name())] && (overwrite || !repeated) {
				h.found[string(scanner.Name())] = headerValue{scanner.Value(), x.rules.headerTerm(scanner.Value())}
			}
		}
		h.damaged = h.damaged || scanner.Err() != nil
	}

	take(m.Headers, x.rules == strictRules)
	take(m.added, true)
	return h
}

func (x *headerIndex) match(m *envelope, found func(*Binding, Answer)) {
	h := x.read(m)
	for _, b := range x.candidates(h) {
		found(b.Binding, b.matches(h))
	}
}

func (x *headerIndex) candidates(h headerValues) []*headerBinding {
	if h.damaged || h.hidden != nil {
		for name := range x.names {
			if h.hides(name) {
				return x.bindings
			}
		}
	}

	candidates := slices.Clone(x.always)
	for name, header := range h.found {
		candidates = append(candidates, x.byValue[namedTerm{name, header.term}]...)
		candidates = append(candidates, x.byValue[namedTerm{name, term{kind: fieldtable.KindVoid}}]...)
	}
	return candidates
}
