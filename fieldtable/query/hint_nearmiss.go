package query

import (
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/nearest"
)

// Evidence is what is known about the messages that a filter was applied to.
type Evidence struct {
	// Names are the header names of all of them, and BodyPaths the body fields of some.
	Names     []archive.KeyCount
	BodyPaths []string
	// Written is the filter as it was typed, if that is known.
	Written string
	// Streamed says that they were read once and are not stored.
	Streamed bool
	// Matched says that the filter has matched. Mistakes are noted either way, but an empty result is also explained.
	Matched bool
	// EveryName asks for a note on a missing header even if there is nothing to suggest instead.
	EveryName bool
	// Messages counts them. If it is set, EveryName extends to properties and fields, and a note says how many of the
	// messages could be checked.
	Messages uint64
	// Partial says that their source has more, which were not read.
	Partial bool
	// Unattended says that a script reads the answer, for which an absent property or field may be good news. EveryName
	// then does not extend to them.
	Unattended bool
	// EveryNote asks for all notes, and not only for the first few.
	EveryNote bool
	// TimesAsText says that a filter of [Filter.TimesAsText] has matched.
	TimesAsText bool
	// Values are those that the comparisons have met. It may be nil.
	Values *ValueSample
}

// NearMisses returns what the filter may have meant, given the evidence.
func (q *Filter) NearMisses(e Evidence) []Note {
	if e.Values == nil {
		e.Values = q.sampleOfPaths(e)
	}

	mistakenPaths, absentPaths := e.Values.pathNotes(&e)
	mistakes := slices.Concat(mistakenPaths, e.Values.valueNotes(e.none()), e.Values.junctionNotes(e.Written),
		e.Values.excludedSearchNotes(), e.Values.searchedValueNotes(), e.Values.markupNotes(), e.Values.lengthNotes(e), q.lifetimeNotes(e))
	notes := slices.Concat(q.quotedNameNotes(e), q.nameNotes(e), mistakes, absentPaths, q.arithmeticNotes(), q.sentenceNotes(e),
		q.durationNotes(e), q.olderBodyNotes(), q.misspelledNameNotes(e))
	if e.TimesAsText {
		notes = slices.Insert(notes, 0, q.instantNote())
	}

	// These explain an empty result, and name no mistake.
	if !e.Matched {
		notes = slices.Concat(notes, q.searchNotes(e), q.leadingZeros(), q.syntaxNotes(e))
	}
	if !e.Matched && len(mistakes) == 0 {
		notes = append(notes, e.Values.emptyResultNotes()...)
	}
	if e.EveryNote {
		return notes
	}
	return notes[:min(len(notes), maxNotes)]
}

// none begins a sentence about what no message has. A queue may have more messages than were read or stored.
func (e *Evidence) none() string {
	if e.Streamed {
		return "Of those read, no message"
	}
	return "No stored message"
}

// NamesBody reports whether the filter names $body or a field of it.
func (q *Filter) NamesBody() (named bool) {
	visit(q.root, func(c *condition) { named = named || c.body != nil })
	return named
}

// rewritten returns the filter with its conditions edited, as a list that is empty unless the result is valid.
func (q *Filter) rewritten(edit func(*condition)) []string {
	root, _, invalid := parse(q.text)
	if invalid != nil {
		return nil
	}

	visit(root, edit)
	text := string(root.append(nil))
	if notes := Corrections(text); notes != nil { // timestamp > 7d has become $timestamp > 7d
		return notes[0].Readings
	}

	edited, err := Compile(text)
	if err != nil || edited.text == q.text {
		return nil
	}
	return []string{edited.text}
}

// withMeantOperands returns the filter with chosen in place of the header name, and with what each other missing header
// stands for in its place. Their steps are kept.
func (q *Filter) withMeantOperands(e Evidence, name, chosen string) []string {
	return q.rewritten(func(c *condition) {
		if c.prop != nil || e.hasName(c.path.name) || (c.also != nil && (c.also.prop != nil || e.hasName(c.also.path.name))) {
			return
		}

		operand := chosen
		if c.path.name != name {
			operand, _ = meantOperand(c, e)
		}
		if operand != "" {
			c.moveTo(string(c.path.steps.append([]byte(operand))))
		}
	})
}

// meantOperand returns what a name that is no header's stands for, with a sentence that says so, or "".
func meantOperand(c *condition, e Evidence) (operand, sentence string) {
	name := c.path.name
	first, rest, dotted := strings.Cut(name, ".")
	section := strings.ToLower(first)
	header := func(name string) int {
		return slices.IndexFunc(e.Names, func(k archive.KeyCount) bool { return strings.EqualFold(k.Key, name) })
	}

	if header(name) >= 0 {
		return "", "Header names are case-sensitive."
	}
	if dotted && (strings.Contains(e.Written, `"`+name+`"`) || strings.Contains(e.Written, "["+name+"]")) {
		return "", "" // whoever quotes the whole name means one header
	}
	if i := header(first); dotted && i >= 0 && e.Names[i].Tags['A']+e.Names[i].Tags['F'] > 0 {
		return nestedOperand(e.Names[i], rest)
	}
	if section == "body" || section == "payload" {
		return "$body" + name[len(first):], "The body is $body."
	}
	if i := header(rest); dotted && i >= 0 && (section == "headers" || section == "header") {
		return Name([]byte(e.Names[i].Key)), "A header needs no prefix."
	}
	if steps := c.path.steps; name == "properties" && len(steps) > 1 && steps[0].name == "headers" && header(steps[1].name) >= 0 {
		return "", "A header needs no prefix."
	}
	if e.isTraceField(name) {
		return "$" + tracePrefix + name, "The trace's field is $" + tracePrefix + name + "."
	}
	if property := nearestProperty(name); property != "" {
		return property, "The property is " + property + "."
	}
	if field := bodyFieldNamed(name, e.BodyPaths); field != "" {
		return field, "The body has a field " + field + "."
	}
	if fields := e.nestedFields(name); len(fields) > 0 {
		return fields[0], "There is a nested field " + fields[0] + "."
	}
	if i := header(first); dotted && i >= 0 && e.Names[i].Tags['S']+e.Names[i].Tags['x'] > 0 {
		return "", Name([]byte(e.Names[i].Key)) + " is a string. A filter cannot name fields in it, but CONTAINS finds its text."
	}
	if dotted && first != "" && len(e.Names) == 0 {
		return nestedOperand(archive.KeyCount{Key: first}, rest)
	}
	return "", ""
}

func nestedOperand(header archive.KeyCount, field string) (operand, sentence string) {
	operand = string(appendQuoted(nil, header.Key))
	if index, rest, ok := strings.Cut(field, "."); ok && isNumber(index) && header.Tags['A'] > 0 { // x-death.0.reason
		operand += "[" + index + "]"
		field = rest
	} else if header.Tags['A'] > header.Tags['F'] {
		operand += "[*]"
	}
	operand += "." + field
	return operand, "For a field of a nested table, write " + operand + "."
}

// nearestProperty accepts the spellings of client libraries, such as CorrelationId and properties.appId.
func nearestProperty(name string) string {
	const lettersPerTypo = 8

	section, rest, _ := strings.Cut(name, ".")
	if slices.Contains([]string{"p", "props", "properties", "basicproperties", "fields", "envelope"}, fold(section)) {
		name = rest
	}

	name = fold(name)
	if name == "bodybytes" || name == "bodysize" { // as the exports and the API call it
		return "$size"
	}
	for _, p := range properties() {
		if _, ok := nearest.Within(name, fold(p.name), len(name)/lettersPerTypo); ok {
			return "$" + p.name
		}
	}
	return ""
}

// bodyFieldNamed returns the path that is a name but for case and punctuation, or else one that ends in it.
func bodyFieldNamed(name string, paths []string) (found string) {
	anyElement := strings.NewReplacer("[0]", "[*]")
	noElement := strings.NewReplacer("[0]", "", "[*]", "", `"`, "")

	name = fold(noElement.Replace(name))
	for _, path := range paths {
		plain := noElement.Replace(strings.TrimPrefix(path, "$body"))
		if fold(plain) == name {
			return anyElement.Replace(path)
		}
		if found == "" && fold(plain[strings.LastIndexByte(plain, '.')+1:]) == name {
			found = anyElement.Replace(path)
		}
	}
	return found
}

// sampleOfPaths stands in for a missing [Evidence.Values]. It knows that nothing has held only if nothing has matched.
func (q *Filter) sampleOfPaths(e Evidence) *ValueSample {
	sample := q.NewValueSample()
	for _, c := range sample.conditions {
		for _, t := range c.terms {
			t.unverified = true
			if t.anyCase != nil && !e.Matched {
				t.unverified = false
				t.anyCase.held = true
			}
		}
	}
	for _, p := range sample.paths {
		if p.source.body == nil || e.Matched {
			p.unverified = true
			continue
		}
		for _, path := range e.BodyPaths {
			if field, _, err := parseOperand(path); err == nil {
				p.near.see(field.allSteps())
			}
		}
	}
	return sample
}

func (q *Filter) instantNote() Note {
	return Note{
		Text: "Texts are compared character by character, even if they hold times. instant() compares instants, across time zones.",
		Readings: q.rewritten(func(c *condition) {
			if c.mayCompareTimeAsText() {
				c.test = &instantCheck{c.test}
			}
		}),
	}
}

func searchCall(text string) string { return string(appendSearch(nil, text, "")) }

// searchedTexts returns the texts of the anywhere() and search() conditions that are not negated.
func searchedTexts(n node) (texts []string) {
	switch n := n.(type) {
	case *everywhere:
		return []string{n.text}
	case *search:
		return []string{n.text}
	case *junction:
		for _, of := range n.written {
			texts = append(texts, searchedTexts(of)...)
		}
	}
	return texts
}

// searchNotes are for a filter with anywhere(), whose text may be a mistyped name, or in a body.
func (q *Filter) searchNotes(e Evidence) (notes []Note) {
	texts := searchedTexts(q.root)
	if len(texts) == 0 {
		return nil
	}

	if named, err := Compile(texts[0]); err == nil && (q.text == Anywhere(texts[0]) || q.isSearchFor(texts[0])) {
		for _, n := range named.nameNotes(Evidence{Names: e.Names, Streamed: e.Streamed, Matched: true}) {
			if len(n.Readings) > 0 {
				notes = append(notes, n)
			}
		}
	}
	if q.NamesBody() {
		return notes
	}

	var pairs []string
	for _, text := range texts {
		pairs = append(pairs, Anywhere(text), searchCall(text))
	}
	note := Note{Text: "Bodies were not searched: anywhere() reads headers and properties."}
	if wider, err := Compile(strings.NewReplacer(pairs...).Replace(q.text)); err == nil {
		note.Readings = []string{wider.text}
	}
	return append(notes, note)
}

// isSearchFor reports whether the filter has a search for text as one of its alternatives, as that for a pasted id has.
func (q *Filter) isSearchFor(text string) bool {
	if only, ok := q.root.(*search); ok {
		return only.text == text
	}
	either, ok := q.root.(*junction)
	return ok && either.or && slices.Contains(searchedTexts(either), text)
}
