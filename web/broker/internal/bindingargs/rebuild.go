// Package bindingargs restores the types of a binding's arguments, which the management API's JSON has lost.
//
// A void value is listed as "undefined", every integer and timestamp as a plain number, and the decimal 1.5 as 1.15.
// A binding with the wrong type matches other messages. RabbitMQ's properties_key ends in a hash of the typed
// arguments, so each possible reading is hashed here until one fits. No guess ever reaches the broker.
package bindingargs

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// maxHashedBytes limits the search, in bytes of JSON times attempts.
const maxHashedBytes = 8 << 20

// Rebuild returns the typed arguments, or false if they cannot be told or sent. Where propertiesKey has no hash of
// RabbitMQ's, it accepts only strings, booleans and integers.
func Rebuild(listed map[string]json.RawMessage, propertiesKey string) (amqp.Table, bool) {
	if len(listed) == 0 {
		return nil, true
	}

	s := search{table: amqp.Table{}}
	for _, name := range slices.Sorted(maps.Keys(listed)) {
		decoder := json.NewDecoder(bytes.NewReader(listed[name]))
		decoder.UseNumber()

		var value any
		if decoder.Decode(&value) != nil || !s.add(value, func(v any) { s.table[name] = v }) {
			return nil, false
		}
		s.size += len(name) + len(listed[name])
	}

	_, encoded, _ := strings.Cut(propertiesKey, "~")
	sum, err := base64.RawURLEncoding.DecodeString(encoded)
	found := unambiguous(s.table)
	if err == nil && len(sum) == 4 {
		s.want = termHash(binary.BigEndian.Uint32(sum))
		found = s.tryUniformNumbers() || s.tryCombinations()
	}

	if !found {
		return nil, false
	}
	return s.table, true
}

func unambiguous(table amqp.Table) bool {
	for _, value := range table {
		switch value.(type) {
		case string, bool, int64:
		default:
			return false
		}
	}
	return true
}

// slot is a place in the table, with the values that it may have had, the likeliest first.
type slot struct {
	candidates []any
	set        func(any)
}

type search struct {
	table           amqp.Table
	numbers, others []slot
	size            int
	want            termHash
}

// add sets the likeliest reading of a JSON value, and records the others.
func (s *search) add(value any, set func(any)) bool {
	record := func(slots *[]slot, candidates []any) bool {
		*slots = append(*slots, slot{candidates, set})
		set(candidates[0])
		return true
	}

	switch v := value.(type) {
	case string:
		return record(&s.others, textCandidates(v))
	case json.Number:
		candidates := numberCandidates(v)
		return len(candidates) > 0 && record(&s.numbers, candidates)
	case []any:
		if len(v) == 0 { // RabbitMQ lists some empty tables as []
			return record(&s.others, []any{v, amqp.Table{}})
		}

		set(v)
		for i := range v {
			if !s.add(v[i], func(element any) { v[i] = element }) {
				return false
			}
		}
	case map[string]any:
		set(amqp.Table(v))
		for name := range v {
			// The order of a nested table matters to the broker, and amqp091-go writes fields in random order.
			return len(v) == 1 && s.add(v[name], func(field any) { v[name] = field })
		}
	default:
		set(v)
	}
	return true
}

func (s *search) matches() bool {
	var h termHash
	h.table(s.table)
	return h == s.want
}

// tryUniformNumbers finds the tables of most clients at once, however many numbers they have.
func (s *search) tryUniformNumbers() bool {
	const signedWidths = 4
	for rank := range signedWidths {
		for _, number := range s.numbers {
			number.set(number.candidates[min(rank, len(number.candidates)-1)])
		}
		if s.matches() {
			return true
		}
	}
	return false
}

func (s *search) tryCombinations() bool {
	// The first slots vary fastest. Plain text has the fewest candidates, and is the least in doubt.
	slots := slices.Concat(s.numbers, s.others)
	slices.SortStableFunc(slots, func(a, b slot) int { return len(b.candidates) - len(a.candidates) })

	for attempt := range maxHashedBytes / s.size {
		digits := attempt
		for _, slot := range slots {
			slot.set(slot.candidates[digits%len(slot.candidates)])
			digits /= len(slot.candidates)
		}

		if digits > 0 {
			return false
		}
		if s.matches() {
			return true
		}
	}
	return false
}

func textCandidates(text string) []any {
	if text == "undefined" {
		return []any{nil, text, []byte(text)}
	}

	if _, encoded, found := strings.Cut(text, " UTF-8, base64 is: "); found {
		if raw, err := base64.StdEncoding.DecodeString(encoded); err == nil {
			return []any{raw, string(raw), text, []byte(text)}
		}
	}
	return []any{text, []byte(text)}
}

func numberCandidates(number json.Number) []any {
	if n, err := number.Int64(); err == nil {
		return slices.Concat(
			fitting[int64](n), fitting[int32](n), fitting[int16](n), fitting[int8](n),
			fitting[uint32](n), fitting[uint16](n), fitting[uint8](n), []any{time.Unix(n, 0)})
	}

	f, err := number.Float64()
	if err != nil {
		return nil
	}
	return append([]any{f, float32(f)}, decimalCandidates(f)...)
}

func fitting[T int8 | int16 | int32 | int64 | uint8 | uint16 | uint32](n int64) []any {
	if int64(T(n)) != n {
		return nil
	}
	return []any{T(n)}
}

// decimalCandidates reads a number as SCALE.DIGITS, of which trailing zeros are lost.
func decimalCandidates(f float64) (candidates []any) {
	before, digits, _ := strings.Cut(strconv.FormatFloat(f, 'f', -1, 64), ".")
	scale, err := strconv.ParseUint(before, 10, 8)
	if err != nil {
		return nil
	}
	if digits == "" {
		return []any{amqp.Decimal{Scale: uint8(scale)}}
	}

	for ; ; digits += "0" {
		value, err := strconv.ParseUint(digits, 10, 32)
		if err != nil {
			return candidates
		}
		candidates = append(candidates, amqp.Decimal{Scale: uint8(scale), Value: int32(value)}) //nolint:gosec // the same 32 bits
	}
}
