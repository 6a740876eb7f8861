package headeredit

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"math/big"
	"strconv"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
)

// AppendValue appends the payload of the scalar that a text spells, as RabbitMQ encodes it.
func AppendValue(dst []byte, kind fieldtable.Kind, text string) ([]byte, error) {
	switch {
	case kind == fieldtable.KindLongStr, kind == fieldtable.KindBytes:
		return append(dst, WithLength([]byte(text))...), nil
	case kind == fieldtable.KindVoid && text == "":
		return dst, nil
	case kind == fieldtable.KindBool:
		yes, err := strconv.ParseBool(text)
		return appendBool(dst, yes), err
	case kind == fieldtable.KindTimestamp:
		if at, err := time.Parse(time.RFC3339, text); err == nil {
			text = fmt.Sprint(at.Unix())
		}
		n, err := strconv.ParseUint(text, 10, 63)
		return binary.BigEndian.AppendUint64(dst, n), err
	}

	payload, err := numberBytes(kind, text)
	return append(dst, payload...), err
}

func appendBool(dst []byte, yes bool) []byte {
	if yes {
		return append(dst, 1)
	}
	return append(dst, 0)
}

// numberBytes returns the payload of an integer, a float or a decimal, which is the same in every dialect.
func numberBytes(kind fieldtable.Kind, text string) ([]byte, error) {
	switch kind {
	case fieldtable.KindFloat32:
		f, err := finite(text, 32)
		return binary.BigEndian.AppendUint32(nil, math.Float32bits(float32(f))), err
	case fieldtable.KindFloat64:
		f, err := finite(text, 64)
		return binary.BigEndian.AppendUint64(nil, math.Float64bits(f)), err
	case fieldtable.KindDecimal:
		return decimal(text)
	}

	name, unsigned := strings.CutPrefix(kind.String(), "u")
	bits, err := strconv.Atoi(strings.TrimPrefix(name, "int"))
	if err != nil {
		return nil, fmt.Errorf("a %s is not a number", kind)
	}
	return integer(text, bits/8, !unsigned)
}

// finite refuses NaN and the infinities, at which RabbitMQ closes the connection.
func finite(text string, bits int) (float64, error) {
	f, err := strconv.ParseFloat(text, bits)
	if err != nil || math.IsNaN(f) || math.IsInf(f, 0) {
		return 0, errors.New("the value is not a finite number in its range")
	}
	return f, nil
}

func decimal(text string) ([]byte, error) {
	whole, fraction, _ := strings.Cut(text, ".")
	if len(fraction) > math.MaxUint8 || strings.ContainsAny(fraction, "+-") {
		return nil, errors.New("the value has too many digits, or a sign after its point")
	}

	unscaled, err := integer(whole+fraction, 4, true)
	return append([]byte{byte(len(fraction))}, unscaled...), err // #nosec G115 -- checked
}

func integer(text string, size int, signed bool) ([]byte, error) {
	n, ok := new(big.Int).SetString(text, 10)
	limit := new(big.Int).Lsh(big.NewInt(1), uint(8*size)) // #nosec G115 -- 1 to 8
	least := new(big.Int)
	if signed {
		least.Neg(least.Rsh(limit, 1))
	}
	if !ok || n.Cmp(least) < 0 || new(big.Int).Sub(n, least).Cmp(limit) >= 0 {
		return nil, fmt.Errorf("the value is not an integer from %d to %d", least, limit.Add(limit, least).Sub(limit, big.NewInt(1)))
	}
	return n.Mod(n, limit).FillBytes(make([]byte, size)), nil
}
