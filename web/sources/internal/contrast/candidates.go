package contrast

import (
	"maps"
	"math"
	"math/bits"
	"slices"
)

// candidate is a condition with what it selects in one comparison.
type candidate struct {
	Condition
	column   *column
	rows     bitset
	shares   Shares
	evidence float64
	// choices is about how many conditions of its kind could have been picked on its column. The more there are, the
	// more easily one of them fits by chance.
	choices float64
	// peers counts the varying columns that are nested no deeper. A large body has hundreds of deep fields, which must
	// not drown the few at its top.
	peers int
	// admitted is valid once asked is set.
	asked, admitted bool
}

// The choices of each kind of condition. A type and a missing field have one.
const (
	choicesOfPlain  = 2  // a field is set, zero, empty, negative, a fraction, or not its usual value
	choicesOfValue  = 20 // at most
	choicesOfLimit  = 10 // neighbouring limits select almost the same rows
	choicesOfText   = 30 // a character, or a length
	choicesOfMember = 10 // for each value of a set
)

const (
	// A set has at most mostMembers values, with rowsOfMember rows for each on average.
	mostMembers  = 8
	rowsOfMember = 3
	// leastLift is how many times as frequent as in the baseline a character or a member of a set must be.
	leastLift = 2
	// usualShare of a baseline make a value its usual one.
	usualShare = 0.75
)

// profile counts the fields of one column on one side of a comparison.
type profile struct {
	fields, texts, fractions, negatives float64
	types                               map[uint8]float64
	values                              map[string]float64
	characters                          [characterBits]float64
}

func profileOf(col *column, rows bitset) *profile {
	p := &profile{types: map[uint8]float64{}, values: map[string]float64{}}
	for i := range col.cells {
		v := &col.cells[i]
		if !rows.has(int(v.row)) {
			continue
		}

		p.fields++
		p.types[v.typeCode]++
		if v.hasValue() {
			p.values[v.value]++
		}
		if v.isFraction() {
			p.fractions++
		}
		if v.form == Number && v.value[0] == '-' {
			p.negatives++
		}
		if v.isText() {
			p.texts++
			for set := v.characters(); set != 0; set &= set - 1 {
				p.characters[bits.TrailingZeros64(set)]++
			}
		}
	}
	return p
}

// usualType returns the most frequent type but one, or 0.
func (p *profile) usualType(but uint8) (usual uint8) {
	most := 0.0
	for _, code := range slices.Sorted(maps.Keys(p.types)) {
		if code != but && p.types[code] > most {
			usual = code
			most = p.types[code]
		}
	}
	return usual
}

// proposer lists the conditions on one column that at least support rows of inside may meet.
type proposer struct {
	*comparison
	col      *column
	in, out  *profile
	support  float64
	proposed []*candidate
}

func (c *comparison) propose(col *column, support float64) []*candidate {
	p := proposer{comparison: c, col: col, in: profileOf(col, c.inside), out: profileOf(col, c.outside), support: support}
	if col.path == sizePath { // no consumer trips over one particular size
		p.proposeNumbers()
		return p.proposed
	}

	p.proposeStructure()
	if p.out.fields == 0 && c.outside.count() > 0 && col.section != Property { // there is no value to compare with
		return p.proposed
	}

	p.proposeValues()
	p.proposeSets()
	p.proposeNumbers()
	p.proposeTexts()
	return p.proposed
}

func (p *proposer) add(cond Condition, choices float64) {
	cond.Path = p.col.path
	cond.Section = p.col.section
	p.proposed = append(p.proposed, &candidate{Condition: cond, column: p.col, choices: choices})
}

func (p *proposer) standsOut(in, out float64) bool {
	return in*p.out.fields > leastLift*out*p.in.fields
}

// typeOf returns the type of the last field of these rows that has a value.
func (p *proposer) typeOf(value string, rows bitset) uint8 {
	for _, v := range slices.Backward(p.col.cells) {
		if v.hasValue() && v.value == value && rows.has(int(v.row)) {
			return v.typeCode
		}
	}
	return 0
}

func (p *proposer) proposeStructure() {
	p.add(Condition{Test: Missing}, 1)
	p.add(Condition{Test: Present}, choicesOfPlain)
	p.tests += len(p.proposed)

	for _, code := range slices.Sorted(maps.Keys(p.in.types)) {
		was := p.out.usualType(code)
		if p.in.types[code] >= p.support && code != 0 && was != 0 && !p.isRewrittenWidth(p.col, code, was) {
			p.add(Condition{Test: HasType, Type: code, Was: was}, 1)
			p.tests++
		}
	}
}

func (p *proposer) proposeValues() {
	p.tests += min(len(p.in.values), choicesOfValue)

	for _, value := range keysWhere(p.in.values, func(_ string, n float64) bool { return n >= p.support }) {
		choices := float64(min(choicesOfPlain+len(p.out.values), choicesOfValue))
		if value == "" || value == "0" {
			choices = choicesOfPlain
		}
		p.add(Condition{Test: Equal, Value: value, Type: p.typeOf(value, p.inside)}, choices)
	}
}

func keysWhere(counts map[string]float64, holds func(string, float64) bool) (keys []string) {
	for key, n := range counts {
		if holds(key, n) {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return keys
}

func (p *proposer) proposeSets() {
	members := keysWhere(p.in.values, func(value string, n float64) bool { return p.standsOut(n, p.out.values[value]) })
	if len(members) <= 1 {
		return
	}

	if n := float64(len(members)); n <= min(mostMembers, p.in.fields/rowsOfMember) {
		p.add(Condition{Test: OneOf, Values: members, Type: p.typeOf(members[0], p.inside)}, math.Pow(choicesOfMember, n))
	}
	for _, usual := range keysWhere(p.out.values, func(_ string, n float64) bool { return n >= usualShare*p.out.fields }) {
		p.add(Condition{Test: Unequal, Value: usual, Type: p.typeOf(usual, p.outside)}, choicesOfPlain)
	}
}

// proposeTexts leaves out a text that is always the same, which its value describes best.
func (p *proposer) proposeTexts() {
	if p.in.texts < p.support || len(keysWhere(p.in.values, func(_ string, n float64) bool { return n == p.in.texts })) > 0 {
		return
	}

	for bit, in := range p.in.characters {
		out := p.out.characters[bit]
		if in >= p.support && p.standsOut(in, out) {
			p.add(Condition{Test: Contains, Value: characterName(bit)}, choicesOfText)
		}
		if p.in.texts-in >= p.support && out > 0 && p.standsOut(p.in.texts-in, p.out.texts-out) {
			p.add(Condition{Test: Lacks, Value: characterName(bit)}, choicesOfText)
		}
	}

	p.proposeLimit(Longer, p.bestLimit(p.col, (*cell).length, 1), choicesOfText)
	p.proposeLimit(Shorter, p.bestLimit(p.col, (*cell).length, -1), choicesOfText)
}

func (p *proposer) proposeNumbers() {
	if p.in.fractions >= p.support && p.standsOut(p.in.fractions, p.out.fractions) {
		p.add(Condition{Test: Fraction}, choicesOfPlain)
	}
	if p.in.negatives >= p.support {
		p.add(Condition{Test: Below, Value: "0"}, choicesOfPlain)
	}

	before := len(p.proposed)
	p.proposeLimit(Above, p.bestLimit(p.col, (*cell).number, 1), choicesOfLimit)
	p.proposeLimit(Below, p.bestLimit(p.col, (*cell).number, -1), choicesOfLimit)
	p.tests += choicesOfLimit * (len(p.proposed) - before)
}

func (p *proposer) proposeLimit(test Test, limit string, choices float64) {
	if limit != "" {
		p.add(Condition{Test: test, Value: limit}, choices)
	}
}
