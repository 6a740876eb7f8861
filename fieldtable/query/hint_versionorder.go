package query

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// partOrder is the evidence that a range misorders texts with numbers in them, such as versions. No filter orders
// "1.9" before "1.10": as decimals and as texts, they are the other way round.
type partOrder struct {
	// met is set once a text was written like the literal, apart from its numbers.
	met bool
	// text is a value for which the range decides otherwise than an order by parts.
	text string
	// decimal is such a value for which the order by parts may be the wrong one: "1.25" can be a price.
	decimal string
}

// fractions are the ways in which the texts of an operand go on after a point.
type fractions struct {
	oneDigit, tens, leadingZero, severalPoints bool
}

func (f *fractions) observe(text string) {
	whole, fraction, _ := strings.Cut(text, ".")
	if !hasDigit(whole) || withoutNumbers(text) != "" {
		return
	}

	f.oneDigit = f.oneDigit || len(fraction) == 1
	f.tens = f.tens || slices.Contains([]string{"10", "20", "30"}, fraction)
	f.leadingZero = f.leadingZero || (len(fraction) > 1 && fraction[0] == '0' && fraction[1] != '.')
	f.severalPoints = f.severalPoints || strings.Contains(fraction, ".")
}

// holdsVersions reports whether texts such as "1.10" are versions in this operand. Whoever writes decimals gives them
// all one length, or drops the zeros at their end, and so does not write both "1.9" and "1.10".
func (c *sampledCondition) holdsVersions() bool {
	_, named := nearPart("version", c.operand)
	f := &c.fractions
	return named || f.severalPoints || (f.oneDigit && f.tens && !f.leadingZero)
}

// ordersParts reports whether the term is a range whose literal has a number in it, but is no integer and no time.
func (t *sampledTerm) ordersParts() bool {
	return isRange(t.test) && slices.ContainsFunc(t.literals, func(l literal) bool {
		text := string(l.text)
		return !l.isTime && hasDigit(text) && (!isNumber(text) || strings.Contains(text, "."))
	})
}

func (t *sampledTerm) observeParts(c *sampledCondition, s *Scratch, d *datum) {
	shown, isText := d.asText()
	if !isText || len(shown) > maxSampledBytes || t.parts.text != "" || !t.ordersParts() {
		return
	}

	text := string(shown)
	decimals := isNumber(text)
	var signs []int
	for _, l := range t.literals {
		if !hasDigit(text) || withoutNumbers(text) != withoutNumbers(string(l.text)) {
			return
		}
		signs = append(signs, slices.CompareFunc(numbersIn(text), numbersIn(string(l.text)), compareDigits))
		decimals = decimals && isNumber(string(l.text))
	}
	t.parts.met = true
	c.fractions.observe(text)

	byParts := signs[0] >= 0 && signs[len(signs)-1] <= 0
	if test, ok := t.test.(*comparison); ok {
		byParts = holdsOrder(test.op, signs[0])
	}

	switch {
	case t.test.holds(s, d) == truthOf(byParts):
	case decimals:
		t.parts.decimal = text
	default:
		t.parts.text = text
	}
}

// withoutNumbers is the same for 2.10 and 2.9.1, and for ORD-999 and ORD-1000.
func withoutNumbers(text string) string {
	return strings.TrimRight(strings.Join(strings.FieldsFunc(text, isDigitRune), ""), ".")
}

// numbersIn returns the numbers without leading zeros. It drops those at the end that are 0, because 2.0 is 2.
func numbersIn(text string) []string {
	numbers := strings.FieldsFunc(text, func(r rune) bool { return !isDigitRune(r) })
	for i := range numbers {
		numbers[i] = strings.TrimLeft(numbers[i], "0")
	}
	for len(numbers) > 0 && numbers[len(numbers)-1] == "" {
		numbers = numbers[:len(numbers)-1]
	}
	return numbers
}

func compareDigits(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) }

func isDigitRune(r rune) bool { return '0' <= r && r <= '9' }

// partProbes find the values that can be misordered, whose numbers differ in length from the literal's, and those that
// tell versions from decimals.
func (c *sampledCondition) partProbes(t *sampledTerm) []string {
	if (c.met && !t.parts.met) || t.parts.text != "" || !t.ordersParts() {
		return nil
	}

	sameLengths := regexp.MustCompile(`\d`).ReplaceAllLiteralString(regexp.QuoteMeta(string(t.literals[0].text)), `\d`)
	return []string{c.operand + " NOT MATCHES " + Text("^"+sameLengths+"$"), c.operand + " MATCHES " + Text(`^\d+\.[123]0$`)}
}

// judgeParts offers no filter: a list of the sampled values would leave out the others.
func (c *sampledCondition) judgeParts(t *sampledTerm) (f finding, ok bool) {
	example := t.parts.text
	if example == "" && t.parts.decimal != "" && c.holdsVersions() {
		example = t.parts.decimal
	}
	if example == "" {
		return f, false
	}

	text := c.operand + " has values such as " + sampledValue{text: example, isText: true}.String() + ", and " + t.filter +
		" does not order them by their numbers, one after the other. Name the values with IN or LIKE."
	return finding{in: c, term: t, text: text}, true
}
