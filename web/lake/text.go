package lake

import (
	"bytes"
	"encoding/hex"
	"strings"
	"unicode/utf8"
)

const (
	hexBefore = "hex:"
	hexAfter  = " (not UTF-8)"
)

// appendText appends octets as a text, which octets reads back.
func appendText(dst, b []byte) []byte {
	looks := bytes.HasPrefix(b, []byte(hexBefore))
	if looks {
		_, looks = unhex(string(b))
	}
	if !looks && utf8.Valid(b) {
		return append(dst, b...)
	}
	return append(hex.AppendEncode(append(dst, hexBefore...), b), hexAfter...)
}

// octets are those that appendText has written as a text.
func octets(text string) []byte {
	if b, ok := unhex(text); ok {
		return b
	}
	return []byte(text)
}

// unhex reads the form of octets that are no UTF-8.
func unhex(text string) (b []byte, ok bool) {
	digits, ok := strings.CutPrefix(text, hexBefore)
	if !ok {
		return nil, false
	}
	if digits, ok = strings.CutSuffix(digits, hexAfter); !ok {
		return nil, false
	}
	b, err := hex.DecodeString(digits)
	return b, err == nil
}
