package repeats

// Edit overwrites the bytes from From up to To, of which there is at least one.
type Edit struct {
	From, To int
	form     form
}

// form is what takes the place of a value.
type form uint8

const (
	asterisks    form = iota // between the quotes of a string
	asString                 // "***"
	asOpenText               // "***, where the text ends inside the value
	asZero                   // 0 and spaces, where there is no room for a string
	asPacked                 // a string of MessagePack
	asOpenPacked             // the same, where the data ends inside the value
)

// Apply overwrites a text that is equal to the one in which e was found.
func (e Edit) Apply(text []byte) {
	value := text[e.From:e.To]
	fill := byte('*')
	if e.form == asZero {
		fill = ' '
	}
	for i := range value {
		value[i] = fill
	}

	switch e.form {
	case asterisks:
	case asString:
		value[0], value[len(value)-1] = '"', '"'
	case asOpenText:
		value[0] = '"'
	case asZero:
		value[0] = '0'
	case asPacked:
		beginPackedString(value)
	case asOpenPacked:
		value[0] = packedStr32 // the asterisks after it are a length of 700 MB
	}
}

func (e Edit) movedBy(offset int) Edit {
	e.From += offset
	e.To += offset
	return e
}

// appendEdit adds the value that has just ended. Null and "" have nothing to hide.
func (f *finder) appendEdit(edits []Edit, from int, closed bool) []Edit {
	e := Edit{From: from, To: f.at, form: asString}

	switch value := f.text[from:f.at]; {
	case string(value) == "null":
		return edits
	case value[0] == '"':
		e.form = asterisks
		e.From++
		if closed {
			e.To--
		}
	case !closed:
		e.form = asOpenText
	case len(value) < len(`"*"`):
		e.form = asZero
	}

	if e.From >= e.To {
		return edits
	}
	return append(edits, e)
}

// appendEditOfLast is appendEdit for a value that was searched. A property or an entry of a list whose value is an
// object is not read again to find its end, because nesting would then take quadratic time.
func (f *finder) appendEditOfLast(edits []Edit, from int) []Edit {
	if first := f.text[from]; first == '{' || first == '[' {
		return f.appendEdit(edits, from, isCloser(f.text[f.at-1]))
	}

	f.at = from
	return f.appendEdit(edits, from, f.skip())
}
