package action

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"math/big"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
)

// tagOf returns RabbitMQ's tag for the name of a type, or 0.
func tagOf(typeName string) byte {
	for _, tag := range []byte("tbBsuIilfdDSxTV") {
		if fieldtable.RabbitMQ().Kind(tag).String() == typeName {
			return tag
		}
	}
	return 0
}

// #nosec G115 -- each conversion keeps the bits of a number that was parsed for its width
func appendValue(dst []byte, kind fieldtable.Kind, text string) ([]byte, error) {
	be := binary.BigEndian
	appendBits := func(n uint64, bits int) []byte { return append(dst, be.AppendUint64(nil, n)[8-bits/8:]...) }
	name := kind.String()
	bits, _ := strconv.Atoi(strings.TrimLeft(name, "uintfloa"))
	switch {
	case kind == fieldtable.KindLongStr, kind == fieldtable.KindBytes:
		return append(be.AppendUint32(dst, uint32(len(text))), text...), nil
	case kind == fieldtable.KindVoid && text == "":
		return dst, nil
	case kind == fieldtable.KindBool:
		yes, err := strconv.ParseBool(text)
		return append(dst, map[bool]byte{true: 1}[yes]), err
	case kind == fieldtable.KindTimestamp:
		if at, err := time.Parse(time.RFC3339, text); err == nil {
			text = fmt.Sprint(at.Unix())
		}
		n, err := strconv.ParseUint(text, 10, 63)
		return appendBits(n, 64), err
	case kind == fieldtable.KindDecimal:
		whole, fraction, _ := strings.Cut(text, ".")
		n, err := strconv.ParseUint(whole+fraction, 10, 31)
		return be.AppendUint32(append(dst, byte(len(fraction))), uint32(n)), errors.Join(err, fits(len(fraction) <= math.MaxUint8))
	case strings.HasPrefix(name, "int"):
		n, err := strconv.ParseInt(text, 10, bits)
		return appendBits(uint64(n), bits), err
	case strings.HasPrefix(name, "uint"):
		n, err := strconv.ParseUint(text, 10, bits)
		return appendBits(n, bits), err
	case strings.HasPrefix(name, "float"):
		f, err := strconv.ParseFloat(text, bits)
		err = errors.Join(err, fits(!math.IsNaN(f) && !math.IsInf(f, 0))) // RabbitMQ 3 cannot read these
		if bits == 32 {
			return be.AppendUint32(dst, math.Float32bits(float32(f))), err
		}
		return be.AppendUint64(dst, math.Float64bits(f)), err
	}
	return dst, strconv.ErrSyntax
}

func fits(ok bool) error {
	if ok {
		return nil
	}
	return strconv.ErrRange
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
		value, err := appendValue([]byte{tag}, kind, number.FloatString(digits))
		converted, _ := fieldtable.View(withLength(append([]byte{0}, value...)), fieldtable.RabbitMQ()).Get("")
		shortest, exact, _ := spell(converted)
		// No float is exactly 0.1, but the nearest one is what the text "0.1" has always meant.
		return value, err == nil && exact != nil && (exact.Cmp(number) == 0 || (isText && decimalNumber(shortest).Cmp(number) == 0))
	}
	value, err := appendValue([]byte{tag}, kind, text)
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
