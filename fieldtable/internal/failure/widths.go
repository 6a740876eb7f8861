package failure

import "bytes"

// A worker that republishes a message decodes its headers and encodes them again. amqplib then writes each number in
// the fewest bytes, and pika writes every small one in four. The dead letter differs from what the publisher sent,
// although that had nothing to do with the failure.

// Republished reports whether a worker has written the headers of the failure that Failure has just returned.
func (r *Reader) Republished() bool {
	switch string(r.failure.Convention) {
	case "celery":
		return r.number("retries") > 0
	case "rabbitmq":
		return r.countsOwnRetries()
	}
	return true
}

// countsOwnRetries leaves out a bare name such as retries, which publishers set too.
func (r *Reader) countsOwnRetries() bool {
	for scan := r.table.Scan(); scan.Next(); {
		if name := scan.Name(); hasPrefix(name, "x-") && labelOf(name, 0).role == roleCounter && r.numberOf(scan.Value()) > 0 {
			return true
		}
	}
	return false
}

// NamesNumericType reports whether the text of an error has a word such as Integer or int64.
func NamesNumericType(text []byte) bool {
	const longestSearched = 1 << 10 // some errors go on with the whole message

	text = text[:min(len(text), longestSearched)]
	words := bytes.FieldsFunc(text, func(r rune) bool { return r >= 0x80 || (!isLetter(byte(r)) && (r < '0' || r > '9')) }) // #nosec G115 -- it is ASCII

	for i, word := range words {
		if isNumericType(word) {
			return true
		}

		// These are ordinary words too, as in "took too long".
		if !isOneOf(word, "long", "short", "byte", "double", "single", "decimal") {
			continue
		}
		if i > 0 && isOneOf(words[i-1], "lang", "system", "kotlin", "class", "type", "to", "as", "expected", "got") {
			return true
		}
		if i+1 < len(words) && isOneOf(words[i+1], "cannot", "expected") {
			return true
		}
	}
	return false
}

func isNumericType(word []byte) bool {
	name := bytes.TrimRight(word, "0123456789")
	bits := word[len(name):]

	if len(bits) == 0 {
		return isOneOf(name, "int", "uint", "integer", "biginteger", "bigint", "bigdecimal", "float", "sbyte", "ushort", "ulong")
	}
	return isOneOf(bits, "8", "16", "32", "64") && isOneOf(name, "int", "uint", "float", "i", "u", "f")
}
