package headeredit

import (
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/spelled"
)

// scalarBytes returns the payload of an edited value. before is the value that it replaces, or nil.
func scalarBytes(tag byte, v, before any, d *fieldtable.Dialect) ([]byte, error) {
	switch kind := d.Kind(tag); kind {
	case fieldtable.KindVoid:
		if v != nil {
			return nil, errors.New("the value is not null")
		}
		return nil, nil
	case fieldtable.KindBool:
		if b, ok := v.(bool); ok {
			return appendBool(nil, b), nil
		}
		return nil, errors.New("the value is not true or false")
	case fieldtable.KindTimestamp:
		return timestampBytes(v, before, d)
	case fieldtable.KindLongStr, fieldtable.KindShortStr, fieldtable.KindBytes, fieldtable.KindChar8:
		text, err := textBytes(v)
		n := d.LengthOctets(tag)
		if err == nil && ((kind == fieldtable.KindChar8 && len(text) != 1) || (n > 0 && uint64(len(text)) >= 1<<(8*n))) {
			err = errors.New("the value has too many or too few bytes")
		}
		return append(binary.BigEndian.AppendUint64(nil, uint64(len(text)))[8-n:], text...), err
	default:
		return numberBytes(kind, numberText(v))
	}
}

// numberText returns a number, also one that is written as a string, or "".
func numberText(v any) string {
	if number, ok := v.(json.Number); ok {
		return number.String()
	}
	text, _ := v.(string)
	return text
}

// textTree is what an export has for bytes: a string, or {"hex": "…"}.
func textTree(text []byte) any {
	if utf8.Valid(text) {
		return string(text)
	}
	return map[string]any{"hex": hex.EncodeToString(text)}
}

func textBytes(v any) ([]byte, error) {
	if text, ok := v.(string); ok {
		return []byte(text), nil
	}
	members, _ := v.(map[string]any)
	if digits, ok := members["hex"].(string); ok && len(members) == 1 {
		if text, err := hex.DecodeString(digits); err == nil {
			return text, nil
		}
	}
	return nil, errors.New(`the value is neither a string nor {"hex": "…"}`)
}

func timeOf(v any) (time.Time, bool) {
	text, _ := v.(string)
	return spelled.Time(text, time.UTC)
}

func sameTime(own, written any) bool {
	a, okA := timeOf(own)
	b, okB := timeOf(written)
	return own == written || (okA && okB && a.Equal(b))
}

// timestampBytes takes a number, a time, or an export's object with both, of which the edited one counts.
func timestampBytes(v, before any, d *fieldtable.Dialect) ([]byte, error) {
	members, isObject := v.(map[string]any)
	old, _ := before.(map[string]any)
	if _, isTime := timeOf(v); !isObject && isTime && strings.ContainsAny(numberText(v), ":-") {
		members = map[string]any{"time": v}
	} else if !isObject {
		members = map[string]any{"value": v}
	}
	if unit := members["unit"]; unit != nil && unit != d.TimestampUnit().String() {
		return nil, fmt.Errorf("its unit must be %s in this dialect", d.TimestampUnit())
	}
	if members["time"] == nil || (members["value"] != nil && sameTime(old["time"], members["time"])) {
		return numberBytes(fieldtable.KindInt64, numberText(members["value"]))
	}
	at, ok := timeOf(members["time"])
	number := strconv.FormatInt(at.Unix(), 10)
	if d.TimestampUnit() == fieldtable.Milliseconds {
		number = strconv.FormatInt(at.UnixMilli(), 10)
	}
	if given := numberText(members["value"]); !ok || (given != "" && given != number && given != numberText(old["value"])) {
		return nil, errors.New(`its "time" is not valid, or disagrees with its "value"`)
	}
	return numberBytes(fieldtable.KindInt64, number)
}
