package query

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable/nearest"
)

// slip is a way in which a literal misses a value. The likeliest comes first.
type slip uint8

const (
	slipSpelling slip = iota // case, white space or separators
	slipWildcard
	slipWildcardAndCase
	slipTypo
	slipPart
)

// nearValue is a value that a literal was perhaps meant to match.
type nearValue struct {
	slip slip
	text string
	// test is what follows the operand in a condition that matches the value.
	test string
	// anyCase is the regular expression of test, if it has one.
	anyCase *regexp.Regexp
	// respelled is set if it differs only in case, spacing, separators or escapes.
	respelled bool
}

// observeText keeps the values of the likeliest slip.
func (t *sampledTerm) observeText(text string, isElement bool) {
	const maxNearValues = 8

	if t.resembles == nil {
		t.resembles = resemblance(t.test)
	}
	near, ok := t.resembles(text)
	if !ok || (len(t.near) > 0 && near.slip > t.near[0].slip) {
		return
	}

	if isElement && near.anyCase != nil { // MATCHES enters neither tables nor the arrays of a body
		near.test = likeFound(near.anyCase, text)
	}
	if len(t.near) > 0 && near.slip < t.near[0].slip {
		t.near = nil
	}
	if len(t.near) < maxNearValues && !slices.ContainsFunc(t.near, func(n nearValue) bool { return n.test == near.test }) {
		near.text = text[:min(len(text), maxSampledBytes)]
		t.near = append(t.near, near)
	}
}

// resemblance returns a function that says whether a text is near to what a test asks for.
func resemblance(test predicate) func(text string) (nearValue, bool) {
	var sought string
	var patterns []nearPattern
	exact := isEquality(test)

	switch test := test.(type) {
	case *comparison:
		sought = string(test.to.text)
		if exact {
			patterns = append(listPatterns(sought), wildcardPatterns(sought, "", "")...)
			patterns = append(patterns, expressionPatterns(sought)...)
		}
	case *likePattern:
		pattern := string(test.pattern.text)
		sought = strings.Trim(pattern, "%")
		if test.escape != "" && len(test.pieces) == containsPieces {
			sought = string(test.pieces[1].text)
		}

		exact = sought == pattern
		if !exact {
			patterns = appendPattern(patterns, slipSpelling, anyCaseTest(test))
		}
		if test.escape == "" && strings.ContainsAny(sought, "*?#") {
			before, after, _ := strings.Cut(pattern, sought)
			patterns = append(patterns, wildcardPatterns(sought, before, after)...)
		}
		if exact {
			patterns = append(patterns, listPatterns(sought)...)
		}
		patterns = append(patterns, expressionPatterns(sought)...)
	case *regularExpression:
		pattern := string(test.pattern.text)
		patterns = appendPattern(patterns, slipSpelling, anyCaseTest(test))
		if strings.Contains(pattern, "%") {
			patterns = appendPattern(patterns, slipWildcard, " LIKE "+Text(pattern))
		}
		patterns = append(patterns, slashedPatterns(pattern)...)
	}

	patterns = append(appendPattern(nil, slipSpelling, unescapedTest(test)), patterns...)

	like, _ := test.(*likePattern)
	var scratch Scratch
	return func(text string) (nearValue, bool) {
		whole := exact && len(text) <= maxSampledBytes
		if whole && (sameSpelling(sought, text) || sameNumber(sought, text) || sought == "["+text+"]") {
			return nearValue{slip: slipSpelling, test: equalTo(text), respelled: sameSpelling(sought, text)}, true
		}
		for _, p := range patterns {
			if p.slashed && strings.Contains(text, "/") {
				continue
			}
			if p.predicate.holds(&scratch, &datum{class: classText, bytes: []byte(text)}) == isYes {
				near := nearValue{slip: p.slip, test: p.test, respelled: p.slip == slipSpelling}
				if matches, ok := p.predicate.(*regularExpression); ok {
					near.anyCase = matches.re
				}
				return near, true
			}
		}
		if whole && isTypo(sought, text) {
			return nearValue{slip: slipTypo, test: equalTo(text)}, true
		}
		if !exact && like == nil {
			return nearValue{}, false
		}

		const maxPartedBytes = 1024 // a stack trace would be searched for every message
		text = text[:min(len(text), maxPartedBytes)]
		if !exact {
			if near, ok := nearPiece(like, sought, text); ok {
				return near, true
			}
		}
		if whole && (isAbbreviation(sought, text) || isAbbreviation(text, sought)) {
			return nearValue{slip: slipPart, test: equalTo(text)}, true
		}
		return nearPart(sought, text)
	}
}

// containsPieces is the number of pieces of a pattern that CONTAINS writes: before, between and after two %.
const containsPieces = 3

func equalTo(text string) string {
	if isNumber(text) { // a bare number would also equal other spellings
		return " = " + Text(text)
	}
	if !isWord(text) {
		return " = " + quotedAsShown(text)
	}
	return " = " + string(appendWord(nil, text))
}

type nearPattern struct {
	slip      slip
	test      string
	predicate predicate
	// slashed is set if the test leaves out the slashes of /acme/. In a path they are meant.
	slashed bool
}

func appendPattern(patterns []nearPattern, kind slip, test string) []nearPattern {
	root, _, _ := parse("x" + test)
	if c, ok := root.(*condition); ok && test != "" {
		return append(patterns, nearPattern{slip: kind, test: test, predicate: c.test})
	}
	return patterns
}

// listPatterns reads "acme, initech" as two values.
func listPatterns(sought string) []nearPattern {
	var values []string
	for value := range strings.FieldsFuncSeq(sought, func(r rune) bool { return r == ',' || r == '|' }) {
		values = append(values, string(appendWord(nil, strings.TrimSpace(value))))
	}
	if len(values) <= 1 {
		return nil
	}
	return appendPattern(nil, slipWildcard, " IN ("+strings.Join(values, ", ")+")")
}

// expressionPatterns reads ^acme and acme|initech as regular expressions.
func expressionPatterns(sought string) []nearPattern {
	if !strings.HasPrefix(sought, "^") && !strings.HasSuffix(sought, "$") && !strings.Contains(sought, "|") {
		return nil
	}
	if matchesAll, _ := regexp.MatchString(sought, ""); matchesAll {
		return nil
	}
	return appendPattern(nil, slipWildcard, " MATCHES "+Text(sought))
}

// slashedPatterns reads /acme/ and /acme/i as JavaScript does.
func slashedPatterns(pattern string) []nearPattern {
	rest, opened := strings.CutPrefix(pattern, "/")
	expression, flags, closed := strings.Cut(rest, "/")
	if !opened || !closed || expression == "" || (flags != "" && flags != "i") {
		return nil
	}
	if flags != "" {
		expression = "(?i)" + expression
	}

	patterns := appendPattern(nil, slipWildcard, " MATCHES "+Text(expression))
	for i := range patterns {
		patterns[i].slashed = true
	}
	return patterns
}

// wildcardPatterns reads the wildcards of SQL, shells, topic bindings and regular expressions.
func wildcardPatterns(sought, before, after string) (patterns []nearPattern) {
	words := strings.Split(sought, ".")
	for i, word := range words {
		if word == "#" {
			words[i] = "%"
		}
	}
	glob := strings.NewReplacer("*", "%", "?", "_").Replace(strings.Join(words, "."))
	if glob == sought && !strings.Contains(sought, "%") {
		return nil
	}

	patterns = appendPattern(patterns, slipWildcard, " LIKE "+Text(before+glob+after))
	if strings.Contains(sought, ".*") {
		dotStar := strings.ReplaceAll(strings.Trim(sought, "^$"), ".*", "%")
		patterns = appendPattern(patterns, slipWildcard, " LIKE "+Text(before+dotStar+after))
	}
	for _, p := range slices.Clone(patterns) {
		patterns = appendPattern(patterns, slipWildcardAndCase, anyCaseTest(p.predicate))
	}
	return patterns
}

// anyCaseTest writes a pattern's test without regard to case, or returns "" if case does not matter to it.
func anyCaseTest(test predicate) string {
	var expression string
	switch test := test.(type) {
	case *regularExpression:
		expression = string(test.pattern.text)
	case *likePattern:
		var pieces []string
		for _, p := range test.pieces {
			pieces = append(pieces, p.expression())
		}
		expression = "^" + strings.Join(pieces, ".*") + "$"
		expression = strings.TrimPrefix(expression, "^.*")
		if open, ok := strings.CutSuffix(expression, ".*$"); ok && pieces[len(pieces)-1] == "" {
			expression = open
		}
		if len(slices.DeleteFunc(pieces, func(p string) bool { return p == "" })) > 1 {
			expression = "(?s)" + expression // % also stands for line breaks
		}
	}

	if strings.ToLower(expression) == strings.ToUpper(expression) || strings.HasPrefix(expression, "(?i") {
		return ""
	}
	return " MATCHES " + Text("(?i)"+expression)
}

// expression writes the piece as a regular expression.
func (p *piece) expression() string {
	if p.wild == nil {
		return regexp.QuoteMeta(string(p.text))
	}

	var b strings.Builder
	for _, r := range p.wild.runes {
		if r == anyRune {
			b.WriteByte('.')
		} else {
			b.WriteString(regexp.QuoteMeta(string(r)))
		}
	}
	return b.String()
}

// sameSpelling reports whether two texts differ at most in case, white space, quotes and the separators of words.
// Separators between digits count, because 1.10 is not 11.0.
func sameSpelling(a, b string) bool {
	isPadding := func(r rune) bool { return unicode.IsSpace(r) || !unicode.IsPrint(r) || r == '"' || r == '\'' }
	a = strings.TrimFunc(a, isPadding)
	b = strings.TrimFunc(b, isPadding)
	if strings.EqualFold(a, b) {
		return true
	}
	if isNumber(a) && isNumber(b) { // a sign is no separator
		return false
	}

	for {
		restA := strings.TrimLeftFunc(a, isSeparator)
		restB := strings.TrimLeftFunc(b, isSeparator)
		if restA == "" || restB == "" {
			return a == b
		}

		wordA := firstRun(restA)
		wordB := firstRun(restB)
		if !strings.EqualFold(wordA, wordB) {
			return false
		}
		a = restA[len(wordA):]
		b = restB[len(wordB):]
	}
}

// sameNumber reports whether two texts differ only in the zeros or the v in front of a number, as 1.9 and v1.9 do.
func sameNumber(a, b string) bool {
	a = strings.TrimLeft(a, "vV0")
	return a != "" && isDigitRune(rune(a[0])) && a == strings.TrimLeft(b, "vV0")
}

// firstRun returns the digits at the start of s, or else its first character.
func firstRun(s string) string {
	_, size := utf8.DecodeRuneInString(s)
	return s[:max(size, len(s)-len(strings.TrimLeft(s, "0123456789")))]
}

func isSeparator(r rune) bool { return r == '-' || r == '_' || r == '.' || unicode.IsSpace(r) }

func isLetterOrDigit(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }

func hasDigit(s string) bool { return strings.ContainsAny(s, "0123456789") }

// isTypo reports whether two texts differ by a slip of the finger in one word. A short word or one with a digit has no
// typos, because zone-a is not zone-b and a similar id is another id.
func isTypo(a, b string) bool {
	const minLetters, lettersForTwo = 4, 10
	const lettersForSwap = 3

	if len(a) > len(b)+2 || len(b) > len(a)+2 {
		return false
	}

	a, b = differingWords(strings.ToLower(strings.TrimSpace(a)), strings.ToLower(strings.TrimSpace(b)))
	letters := max(utf8.RuneCountInString(a), utf8.RuneCountInString(b))
	if letters < lettersForSwap || strings.ContainsFunc(a+b, func(r rune) bool { return !unicode.IsLetter(r) }) {
		return false
	}

	x, y := withoutCommonEnds([]rune(a), []rune(b))
	swapped := len(x) == 2 && len(y) == 2 && x[0] == y[1] && x[1] == y[0]
	if swapped || isTranscribed(x, y) || isTranscribed(y, x) || (max(len(x), len(y)) == 1 && letters >= minLetters) {
		return true
	}

	// Two letters in front make another word, as in authorized and unauthorized.
	_, near := nearest.Within(a, b, 2)
	return near && letters >= lettersForTwo && a[:2] == b[:2] && len(x) > 2 && len(y) > 2
}

// isTranscribed reports whether ascii may stand for a letter with an accent, as a does for ã, and ue for ü.
func isTranscribed(letter, ascii []rune) bool {
	const maxLetters = 2

	isAccented := len(letter) == 1 && letter[0] >= utf8.RuneSelf && unicode.Is(unicode.Latin, letter[0])
	return isAccented && len(ascii) > 0 && len(ascii) <= maxLetters && slices.Max(ascii) < utf8.RuneSelf
}

// differingWords removes the words with which both texts begin and end.
func differingWords(a, b string) (_, _ string) {
	start := 0
	for i := 0; i < min(len(a), len(b)) && a[i] == b[i]; i++ {
		if a[i] < utf8.RuneSelf && !isLetterOrDigit(rune(a[i])) {
			start = i + 1
		}
	}
	a, b = a[start:], b[start:]

	end := 0
	for i := 1; i <= min(len(a), len(b)) && a[len(a)-i] == b[len(b)-i]; i++ {
		if c := a[len(a)-i]; c < utf8.RuneSelf && !isLetterOrDigit(rune(c)) {
			end = i
		}
	}
	return a[:len(a)-end], b[:len(b)-end]
}

func withoutCommonEnds(a, b []rune) (_, _ []rune) {
	for len(a) > 0 && len(b) > 0 && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for len(a) > 0 && len(b) > 0 && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	return a, b
}

// nearPiece looks for words of text that the literal part of a pattern misspells.
func nearPiece(like *likePattern, sought, text string) (nearValue, bool) {
	const maxWords = 200

	isGap := func(r rune) bool { return !isLetterOrDigit(r) }
	length := len(strings.FieldsFunc(sought, isGap))
	if length == 0 || strings.Contains(sought, "%") || hasDigit(sought) {
		return nearValue{}, false
	}

	var starts []int
	at := 0
	for word := range strings.FieldsFuncSeq(text, isGap) {
		at += strings.Index(text[at:], word)
		starts = append(starts, at)
		at += len(word)
		if len(starts) > maxWords {
			break
		}
		if len(starts) < length {
			continue
		}

		words := text[starts[len(starts)-length]:at]
		respelled := sameSpelling(strings.TrimFunc(sought, isGap), words)
		if !respelled && !isTypo(sought, words) {
			continue
		}
		pattern, escape := containingPattern([]byte(words))
		if !strings.HasPrefix(string(like.pattern.text), "%") && strings.HasPrefix(text, words) {
			pattern = pattern[1:]
		} else if !strings.HasSuffix(string(like.pattern.text), "%") && strings.HasSuffix(text, words) {
			pattern = pattern[:len(pattern)-1]
		}
		return nearValue{slip: slipTypo, test: likeTest(pattern, escape), respelled: respelled}, true
	}
	return nearValue{}, false
}

// likeFound writes the LIKE for what a regular expression finds in text.
func likeFound(re *regexp.Regexp, text string) string {
	pattern, escape := containingPattern([]byte(re.FindString(text)))
	if strings.Contains(re.String(), ")^") || strings.HasPrefix(re.String(), "^") {
		pattern = pattern[1:]
	}
	if strings.HasSuffix(re.String(), "$") {
		pattern = pattern[:len(pattern)-1]
	}
	return likeTest(pattern, escape)
}

func likeTest(pattern []byte, escape string) string {
	if escape == "" {
		return " LIKE " + Text(string(pattern))
	}
	return " LIKE " + Text(string(pattern)) + " ESCAPE " + Text(escape)
}

// isAbbreviation reports whether text is one word that begins with sought, as Production does with prod.
func isAbbreviation(sought, text string) bool {
	const minLetters = 3

	isWord := !strings.ContainsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) })
	return isWord && len(sought) >= minLetters && len(text) > len(sought) && strings.EqualFold(text[:len(sought)], sought) &&
		!isWordBreak(text, len(sought))
}

// looseBodyTest writes a test that finds the text of another anywhere in a body, whatever its case and the spaces
// beside JSON's punctuation. It returns "" if the new test would match nothing more.
func looseBodyTest(test predicate) string {
	var sought string
	like, isLike := test.(*likePattern)

	switch {
	case isEquality(test):
		sought = string(testedLiterals(test)[0].text)
	case isLike && len(like.pieces) == 1:
		sought = string(like.pattern.text)
	case isLike && len(like.pieces) == containsPieces && bytes.ContainsAny(like.pieces[1].text, ":,") && bytes.Contains(like.pieces[1].text, []byte(`"`)):
		sought = string(like.pieces[1].text)
	default:
		return anyCaseTest(test)
	}
	if sought == "" {
		return ""
	}

	spaced := regexp.MustCompile(` *([:,]) *`).ReplaceAllString(regexp.QuoteMeta(sought), `\s*$1\s*`)
	return " MATCHES " + Text("(?i)"+spaced)
}

// nearPart looks for sought as whole words of text: Expired is a part of LeaseExpired, but paid is none of unpaid, and
// ORD-104 is none of ORD-1042.
func nearPart(sought, text string) (nearValue, bool) {
	const minLetters, minDigits = 2, 3

	if len(sought) < minLetters || (isNumber(sought) && (len(sought) < minDigits || isNumber(text))) {
		return nearValue{}, false
	}

	for i := 0; i+len(sought) <= len(text); i++ {
		end := i + len(sought)
		if !strings.EqualFold(text[i:end], sought) || !isWordBreak(text, i) || !isWordBreak(text, end) {
			continue
		}
		return nearValue{slip: slipPart, test: likeTest(containingPattern([]byte(text[i:end])))}, true
	}
	return nearValue{}, false
}

func isWordBreak(text string, at int) bool {
	before, _ := utf8.DecodeLastRuneInString(text[:at])
	after, _ := utf8.DecodeRuneInString(text[at:])
	return !isLetterOrDigit(before) || !isLetterOrDigit(after) || (unicode.IsLower(before) && unicode.IsUpper(after))
}
