package query

import (
	"slices"
	"strconv"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/plural"
)

// sampledPath is the evidence about whether any message has a header, a property or a field.
type sampledPath struct {
	occurrence

	source  *condition
	operand string
	// inFilter is not set for a path that is only shown, sorted by or counted.
	inFilter bool
	// required is set if every match of the filter has the path.
	required bool
	// againstTime is set for a time property that the filter compares with a time, and expected if it also asks whether
	// the path is there.
	againstTime, expected bool
	// failure is whether any message has failed. It is nil unless the path is $failure.time.
	failure *occurrence
	// counted is set if the answer consists of its values, and so is empty without it.
	counted bool

	// These count the messages that certainly lack it, as Add and as SearchPaths have found.
	lackingAdded, lackingSearched uint64

	near *nearPaths // nil unless it has steps
	// substitutes are the paths that may have been meant, if it is not in the filter. They are offered once one is found.
	substitutes map[string]*occurrence
}

// addFilterPaths adds each operand of the filter that a message can lack.
func (s *ValueSample) addFilterPaths() {
	walkConditions(s.filter.root, position{required: true}, func(n node, at position) {
		visit(n, func(c *condition) {
			p := s.pathOf(c)
			if p == nil {
				return
			}

			_, isCalculation := n.(*calculation)
			p.inFilter = true
			p.required = p.required || (at.required && (isCalculation || (n == node(c) && c.needsValue())))
			p.againstTime = p.againstTime || (c.clock() != "" && (isCalculation || comparedLiterals(c.test) != nil))
			switch c.test.(type) {
			case nullCheck, existence:
				p.expected = p.expected || n == node(c)
			}
		})
	})
}

// AddOperand adds a path that the matches are shown with, sorted by or grouped by. counted says that the answer lists its
// values instead of the matches.
func (s *ValueSample) AddOperand(o *Operand, counted bool) {
	if p := s.pathOf(&o.condition); p != nil {
		p.counted = p.counted || counted
		s.fields = appendSoughtFields(s.fields, o.keys)
	}
}

// pathOf returns the evidence about the operand of c, or nil if every message has that.
func (s *ValueSample) pathOf(c *condition) *sampledPath {
	if c.prop != nil && len(c.allSteps()) == 0 && !c.prop.optional() {
		return nil
	}

	operand := c.operand()
	if p := s.pathNamed(operand); p != nil {
		return p
	}

	p := &sampledPath{source: c, operand: operand, near: newNearPaths(c)}
	p.filter = exists(operand)
	if operand == "$failure.time" {
		p.failure = &occurrence{filter: exists("$failure.convention")}
	}
	s.paths = append(s.paths, p)
	return p
}

func (s *ValueSample) pathNamed(operand string) *sampledPath {
	if i := slices.IndexFunc(s.paths, func(p *sampledPath) bool { return p.operand == operand }); i >= 0 {
		return s.paths[i]
	}
	return nil
}

func exists(operand string) string { return "EXISTS(" + operand + ")" }

// needsValue reports whether the condition never holds for a message that lacks its operand.
func (c *condition) needsValue() bool {
	without := c.test.absent()
	if c.negate {
		without = without.not()
	}
	return without&isYes == 0
}

// isHeader reports whether the operand begins with the name of a header, which is not an alias of a property.
func (c *condition) isHeader() bool { return c.prop == nil && (c.also == nil || c.also.prop == nil) }

// lacksHeader reports whether the names of all messages are known, and the operand's header is not among them.
func (e *Evidence) lacksHeader(c *condition) bool {
	return c.isHeader() && len(e.Names) < archive.MaxKeys && !e.hasName(c.path.name) && (c.also == nil || !e.hasName(c.also.path.name))
}

func (p *sampledPath) add(m archive.Message, d *fieldtable.Dialect, s *Scratch) {
	if p.held || p.probe() == nil {
		return
	}

	switch p.compiled.Match(m, d, s) {
	case Yes:
		p.held = true
		return
	case No:
		p.lackingAdded++
	}

	// Redaction leaves each header in its place, but a property that is derived from its value is then absent.
	if m.Redacted() && p.source.prop != nil && p.compiled.ReadsRedacted(d)(m) {
		p.unverified = true
	} else if p.near != nil && !p.near.add(m, d, s) {
		p.unverified = true
	}
}

// SearchPaths searches the stored messages for each path that a hint may call absent, because the sample may lack a rare
// one. stored counts those messages. search reports whether a filter has a match, and else how many messages fail it for
// certain. Call it before [ValueSample.Verify].
func (s *ValueSample) SearchPaths(e Evidence, stored Names, search func(*Filter) (found bool, failing uint64)) {
	e.Values = s
	s.searchesPaths = true

	for _, p := range s.paths {
		isPlainHeader := p.source.prop == nil && p.near == nil
		p.held = p.held || (isPlainHeader && e.hasName(p.source.path.name))
		if !p.never() || p.probe() == nil {
			continue
		}

		if p.againstTime && p.failure != nil && !p.failure.held {
			p.failure.held, _ = search(p.failure.probe())
		}

		hasSubstitute := p.searchSubstitutes(&e, search)
		switch lacksHeader := e.lacksHeader(p.source); {
		case lacksHeader && stored.Damaged == 0:
			p.lackingSearched += stored.Matched
		case lacksHeader || hasSubstitute || (e.Streamed && p.inFilter) || p.isAlwaysNamed(&e) || s.isSuspected(p, &e):
			found, failing := search(p.compiled)
			p.held = found
			p.lackingSearched += failing
		}
	}
}

// absence returns the subject of a sentence such as "No stored message has $type". It says "no message" only if each one
// was read and checked, and is empty if none was checked.
func (s *ValueSample) absence(p *sampledPath, e *Evidence) (subject string) {
	checked := p.lackingAdded
	if s.searchesPaths {
		checked = p.lackingSearched
	}

	switch {
	case checked >= e.Messages && e.Partial:
		return "Only " + plural.Of(e.Messages, "message") + plural.Verb(e.Messages, " was", " were") + " read, and none"
	case checked >= e.Messages:
		return e.none()
	case checked == 0:
		return ""
	}
	return strconv.FormatUint(checked, 10) + " of " + plural.Of(e.Messages, "message") + " could be checked, and none"
}

// missingHeader returns the sentence about a header that is not among the names, or "" if a message has it after all.
func (e *Evidence) missingHeader(c *condition) string {
	subject := e.none()
	if e.Values != nil {
		if p := e.Values.pathNamed(c.operand()); p != nil && p.held {
			return ""
		} else if p != nil {
			subject = e.Values.absence(p, e)
		}
	}

	header := "a header " + string(appendName(nil, c.path.name))
	if subject == "" {
		return "The messages could not be checked for " + header + "."
	}
	return subject + " has " + header + "."
}

// isAlwaysNamed reports whether the absence of the path is noted even if there is nothing to offer instead. Finding no
// failure is good news for a cron job. But nobody means to filter on a time that is not recorded.
func (p *sampledPath) isAlwaysNamed(e *Evidence) bool {
	missesTime := p.againstTime && !p.expected && (p.failure == nil || p.failure.held)
	return e.Messages > 0 && (missesTime || (!e.Unattended && (e.EveryName || p.counted)))
}

// isSuspected reports whether there is more to say of a path than that it is absent.
func (s *ValueSample) isSuspected(p *sampledPath, e *Evidence) bool {
	return s.meant(p, e) != "" || (p.near != nil && p.near.inString)
}

// pathNotes are for the paths that no message has, except the filter's missing headers, see [Filter.missing]. A note is
// among the mistakes if it has an offer or an explanation.
func (s *ValueSample) pathNotes(e *Evidence) (mistakes, absent []Note) {
	for _, p := range s.paths {
		subject := s.absence(p, e)
		if !p.never() || (p.inFilter && e.Messages > 0 && e.lacksHeader(p.source)) {
			continue
		}
		if subject == "" {
			mistakes = append(mistakes, s.offerInCutBodies(p, e)...)
			continue
		}

		text := subject + " has " + p.described(e)
		isJSONString := p.near != nil && p.near.inString
		if isJSONString {
			mistakes = append(mistakes, s.jsonStringNote(p))
		}

		switch meant := s.meant(p, e); {
		case meant != "":
			mistakes = append(mistakes, s.offerNote(p, text, meant, e))
		case p.isAlwaysNamed(e) && !isJSONString:
			absent = append(absent, Note{Text: text + "." + p.origin()})
		}
	}
	return mistakes, absent
}

func (p *sampledPath) described(e *Evidence) string {
	if e.Messages > 0 && p.source.isHeader() && (p.near == nil || e.lacksHeader(p.source)) {
		return "a header " + string(appendName(nil, p.source.path.name))
	}
	return p.operand
}

// origin returns a further sentence for a time that people take to be in every message, or "".
func (p *sampledPath) origin() string {
	switch {
	case p.operand == "$sent":
		return " It comes from the property timestamp or the header timestamp_in_ms, and both are optional."
	case p.operand == "$timestamp" || (p.source.also != nil && p.source.clock() != ""):
		return " Only a publisher that sets the property timestamp gives its messages one."
	}
	return ""
}

func (s *ValueSample) offerNote(p *sampledPath, absence, meant string, e *Evidence) Note {
	note := Note{Text: absence + ", but there is " + meant + "."}
	if !p.inFilter {
		return note
	}

	if p.source.body != nil {
		note.Text = "The body has a field " + meant + "."
		if e.Messages > 0 && absence != "" {
			note.Text = absence + ". " + note.Text
		}
	}
	note.Readings = s.filter.movedTo(p.operand, meant)
	return note
}

// offerInCutBodies offers a similar field where no body is whole, and so none is known to lack the path.
func (s *ValueSample) offerInCutBodies(p *sampledPath, e *Evidence) []Note {
	if meant := s.meant(p, e); meant != "" && p.inFilter && p.source.body != nil {
		return []Note{s.offerNote(p, "", meant, e)}
	}
	return nil
}

// movedTo returns the filter with one operand in place of another, as [Filter.rewritten] does.
func (q *Filter) movedTo(operand, meant string) []string {
	return q.rewritten(func(c *condition) {
		if c.operand() == operand {
			c.moveTo(meant)
		}
	})
}

// meant returns a path that a message has, and that p may stand for, or "".
func (s *ValueSample) meant(p *sampledPath, e *Evidence) string {
	if p.near != nil {
		if meant := p.near.meant(); meant != "" {
			return meant
		}
	}
	if header := e.dottedHeader(p.source); header != "" {
		return header
	}

	if p.source.prop != nil && p.source.body == nil {
		for _, k := range e.Names {
			header := string(appendStep(nil, k.Key))
			if isSameName(k.Key, p.source.prop.name) && !slices.Contains(s.filter.keys, k.Key) && s.pathNamed(header) == nil {
				return header
			}
		}
	}

	for _, operand := range p.candidates(e) {
		if substitute := p.substitutes[operand]; substitute != nil && substitute.held {
			return operand
		}
	}
	return ""
}

// dottedHeader returns the header log.level for the operand "log".level, or "".
func (e *Evidence) dottedHeader(c *condition) string {
	if !c.isHeader() || len(c.path.steps) == 0 || len(c.path.steps.names()) < len(c.path.steps) {
		return ""
	}

	if name := c.path.name + "." + c.path.steps.dotted(); e.hasName(name) {
		return Name([]byte(name))
	}
	return ""
}

// candidates returns what a missing header outside the filter may stand for, the likeliest first. A filter is also offered
// names that are less alike, but these are printed even if the result is correct.
func (p *sampledPath) candidates(e *Evidence) (operands []string) {
	if p.inFilter || !e.lacksHeader(p.source) {
		return nil
	}

	name := p.source.path.name
	own := *e
	own.Written = p.operand
	explained, _ := meantOperand(p.source, own)

	starts := []string{explained}
	if field, ok := propertyByName("failure." + name); ok { // as query --failures heads its columns
		starts = append(starts, "$"+field.name)
	}
	for _, same := range []func(a, b string) bool{isSameName, isTypo} {
		for _, k := range e.Names {
			if same(name, k.Key) && len(starts) <= maxReadings {
				starts = append(starts, string(appendQuoted(nil, k.Key)))
			}
		}
	}

	for _, start := range append(starts, e.nestedFields(name)...) {
		if c, _, err := parseOperand(string(p.source.path.steps.append([]byte(start)))); start != "" && err == nil {
			operands = append(operands, c.operand())
		}
	}
	return operands
}

func isSameName(a, b string) bool { return fold(a) == fold(b) }

// searchSubstitutes reports whether a message has one of the candidates.
func (p *sampledPath) searchSubstitutes(e *Evidence, search func(*Filter) (bool, uint64)) (found bool) {
	for _, operand := range p.candidates(e) {
		if p.substitutes == nil {
			p.substitutes = map[string]*occurrence{}
		}
		substitute := p.substitutes[operand]
		if substitute == nil {
			substitute = &occurrence{filter: exists(operand)}
			p.substitutes[operand] = substitute
		}

		if !substitute.held && substitute.probe() != nil {
			substitute.held, _ = search(substitute.compiled)
		}
		if substitute.held {
			return true
		}
	}
	return false
}
