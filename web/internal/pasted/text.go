package pasted

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"regexp"
	"strconv"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/spelled"
	"github.com/headerglass/headerglass/web/capture"
)

// How bytes were given, as the page says it and the parameter read of its address.
const (
	Hex         = "hex"
	readDump    = "hexdump"
	Base64      = "base64"
	readExport  = "export" // and captures, which are no text
	Unspecified = ""       // the bytes themselves, or an address that does not say
)

// fromText reads a hexdump, hex, a program's print or base64, in this order, and says which it was. Hex of an odd
// number of digits is a mistake, and never base64.
func fromText(text string) (data []byte, how string, err error) {
	if IsCapture([]byte(strings.TrimSpace(text))) {
		return []byte(strings.TrimSpace(text)), readExport, nil
	}

	if inner, ok := unquoted(text); ok {
		if data, how, err = fromText(inner); !errors.Is(err, ErrUnknownNotation) {
			return data, how, err
		}
	}

	// Web pages and mail keep a dump's columns with no-break spaces.
	dump := strings.NewReplacer("\u00a0", " ", "\r", "\n").Replace(text)
	if odDump.MatchString(dump) && !isHexOfTable(text) {
		b, err := fromOd(dump)
		return b, readDump, err
	}
	if b, ok := fromDump(dump); ok && !isHexOfTable(text) {
		return b, readDump, nil
	}
	if digits, ok := hexDigits(text); ok && !isDecimalList(text) {
		b, err := FromHex(digits)
		return b, Hex, err
	}
	if b, err := fromPrinted(text); !errors.Is(err, ErrUnknownNotation) {
		return b, printed, err
	}
	// Most words are valid base64, but spell no length and no fields.
	if b, err := FromBase64(text); err == nil && (bytes.IndexByte(b, 0) >= 0 || isFields(b)) {
		return b, Base64, nil
	}
	return nil, "", whyNoBytes(text)
}

func isFields(data []byte) bool {
	form, _, _ := Recognize(data, fieldtable.Lenient())
	return form == Fields
}

// quotedDigits is hex or base64 as a string of a program or of JSON, with what often gets copied after it.
var quotedDigits = regexp.MustCompile(`^\s*(?:b|<<)?["'\x60“‘]((?:[\w\s+/=-]|\\[rn/]|\\u00(?:2[bB]|3[dD]))*)["'\x60”’](?:>>)?[,;]?\s*$`)

// unquoted returns the digits in a [quotedDigits]. Encoders break lines, and JSON writers escape /, + and =.
func unquoted(text string) (digits string, ok bool) {
	match := quotedDigits.FindStringSubmatch(text)
	if match == nil {
		return text, false
	}

	escapes := strings.NewReplacer(`\r`, "", `\n`, "", `\/`, "/", `\u002b`, "+", `\u002B`, "+", `\u003d`, "=", `\u003D`, "=")
	return escapes.Replace(match[1]), true
}

// hexDigits is what text is without white space and a leading 0x; ok is false where anything else
// stands in it.
func hexDigits(text string) (digits string, ok bool) {
	digits = strings.TrimPrefix(strings.Join(strings.Fields(text), ""), "0x")
	return digits, digits != "" && strings.Trim(digits, "0123456789abcdefABCDEF") == ""
}

// FromHex decodes hex digits, ignoring white space and a leading 0x.
func FromHex(text string) ([]byte, error) {
	text, _ = unquoted(text)
	digits, ok := hexDigits(text)
	if !ok {
		return nil, Error("These characters are not hex.")
	}
	b, err := hex.DecodeString(digits)
	if err != nil {
		return nil, Error("These are " + strconv.Itoa(len(digits)) +
			" hex digits, an odd number: one is missing, or one too many.")
	}
	return b, nil
}

// FromBase64 decodes standard or URL-safe base64, with or without padding.
func FromBase64(text string) ([]byte, error) {
	text, _ = unquoted(text)
	packed := strings.NewReplacer("-", "+", "_", "/").
		Replace(strings.TrimRight(strings.Join(strings.Fields(text), ""), "="))
	if len(packed)%4 == 1 && len(packed) > 1 { // it was cut, and the last character spells no whole byte
		packed = packed[:len(packed)-1]
	}
	b, err := base64.RawStdEncoding.DecodeString(packed)
	if err != nil {
		return nil, Error("These characters are not base64.")
	}
	return b, nil
}

var colourCode = regexp.MustCompile(`\x1b\[[0-9;]*m`)

// FromFile takes a file that spells bytes as those, and any other as it is. The error says why a text spells none.
func FromFile(b []byte) (data []byte, how string, err error) {
	if IsCapture(b) {
		return b, readExport, nil
	}
	// An encoded table has control characters, so it is never taken for text.
	isControl := func(r rune) bool { return r < ' ' && !strings.ContainsRune("\t\r\n", r) }
	text, err := spelled.Text(b)
	text = colourCode.ReplaceAll(text, nil)
	if err != nil || len(bytes.TrimSpace(text)) == 0 || bytes.ContainsFunc(text, isControl) {
		return b, Unspecified, nil
	}

	if data, how, err = fromText(string(text)); err == nil {
		return data, how, nil
	}
	if LacksLength(b, fieldtable.Lenient()) || b[0] == 0 {
		err = nil
	}
	return b, Unspecified, err
}

// dumpLine is an offset of four hex digits or more, and what follows it: bytes, and perhaps the
// same as characters.
var dumpLine = regexp.MustCompile(`^\s*([0-9a-fA-F]{4,16})(?::|\s|$)\s*(.*)$`)

// fromDump reads what xxd, hexdump -C and Wireshark write. Of a line the offsets say how many bytes
// it has, so that characters which look like bytes are not taken for them; of the last one the
// bytes end at the column in which those of the line before end. ok is false for any other text.
func fromDump(text string) (data []byte, ok bool) {
	var offsets, at []int
	var rests []string
	repeats := map[int]bool{} // lines that hexdump follows with *, for more of the same
	for line := range strings.Lines(text) {
		line = strings.TrimRight(line, "\r\n")
		if strings.TrimSpace(line) == "" {
			continue
		}
		if strings.TrimSpace(line) == "*" {
			repeats[len(rests)-1] = true
			continue
		}
		m := dumpLine.FindStringSubmatchIndex(line)
		if m == nil {
			return nil, false
		}
		offset, err := strconv.ParseUint(line[m[2]:m[3]], 16, 31)
		if err != nil {
			return nil, false
		}
		if rest := line[m[4]:m[5]]; rest != "" || len(offsets) > 0 { // hexdump -C ends with an offset alone
			offsets = append(offsets, int(offset))
			rests = append(rests, rest)
			at = append(at, m[4])
		}
	}
	const most = 32
	width := 16
	end := -1 // the column where the bytes of a full line end
	for i, rest := range rests {
		if offsets[i]-offsets[0] != len(data) {
			return nil, false
		}
		n := width
		last := i+1 == len(rests)
		if !last {
			n = offsets[i+1] - offsets[i]
		}
		if repeats[i] {
			b, used := dumpBytes(rest, width, false)
			if last || len(b) == 0 || n < 0 || len(data)+n > MaxBytes {
				return nil, false
			}
			end = at[i] + used
			data = append(data, bytes.Repeat(b, n/len(b))...)
			continue
		}
		if n < 0 || n > most {
			return nil, false
		}
		width = n
		if last && end >= 0 {
			rest = rest[:max(0, min(len(rest), end-at[i]))]
		}
		b, used := dumpBytes(rest, n, last)
		if !last && len(b) != n {
			return nil, false
		}
		end = at[i] + used
		data = append(data, b...)
	}
	// One number alone is hex, with or without an offset.
	return data, len(data) > 0 && (len(rests) > 1 || strings.Contains(text, ":") || strings.Contains(text, "  "))
}

// dumpBytes reads at most n bytes of a line, and says how many characters they take. Of a line
// whose length is not known they end where a group is none of whole bytes, or before the
// characters.
func dumpBytes(rest string, n int, unknown bool) (b []byte, used int) {
	for used < len(rest) && len(b) < n {
		gap := len(rest[used:]) - len(strings.TrimLeft(rest[used:], " \t"))
		group, _, _ := strings.Cut(rest[used+gap:], " ")
		one, err := hex.DecodeString(group)
		// Between halves of a line there are two spaces; xxd has two before the characters.
		if err != nil || len(one) == 0 || len(b)+len(one) > n || (unknown && gap > 1 && len(b) > 0 && len(b) != n/2) {
			break
		}
		b = append(b, one...)
		used += gap + len(group)
	}
	return b, used
}

// KindOf names a file of messages in words.
func KindOf(f capture.Format) string {
	switch f {
	case capture.JSONL, capture.Zip, capture.Parquet:
		return "export"
	}
	return "capture"
}
