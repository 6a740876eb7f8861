package fieldtable

import (
	"math"
	"strconv"
	"unicode/utf8"
)

// springTakes returns what Spring makes of a header of the message that it uses itself, and why;
// why is empty where the header stays as it is (spring-rabbit, DefaultMessagePropertiesConverter).
func springTakes(name []byte, v Value) (text, why string) {
	n, isNumber := wholeNumber(v)
	switch string(name) {
	case "x-delay":
		if !isNumber {
			return "", "drops x-delay unless it is a number"
		}
		if text = strconv.FormatInt(max(n, -n), 10); text != shown(v) {
			return text, "drops the sign and the fraction of x-delay"
		}
	case "retry-count":
		return "", "loses retry-count from the headers: it is the retryCount of the properties"
	case "x-death":
		if a, ok := v.Array(); ok {
			s := a.Scan()
			if s.Next() && s.Value().kind == KindTable {
				return "", ""
			}
		}
		return "", "drops x-death unless it is an array that begins with a table"
	}
	return "", ""
}

// wholeNumber is a number without what is behind its point, as Java's Number.longValue has it.
func wholeNumber(v Value) (n int64, ok bool) {
	if f, ok := v.Float64(); ok {
		return int64(math.Trunc(f)), true
	}
	if d, ok := v.Decimal(); ok {
		return int64(float64(d.Unscaled) / math.Pow10(int(d.Scale))), true
	}
	return v.Int64()
}

// javaText is text with U+FFFD for what is no UTF-8, as Java decodes it: for half of a character of
// UTF-16, written as 2 or 3 octets, it has one, where others have one an octet.
func javaText(raw []byte) string {
	var text []byte
	for i := 0; i < len(raw); i++ {
		if raw[i] != 0xed || i+1 == len(raw) || raw[i+1]&0xe0 != 0xa0 {
			text = append(text, raw[i])
			continue
		}
		text = utf8.AppendRune(text, utf8.RuneError)
		if i++; i+1 < len(raw) && raw[i+1]&0xc0 == 0x80 {
			i++
		}
	}
	return replaced(text)
}
