package pasted

import (
	"encoding/hex"
	"math"
	"regexp"
	"strconv"
	"strings"
)

// printed is the notation of bytes that a program has printed.
const printed = "printed"

// ErrUnknownNotation is returned for text that spells no bytes.
const ErrUnknownNotation = Error("The notation is unknown: these characters are neither hex nor base64, " +
	"nor a hexdump, a string with escapes or a list of bytes.")

const errAbridged = Error("The program has printed only the start of these bytes. Print all of them, for example as hex.")

var (
	// stringLiteral is as Python, Ruby, Rust and Go print bytes. Python's pprint splits a long one into several.
	stringLiteral = regexp.MustCompile(`^\s*b?('(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*")\s*`)
	pythonCall    = regexp.MustCompile(`^(?s)(?:bytearray|bytes)?\((.*)\)$`)

	nodeBuffer   = regexp.MustCompile(`^<Buffer([^>]*)>$`)
	separatedHex = regexp.MustCompile(`^[[:xdigit:]]{2}(?:\s*[-:]\s*[[:xdigit:]]{2})+$`)

	// numberList has a type before it, such as []byte, Uint8Array(20) or Node's JSON of a Buffer, and any brackets.
	numberList = regexp.MustCompile(`^(?:(?:\[\])?[A-Za-z][\w ]*(?:\(\d+\)|\[\d*\])?\s*[(\[{]|\{\s*"type":\s*"Buffer",\s*"data":)?` +
		`[\s(\[{<]*(-?\d[^(\[{<>}\])]*)[\s>}\])]*[.;]?$`)
)

// fromPrinted reads bytes as programming languages print them.
func fromPrinted(text string) ([]byte, error) {
	text = strings.TrimSpace(text)
	if data, ok := fromLiterals(text); ok {
		return data, nil
	}
	if separatedHex.MatchString(text) {
		return FromHex(strings.NewReplacer("-", "", ":", "").Replace(text))
	}

	buffer, list := nodeBuffer.FindStringSubmatch(text), numberList.FindStringSubmatch(text)
	switch {
	case buffer == nil && list == nil:
		return nil, ErrUnknownNotation
	case strings.Contains(text, "...") || strings.Contains(text, "…"):
		return nil, errAbridged
	case buffer != nil:
		return FromHex(buffer[1])
	}
	return fromNumbers(list[1])
}

func fromLiterals(text string) (data []byte, ok bool) {
	if !strings.Contains(text, `\`) { // every table has a length, which is not printable
		return nil, false
	}
	if strings.HasPrefix(text, `\`) {
		return appendUnescaped(nil, text)
	}
	if call := pythonCall.FindStringSubmatch(text); call != nil {
		text = call[1]
	}

	for text != "" {
		literal := stringLiteral.FindStringSubmatch(text)
		if literal == nil {
			return nil, false
		}
		if data, ok = appendUnescaped(data, literal[1][1:len(literal[1])-1]); !ok {
			return nil, false
		}
		text = text[len(literal[0]):]
	}
	return data, true
}

func appendUnescaped(data []byte, text string) (_ []byte, ok bool) {
	// Go has no such escapes. Ruby writes \e and \#, and Rust \0.
	const letters, meanings = `'"#e0`, "'\"#\x1b\x00"
	hexEscapes := strings.Contains(text, `\x`) // then digits after \0 are text, and not octal

	for text != "" {
		r, multibyte, rest, err := strconv.UnquoteChar(text, 0)
		switch {
		case err != nil, hexEscapes && strings.HasPrefix(text, `\0`):
			if len(text) < 2 || !strings.Contains(letters, text[1:2]) {
				return nil, false
			}
			data = append(data, meanings[strings.Index(letters, text[1:2])])
			rest = text[2:]
		case multibyte:
			data = append(data, string(r)...)
		default:
			data = append(data, byte(r&math.MaxUint8))
		}
		text = rest
	}
	return data, true
}

// fromNumbers reads decimal numbers, Java's negative ones, those with 0x, and a list that is all pairs of hex digits.
func fromNumbers(list string) (data []byte, err error) {
	numbers := strings.Fields(strings.ReplaceAll(list, ",", " "))
	if separatedHex.MatchString(strings.Join(numbers, "-")) { // in decimal, a length has bytes of one digit
		return hex.DecodeString(strings.Join(numbers, ""))
	}

	for _, number := range numbers {
		base := 10
		if strings.ContainsAny(number, "xX") {
			base = 0
		}
		n, err := strconv.ParseInt(number, base, 16)
		if err != nil || n < math.MinInt8 || n > math.MaxUint8 {
			return nil, ErrUnknownNotation
		}
		data = append(data, byte(n&math.MaxUint8))
	}
	return data, nil
}

// isDecimalList tells "0 0 0 16 6 116" from hex, whose groups are whole bytes. Hex wins if it spells a table.
func isDecimalList(text string) bool {
	_, err := fromNumbers(text)
	return err == nil && !isHexOfTable(text) && strings.Contains(" "+strings.Join(strings.Fields(text), " "), " 0 ")
}

func isHexOfTable(text string) bool {
	data, err := FromHex(text)
	return err == nil && TableFits(data)
}
