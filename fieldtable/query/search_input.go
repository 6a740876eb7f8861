package query

import (
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// Input is what was typed into a search box, which may be a filter or a text. The caller chooses between the two.
type Input struct {
	// Typed has no white space at its ends.
	Typed string
	// Err says why it is no valid filter, or is nil.
	Err *Error
	// Known is set if it names a stored header, a property or a function. In an invalid filter, only what precedes the
	// error counts.
	Known bool
	// IsOneWord is set if all of it is one unknown name, number or quoted text.
	IsOneWord bool
	// Words are its unknown names, numbers and quoted texts that stand alone within AND and OR.
	Words []LoneWord
}

// LoneWord is a word of an [Input] that stands where a condition is expected.
type LoneWord struct {
	Text string
	// Negated is set under an odd number of NOTs.
	Negated bool
	// MayBeName is set if the filter is valid without a search in its place.
	MayBeName bool

	off, end int
}

// ReadInput parses typed beside the header names that were seen.
func ReadInput(typed string, seen []archive.KeyCount) Input {
	in := Input{Typed: strings.TrimSpace(typed)}
	if len(in.Typed) > MaxSource {
		in.Err = tooLong(in.Typed)
		return in
	}

	reader := &inputReader{input: &in, evidence: Evidence{Names: seen}}
	p := &parser{lex: lexer{src: in.Typed}, input: reader}
	_, in.Err = p.parse()

	in.Known = in.Known || slices.ContainsFunc(p.keys, reader.evidence.hasName)
	if !reader.hasJunction || in.Err != nil {
		in.IsOneWord = len(in.Words) == 1 && in.Words[0].end-in.Words[0].off == len(in.Typed)
		_, _, in.Err = parse(in.Typed)
		in.Words = nil
	}
	return in
}

// inputReader is what the parser notes while it reads an Input.
type inputReader struct {
	input       *Input
	evidence    Evidence
	negated     bool
	hasJunction bool
}

// loneWord reads a word that stands for a search. ok is false if none stands here.
func (p *parser) loneWord() (_ node, ok bool) {
	word := p.tok
	if p.input == nil || !word.isValue() || word.text == "" {
		return nil, false
	}

	after := p.peek()
	if word.kind == tokWord && isPartOfLanguage(word, after) {
		p.input.input.Known = true
		return nil, false
	}

	joined := after.keyword("AND") || after.keyword("OR")
	isHeader := word.kind != tokText && p.input.evidence.hasName(word.text)
	isKeyword := word.kind == tokWord && isKeyword(word.text)
	if isHeader || isKeyword || (!joined && !after.is(")") && after.kind != tokEnd) {
		return nil, false
	}

	_, _, invalid := parse(p.lex.src[word.off:word.end])
	lone := LoneWord{Text: word.text, Negated: p.input.negated, MayBeName: invalid == nil, off: word.off, end: word.end}
	p.input.input.Words = append(p.input.input.Words, lone)
	return truthValue(true), true
}

// isPartOfLanguage reports whether a word is a property, an alias of one, or one of the functions.
func isPartOfLanguage(word, after token) bool {
	if name, isProperty := strings.CutPrefix(strings.TrimSuffix(word.text, ":"), "$"); isProperty {
		_, exists := propertyByName(name)
		return exists || isBodyOperand("$"+name)
	}

	functions := []string{"anywhere", "contains", "duplicate", "instant", "length", "malformed", "search", "type", "violates"}
	return hasAlias(word.text) || (after.is("(") && slices.Contains(functions, strings.ToLower(word.text)))
}

// AsText returns the filter that searches for all of the input. Unless bodiesSince is zero, it leaves out the bodies of
// the messages that were received before.
func (in *Input) AsText(bodiesSince time.Time) string {
	since := ""
	if !bodiesSince.IsZero() {
		since = bodiesSince.UTC().Format(time.RFC3339)
	}
	return string(appendSearch(nil, in.Typed, since))
}

// AsPhrase is AsText for a part of a longer input. The space after its parenthesis tells [InputOf] that the quotes were
// not typed.
func (in *Input) AsPhrase() string {
	return strings.Replace(in.AsText(time.Time{}), "(", "( ", 1)
}

// AsFilter returns the input with a search in place of each of its Words for which isText holds.
func (in *Input) AsFilter(isText func(LoneWord) bool) string {
	var filter strings.Builder
	last := 0
	for _, word := range in.Words {
		if isText(word) {
			before := in.Typed[last:word.off]
			if end, _ := utf8.DecodeLastRuneInString(before); isWordRune(end) { // as in OR"text"
				before += " "
			}

			filter.WriteString(before + "search(" + in.Typed[word.off:word.end] + ")")
			last = word.end
		}
	}
	return filter.String() + in.Typed[last:]
}

// InputOf returns what a search box shows for a filter. It reverses [Input.AsText] and [Input.AsFilter], and also shows
// a [Search] as its text.
func InputOf(filter string) string {
	if !strings.Contains(filter, "search(") && !strings.Contains(filter, "anywhere(") {
		return filter
	}
	q, err := Compile(filter)
	if err != nil {
		return filter
	}

	if text, ok := q.Searched(); ok && q.NamesBody() {
		return text
	}
	for _, text := range searchedTexts(q.root) {
		filter = strings.ReplaceAll(filter, "("+Search(text)+")", string(appendSearch(nil, text, "")))
		filter = strings.ReplaceAll(filter, Search(text), string(appendSearch(nil, text, "")))
	}

	if _, isJunction := q.root.(*junction); !isJunction { // ReadInput would take the word of "NOT word" for a header
		return filter
	}
	return withoutSearchCalls(filter)
}

// withoutSearchCalls replaces each search() of a valid filter with its first argument.
func withoutSearchCalls(filter string) string {
	var input strings.Builder
	last := 0

	l := lexer{src: filter}
	next := func() token {
		t, _ := l.next() // an error reads as the end
		return t
	}
	for t := next(); t.kind != tokEnd; t = next() {
		if !t.keyword("SEARCH") || !strings.HasPrefix(filter[t.end:], "(") {
			continue
		}

		next()
		text := next()
		end := next()
		for !end.is(")") && end.kind != tokEnd {
			end = next()
		}

		typed := filter[text.off:text.end]
		if strings.HasPrefix(filter[t.end:], "( ") {
			typed = text.text
		}

		input.WriteString(filter[last:t.off] + typed)
		last = end.end
	}
	return input.String() + filter[last:]
}

// filterSigns are a comparison's sign anywhere, or a property at the start. With one, invalid input is a mistyped filter.
var filterSigns = regexp.MustCompile(`[=<>]|^\$[a-zA-Z]`)

// PlainText returns what was typed into a search box, if it is a text to search for: a word that is not among the
// header names seen, or any invalid filter without an operator sign.
func PlainText(typed string, seen []archive.KeyCount) (text string, ok bool) {
	if word, lone := Lone(typed, seen); lone {
		return word, true
	}

	text = strings.TrimSpace(typed)
	if filterSigns.MatchString(text) {
		return "", false
	}
	if _, err := Compile(text); err == nil {
		return "", false
	}
	return text, true
}

// SearchSince is [Search] without the bodies of messages received before a time.
func SearchSince(text string, since time.Time) string {
	return Anywhere(text) + " OR $received >= " + Text(since.UTC().Format(time.RFC3339)) + " AND " + InBodyAnyCase(text)
}

// bodiesSince returns the time of what may be a [SearchSince], or the zero time.
func (q *Filter) bodiesSince() (since time.Time) {
	visit(q.root, func(c *condition) {
		if limit, ok := c.test.(*comparison); ok && c.operand() == "$received" {
			since = limit.to.time
		}
	})
	return since
}

func (q *Filter) olderBodyNotes() []Note {
	text, ok := q.Searched()
	if !ok || q.bodiesSince().IsZero() {
		return nil
	}
	whole := string(appendSearch(nil, text, ""))
	return []Note{{Text: "Bodies are searched only in new arrivals, because so many messages are stored.", Readings: []string{whole}}}
}

// Searched returns the text of a filter that is one search(), or that [Search], [SearchSince] or [Anywhere] has written.
func (q *Filter) Searched() (text string, ok bool) {
	if only, ok := q.root.(*search); ok {
		return only.text, true
	}
	if text, ok := q.Anywhere(); ok {
		return text, true
	}

	texts := searchedTexts(q.root)
	if len(texts) != 1 {
		return "", false
	}

	written := Search(texts[0])
	if since := q.bodiesSince(); !since.IsZero() {
		written = SearchSince(texts[0], since)
	}
	if search, err := Compile(written); err != nil || search.text != q.text {
		return "", false
	}
	return texts[0], true
}

// sentenceNotes are for a sentence that happens to be a valid filter, such as "not found" or "Error: timeout".
func (q *Filter) sentenceNotes(e Evidence) []Note {
	written := strings.TrimSpace(e.Written)
	if len(q.keys) == 0 || len(e.Names) == 0 || !strings.Contains(written, " ") || strings.ContainsAny(written, `=<>$('"`) {
		return nil
	}
	for _, key := range q.keys {
		if e.hasName(key) {
			return nil
		}
	}

	if e.Matched && written == q.text { // with keywords in upper case, it was meant as a filter
		return nil
	}
	return []Note{{Text: "This text is a valid filter, so it was not searched for.", Readings: []string{string(appendSearch(nil, written, ""))}}}
}

// syntaxNotes are for a search whose text starts like a filter, such as "tenant IN (acme".
func (q *Filter) syntaxNotes(e Evidence) []Note {
	text, _ := q.Searched()
	_, _, invalid := parse(text)
	end := strings.IndexAny(text, " [(")
	_, isBoxSearch := q.root.(*search)
	startsLikeFilter := end >= 0 && (text[end] == '(' || e.hasName(text[:end]))
	if invalid == nil || (!startsLikeFilter && (!isBoxSearch || !filterSigns.MatchString(text))) {
		return nil
	}
	return []Note{{Text: "It was searched for as text, because it is not a valid filter: " + strings.TrimSuffix(invalid.Msg, ".") + "."}}
}

func (e *Evidence) hasName(name string) bool {
	for _, k := range e.Names {
		if k.Key == name {
			return true
		}
	}
	return false
}
