package query

import (
	"bytes"
	"slices"
	"strings"
)

// UnfinishedValue is a value that is being typed behind a comparison or in the list of IN. To
// complete it, count the [Facet] of Operand over what Filter matches and ask for Completions.
type UnfinishedValue struct {
	Operand *Operand
	// Filter matches the messages with a value that begins as typed.
	Filter *Filter
	// Start is the byte of the filter where the value begins, its quote included.
	Start int

	typed string
}

// ValueBefore finds the value that ends at a byte offset of a filter; it may still be empty. ok is
// false where no value of an operand stands there.
func ValueBefore(src string, offset int) (v UnfinishedValue, ok bool) {
	if offset < 0 || offset > min(len(src), MaxSource) {
		return v, false
	}
	tokens, value, ok := tokensBeforeValue(src[:offset])
	if !ok {
		return v, false
	}
	if tokens = operandBefore(tokens); len(tokens) == 0 {
		return v, false
	}
	o, err := CompileOperand(src[tokens[0].off:tokens[len(tokens)-1].end])
	if err != nil {
		return v, false
	}
	typed := []byte(value.text)
	begins := o.condition.with(visitor{func(s *Scratch, d *datum) (more bool) {
		if !d.isArray() {
			return d.removed || !bytes.HasPrefix(s.displayed(d), typed)
		}

		more = true
		s.eachElement(d, false, func(element *datum) bool {
			more = !bytes.HasPrefix(s.displayed(element), typed)
			return more
		})
		return more
	}})
	filter := &Filter{root: begins, keys: o.keys, text: o.text}
	return UnfinishedValue{Operand: o, Filter: filter, Start: value.off, typed: value.text}, true
}

// tokensBeforeValue parts src into the word or the open quote that it ends with, which is empty
// after anything else, and the tokens before.
func tokensBeforeValue(src string) (before []token, value token, ok bool) {
	for l := (lexer{src: src}); ; {
		t, err := l.next()
		switch {
		case err != nil:
			text, ok := strings.CutPrefix(src[min(err.Offset, len(src)):], "'")
			return before, token{off: err.Offset, text: strings.ReplaceAll(text, "''", "'")}, ok
		case t.kind == tokEnd, t.kind == tokWord && t.end == len(src):
			return before, t, true
		}
		before = append(before, t)
	}
}

// operandBefore returns the tokens of a, where all end like "a =" or "a NOT IN (1, 2,"; else none.
func operandBefore(all []token) []token {
	end := len(all)
	for end >= 2 && all[end-1].is(",") {
		end -= 2
	}
	switch {
	case end > 0 && end == len(all) && all[end-1].kind == tokOp:
		end--
	case end > 2 && all[end-1].is("(") && all[end-2].keyword("IN"):
		if end -= 2; all[end-1].keyword("NOT") {
			end--
		}
	default:
		return nil
	}
	for i, t := range slices.Backward(all[:end]) {
		if t.is("(") || t.keyword("AND") || t.keyword("OR") || t.keyword("NOT") {
			return all[i+1 : end]
		}
	}
	return all[:end]
}

// Completions are the values of the facet as a filter writes them. Those that it cannot write are
// left out: void, tables, arrays and what is long.
func (v UnfinishedValue) Completions(f Facet) (items []Completion) {
	for _, value := range f.Values {
		literal, ok := strings.CutPrefix(value.Filter(f.Operand), f.Operand+" = ")
		if !ok || !strings.HasPrefix(value.Text, v.typed) { // under [*] a message has others too
			continue
		}
		// A number is written in one way, whatever its type.
		if i := slices.IndexFunc(items, func(c Completion) bool { return c.Insert == literal }); i >= 0 {
			items[i].Count += value.Count
			continue
		}
		item := Completion{Insert: literal, Name: value.Text, Count: value.Count}
		if !f.Complete {
			item.Meaning = "among the newest"
		}
		items = append(items, item)
	}
	return items
}
