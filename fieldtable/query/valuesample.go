package query

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
)

const (
	maxSampledConditions = 4
	maxSampledLiterals   = 8
	maxSampledValues     = 100
	maxSampledBytes      = 200
)

// ValueSample collects the values that the comparisons of a filter meet, as [Evidence] for hints. It has no redacted
// value. One goroutine uses it at a time.
type ValueSample struct {
	filter     string
	conditions []*sampledCondition
	scratch    Scratch
}

// sampledCondition wraps a condition's predicate. It thereby sees what that sees, also under [*] and in a body.
type sampledCondition struct {
	predicate

	filter   *Filter // of the condition alone
	written  string
	operand  string
	header   string    // if the operand is a top-level header
	literals []literal // of =, IN or LIKE

	held   bool
	values map[sampledValue]int
	// number is a literal that equals otherText although it is spelled differently, as 1.10 equals "1.1".
	number, otherText string
}

type sampledValue struct {
	text   string
	isText bool
	// isBytes says that text is a printable byte array, which filters compare by its hexadecimal digits.
	isBytes bool
}

// NewValueSample returns an empty sample for the filter's first comparisons.
func (q *Filter) NewValueSample() *ValueSample {
	sample := &ValueSample{filter: q.text}
	visit(q.root, func(c *condition) {
		_, isLike := c.test.(*likePattern)
		wholeBody := c.body != nil && len(c.body.steps) == 0
		if (!isLike && comparedLiterals(c.test) == nil) || wholeBody || len(sample.conditions) == maxSampledConditions {
			return
		}

		alone, err := Compile(string(c.append(nil)))
		if err != nil {
			return
		}
		sampled := &sampledCondition{
			predicate: c.test, filter: alone, written: alone.text, operand: c.operand(),
			literals: soughtLiterals(c.test), values: map[sampledValue]int{},
		}
		if c.prop == nil && c.also == nil && len(c.path.steps) == 0 {
			sampled.header = c.path.name
		}

		visit(alone.root, func(own *condition) {
			own.test = sampled
			own.finish()
		})
		sample.conditions = append(sample.conditions, sampled)
	})
	return sample
}

func soughtLiterals(p predicate) []literal {
	switch p := p.(type) {
	case *comparison:
		if p.op == "=" {
			return []literal{p.to}
		}
	case *inList:
		if !p.not {
			return p.values[:min(len(p.values), maxSampledLiterals)]
		}
	case *likePattern:
		if !p.not {
			return []literal{p.pattern}
		}
	}
	return nil
}

// Add reads the compared values of a message.
func (s *ValueSample) Add(m archive.Message, d *fieldtable.Dialect) {
	for _, c := range s.conditions {
		if !c.held || (c.number == "" && slices.ContainsFunc(c.literals, isNumberLiteral)) {
			c.filter.Match(m, d, &s.scratch)
		}
	}
}

func isNumberLiteral(l literal) bool { return l.kind == literalNumber }

func (c *sampledCondition) holds(s *Scratch, d *datum) truths {
	result := c.predicate.holds(s, d)
	if d.removed {
		return result
	}
	if result != isYes {
		c.record(s, d)
		return result
	}

	c.held = true
	spelled := func(l literal) bool { return bytes.Equal(l.text, d.bytes) }
	if d.class != classText || len(d.bytes) > maxSampledBytes || slices.ContainsFunc(c.literals, spelled) {
		return result
	}
	for _, l := range c.literals {
		if isNumberLiteral(l) && l.equals(s, d) == isYes {
			c.number, c.otherText = string(l.text), string(d.bytes)
		}
	}
	return result
}

// record keeps the first values, and as many again of those that resemble a literal.
func (c *sampledCondition) record(s *Scratch, d *datum) {
	nested := d.value != nil && (d.value.Kind() == fieldtable.KindTable || d.value.Kind() == fieldtable.KindArray)
	if c.held || nested {
		return
	}

	displayed := s.displayed(d)
	value := sampledValue{isText: d.class == classText}
	if d.isBinary() {
		if text, ok := d.asText(); ok {
			displayed, value.isBytes = text, true
		}
	}
	value.text = string(displayed[:min(len(displayed), maxSampledBytes)])

	resembles := func(l literal) bool {
		return strings.Contains(strings.ToLower(value.text), strings.ToLower(l.longestPiece()))
	}

	switch {
	case c.values[value] > 0, len(c.values) < maxSampledValues:
		c.values[value]++
	case len(c.values) < 2*maxSampledValues && slices.ContainsFunc(c.literals, resembles):
		c.values[value]++
	}
}

// longestPiece is the longest part of a literal without a wildcard of any notation.
func (l *literal) longestPiece() (longest string) {
	for piece := range strings.FieldsFuncSeq(string(l.text), func(r rune) bool { return strings.ContainsRune("%*#?", r) }) {
		if len(piece) > len(longest) {
			longest = piece
		}
	}
	return strings.TrimSpace(longest)
}

// Probes returns filters for the stored messages that are worth adding, where not all can be.
func (s *ValueSample) Probes(matched bool, names []archive.KeyCount) (probes []*Filter) {
	var filters []string
	for _, c := range s.conditions {
		if c.header != "" && !(&Evidence{Names: names}).hasName(c.header) {
			continue
		}

		for _, l := range c.literals {
			if !matched {
				filters = append(filters, c.operand+" MATCHES "+Text("(?i)"+regexp.QuoteMeta(l.longestPiece())))
			} else if isNumberLiteral(l) && c.mayBeText(names) {
				number := string(l.text)
				filters = append(filters, c.operand+" = "+number+" AND "+c.operand+" NOT LIKE "+Text(number))
			}
		}
		if !matched {
			filters = append(filters, "EXISTS("+c.operand+")")
		}
		if !matched && c.written != s.filter { // another condition may be the one that fails
			filters = append(filters, c.written)
		}
	}

	for _, filter := range filters {
		if probe, err := Compile(filter); err == nil {
			probes = append(probes, probe)
		}
	}
	return probes
}

func (c *sampledCondition) mayBeText(names []archive.KeyCount) bool {
	return c.header == "" || slices.ContainsFunc(names, func(k archive.KeyCount) bool {
		return k.Key == c.header && k.Tags['S']+k.Tags['s'] > 0
	})
}
