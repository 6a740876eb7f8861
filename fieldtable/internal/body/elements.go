package body

// Elements reads the values inside a JSON array or object. It has a tokenizer of its own, so it can run while a
// Decoder visits that array. The zero value is ready.
type Elements struct{ tokenizer }

// Each calls visit for each element of valid JSON, until it returns false. It flattens nested arrays. An object is
// one element, unless intoObjects is set: then its values are visited, and its names are not.
func (e *Elements) Each(json []byte, intoObjects bool, visit func(Value) (more bool)) {
	e.begin(json)
	reader := search{d: &e.tokenizer, end: -1}

	for !reader.done {
		kind := e.tokens.PeekKind()
		parent, tokensInParent := e.tokens.StackIndex(e.tokens.StackDepth())
		isName := parent == '{' && tokensInParent%2 == 0

		if isName || kind == '[' || kind == ']' || (kind == '{' && intoObjects) {
			_, err := e.tokens.ReadToken()
			reader.check(err)
		} else if v, ok := reader.value(); ok {
			reader.done = !visit(v)
		}
		reader.done = reader.done || e.tokens.StackDepth() == 0
	}
}
