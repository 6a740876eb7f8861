package failure

import (
	"bytes"

	"github.com/headerglass/headerglass/fieldtable/internal/jsonpath"
)

// maxField leaves most of a template to the problem.
const maxField = 80

// violation finds the first field and its problem in the message of a validator that does not say both on its first
// line. For any other message, field is empty and problem is the message.
func (r *Reader) violation(message []byte) (field, problem []byte) {
	for _, read := range [...]func(*Reader, []byte) (path, problem []byte){
		pydanticViolation, listedViolation, jsonschemaViolation, jacksonViolation, marshmallowViolation, joiViolation,
	} {
		if path, problem := read(r, message); len(problem) > 0 {
			start := len(r.text)
			r.text = appendPath(r.text, path)
			return r.text[start:], problem
		}
	}
	return nil, message
}

// pydanticViolation reads:
//
//	2 validation errors for Film
//	year
//	  Input should be a valid integer [type=int_parsing, input_value='soon', input_type=str]
func pydanticViolation(_ *Reader, message []byte) (path, problem []byte) {
	heading, rest, _ := bytes.Cut(message, []byte("\n"))
	if len(rest) == 0 || !containsAny(heading, " validation error for ", " validation errors for ") {
		return nil, nil
	}

	model := bytes.LastIndex(heading, []byte(" for ")) + len(" for ")
	path, problem, _ = bytes.Cut(message[model:], []byte("\n  "))
	problem, _, _ = bytes.Cut(problem, []byte(" [type="))
	problem, _, _ = bytes.Cut(problem, []byte(" (type="))
	return path, problem
}

// listedViolation reads a JSON array of issues, as zod prints it, and as applications print those of Ajv and pydantic.
func listedViolation(r *Reader, message []byte) (path, problem []byte) {
	open := bytes.IndexByte(firstLine(message), '[')
	if open < 0 {
		return nil, nil
	}

	for name, v := range jsonpath.Value(message[open:]).First().Members() {
		switch string(name) {
		case "path", "instancePath", "dataPath", "loc", "field":
			path = v.Raw()
		case "message", "msg":
			problem = r.jsonText(v)
		}
	}
	if path == nil {
		return nil, nil
	}
	return path, problem
}

// jsonschemaViolation reads the path in "Failed validating 'type' in schema['properties']['year']:". That of the
// instance comes after the schema's text, and is often cut off.
func jsonschemaViolation(r *Reader, message []byte) (path, problem []byte) {
	_, rest, ok := bytes.Cut(message, []byte("\nFailed validating "))
	if !ok {
		return nil, nil
	}
	return r.namesBetween(firstLine(rest), "['properties']['", "']"), message
}

// jacksonViolation reads `(through reference chain: shop.Order["lines"]->java.util.ArrayList[0]->shop.Line["price"])`.
func jacksonViolation(r *Reader, message []byte) (path, problem []byte) {
	problem, chain, ok := bytes.Cut(message, []byte(" (through reference chain: "))
	if !ok {
		return nil, nil
	}
	return r.namesBetween(firstLine(chain), `["`, `"]`), problem
}

// namesBetween lists the names between two marks. The key of a Java map is a value, and is left out.
func (r *Reader) namesBetween(text []byte, opening, closing string) []byte {
	start := len(r.text)
	for len(text) > 0 {
		var name []byte
		owner, rest, _ := bytes.Cut(text, []byte(opening))
		name, text, _ = bytes.Cut(rest, []byte(closing))
		if !hasSuffix(owner, "Map") {
			r.text = append(append(r.text, name...), '.')
		}
	}
	return r.text[start:]
}

// marshmallowViolation reads {'studio': {'year': ['Not a valid integer.']}}.
func marshmallowViolation(_ *Reader, message []byte) (path, problem []byte) {
	if !hasPrefix(message, "{'") {
		return nil, nil
	}

	path, problem, _ = bytes.Cut(message, []byte(": ['"))
	problem, _, isSentence := bytes.Cut(problem, []byte(".'"))
	if !isSentence || containsAny(path, ",") {
		return nil, nil
	}
	return path, problem
}

// joiViolation reads the first footnote that Joi.assert prints, in color, below the whole input. It names its field.
func joiViolation(_ *Reader, message []byte) (path, problem []byte) {
	if hasPrefix(message, "{\n") {
		_, problem, _ = bytes.Cut(message, []byte("\n[1] "))
		problem, _, _ = bytes.Cut(problem, []byte("\x1b"))
	}
	return nil, problem
}

// appendPath appends the steps of a path in any notation with dots between them, and # for positions and ids.
func appendPath(dst, path []byte) []byte {
	start := len(dst)
	for len(path) > 0 {
		end := bytes.IndexAny(path, "./,:[]{}>\"'\r\n")
		if end < 0 {
			end = len(path)
		}
		step := bytes.Trim(path[:end], " -")
		path = path[min(end+1, len(path)):]

		if len(step) == 0 || len(dst)-start+len(step) > maxField {
			continue
		}
		if len(dst) > start {
			dst = append(dst, '.')
		}
		dst = appendFieldName(dst, step)
	}
	return dst
}

// appendFieldName appends a name or a path as it is written, with # for positions and ids.
func appendFieldName(dst, name []byte) []byte {
	for len(name) > 0 {
		n := bytes.IndexAny(name, "./[]>")
		if n < 0 {
			n = len(name)
		}

		step := name[:max(n, 1)]
		if isPosition(step) {
			dst = append(dst, '#')
		} else {
			dst = append(dst, step...)
		}
		name = name[len(step):]
	}
	return dst
}

// isPosition tells 0, SKU-7 and Java's <local4> from names with a digit, such as line2 and s3_key.
func isPosition(step []byte) bool {
	const mostDigits = 2
	digits := 0
	for i, c := range step {
		if !isDigit(c) {
			continue
		}
		digits++
		if !isLetter(step[0]) || digits > mostDigits || (digits == 1 && !isLower(step[i-1])) {
			return true
		}
	}
	return false
}

// isFieldName accepts what a program may call a field: title, cast[0].name, Release Date.
func isFieldName(text []byte) bool {
	return len(text) > 0 && len(text) <= maxField && !isDigit(text[0]) && !bytes.ContainsAny(text, "@/:,{}=\"'\\\n")
}

// isFieldKey tells the name of a field from most values that a program looks up, such as MIA and 4711.
func isFieldKey(text []byte) bool {
	return isFieldName(text) && !isPosition(text) && bytes.ContainsAny(text, "abcdefghijklmnopqrstuvwxyz")
}

// isMissingField reports whether a KeyError is about a field, and not about a value that was looked up. Where the
// traceback shows the source, a field is a literal in it. A bare quoted name is the text of a KeyError without its type.
func isMissingField(c *Cause, stack []byte) bool {
	key := bytes.Trim(c.Message, "'")
	if (c.Type != nil && !hasSuffix(c.Type, "KeyError")) || len(key)+len("''") != len(c.Message) || !isFieldName(key) {
		return false
	}

	hasSource := false
	for l := (lines{text: stack}); l.scan(); {
		if !hasPrefix(withoutGroupMargin(l.line), "    ") {
			continue
		}
		hasSource = true
		for literal := range bytes.FieldsFuncSeq(l.line, func(r rune) bool { return r == '"' || r == '\'' }) {
			if bytes.Equal(literal, key) {
				return true
			}
		}
	}
	return !hasSource && isFieldKey(key)
}

// namesField reports whether a quoted text is the name of a field, by the sentence around it.
func (m *masker) namesField(text, rest []byte) bool {
	switch {
	case len(text) <= maxTemplate && (m.after("Cannot invoke ") || (m.after("because ", "value of ") && hasPrefix(rest, " is null"))):
		return true
	case !isFieldName(text):
		return false
	case m.after("array key ", "key not found: ", "issing key ", "issing key: ", "required key ", "Unrecognized key: "):
		return isFieldKey(text)
	case isOneOf(m.previous, "field", "property", "parameter") && len(m.separator()) == 1,
		m.after("required field: ", "issing field: ", "positional argument: ", "keyword argument ", "Field validation for ", "(setting ", ". Path "):
		return true
	}

	beginsSentence := len(m.out) == m.start || m.after(": ", ". ", ", ", "; ", "(", "] ")
	return beginsSentence && statesRule(rest)
}

// namesPath reports whether a word is the path of a field, as in Ajv's "data/cast/0 must be integer".
func namesPath(word, rest []byte) bool {
	return statesRule(rest) && len(word) <= maxField && !isDigit(word[0]) && bytes.ContainsAny(word, "./") && !containsAny(word, "@") &&
		!isDomainOrExtension(word[bytes.LastIndexByte(word, '.')+1:])
}

// statesRule recognizes what validators say after the name of a field.
func statesRule(rest []byte) bool {
	for _, rule := range [...]string{
		" must ", " should ", " is required", " is a required ", " is not allowed", " with value ", " length must ", " contains a",
		" does not contain ", " does not match any of the allowed", " failed custom ", " was unexpected", " field ",
	} {
		if hasPrefix(rest, rule) {
			return true
		}
	}
	return false
}
