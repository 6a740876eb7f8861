package headeredit

import (
	"math/big"
	"regexp"
	"strconv"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
)

// scalarTags are RabbitMQ's tags of the types that an edit can name.
const scalarTags = "SxtbBsuIilfdDTV"

// tagOf returns RabbitMQ's tag for the name of a type, or 0.
func tagOf(typeName string) byte {
	for _, tag := range []byte(scalarTags) {
		if fieldtable.RabbitMQ().Kind(tag).String() == typeName {
			return tag
		}
	}
	return 0
}

// convert returns v with another tag. ok is false if that would change what it says.
func convert(v fieldtable.Value, tag byte) (value []byte, ok bool) {
	if v.Tag() == tag {
		return v.Encoded(), true
	}
	kind := fieldtable.RabbitMQ().Kind(tag)
	text, number, ok := spell(v)
	isText := v.Kind() == fieldtable.KindLongStr || v.Kind() == fieldtable.KindBytes
	switch {
	case !ok, kind == fieldtable.KindVoid:
		return nil, false
	case kind == fieldtable.KindLongStr, kind == fieldtable.KindBytes:
	case kind == fieldtable.KindBool:
		ok = text == "true" || text == "false"
	case kind == fieldtable.KindTimestamp && number == nil:
		at, err := time.Parse(time.RFC3339, text)
		ok = err == nil && at.Nanosecond() == 0
	case number == nil:
		return nil, false
	default:
		digits, _ := number.FloatPrec()
		value, err := AppendValue([]byte{tag}, kind, number.FloatString(digits))
		converted, _ := fieldtable.View(WithLength(append([]byte{0}, value...)), fieldtable.RabbitMQ()).Get("")
		shortest, exact, _ := spell(converted)
		// No float is exactly 0.1, but the nearest one is what the text "0.1" has always meant.
		return value, err == nil && exact != nil && (exact.Cmp(number) == 0 || (isText && decimalNumber(shortest).Cmp(number) == 0))
	}
	value, err := AppendValue([]byte{tag}, kind, text)
	return value, ok && err == nil
}

// spell returns a scalar as text, and its exact number if it is one.
func spell(v fieldtable.Value) (text string, number *big.Rat, ok bool) {
	if b, isText := v.Text(); isText {
		text = string(b)
	} else if b, isBytes := v.Bytes(); isBytes {
		text = string(b)
	} else if truth, isBool := v.Bool(); isBool {
		text = strconv.FormatBool(truth)
	} else if n, isInteger := v.Int64(); isInteger {
		text = strconv.FormatInt(n, 10)
	} else if stamp, isTime := v.Timestamp(); isTime {
		text = strconv.FormatInt(stamp.Value, 10)
	} else if d, isDecimal := v.Decimal(); isDecimal {
		text = d.String()
	} else if f, isFloat := v.Float64(); isFloat {
		return strconv.FormatFloat(f, 'f', -1, 8*len(v.Raw())), new(big.Rat).SetFloat64(f), true
	} else {
		return "", nil, false
	}
	return text, decimalNumber(text), true
}

// decimalNumber returns nil for a text that says more than its number, such as the postal code "01067".
func decimalNumber(text string) *big.Rat {
	const longest = 400 // a float64 without an exponent
	if matched, _ := regexp.MatchString(`^-?(0|[1-9]\d*)(\.\d+)?$`, text); !matched || len(text) > longest {
		return nil
	}
	number, _ := new(big.Rat).SetString(text)
	return number
}
