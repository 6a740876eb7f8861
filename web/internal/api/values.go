package api

import (
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/typedjson"
	"github.com/headerglass/headerglass/views/address"
)

// octets is a short string from the wire: a JSON string, or {"hex":"…"} if it is not UTF-8.
type octets string

func (o octets) MarshalJSON() ([]byte, error) {
	return typedjson.AppendOctets(make([]byte, 0, len(o)+len(`""`)), []byte(o)), nil
}

func (octets) schema() object { return ref("Octets") }

// instant is a time in UTC with nine decimals, so that times sort as text. The zero time is null.
type instant time.Time

func (t instant) MarshalJSON() ([]byte, error) {
	return typedjson.AppendTime(make([]byte, 0, len(time.RFC3339Nano)), time.Time(t)), nil
}

func (instant) schema() object { return orNull(dateTime()) }

// state is the state of a source.
type state string

func (state) schema() object { return object{"enum": source.States()} }

// next is the cursor of the following page: a number, a string where several sources are listed
// together, or null.
type next struct {
	cursor address.Cursor
	quoted bool
}

func (n next) MarshalJSON() ([]byte, error) {
	switch {
	case n.cursor == "":
		return []byte("null"), nil
	case n.quoted:
		return typedjson.AppendString(make([]byte, 0, len(n.cursor)+len(`""`)), string(n.cursor)), nil
	}
	return []byte(n.cursor), nil
}

func (next) schema() object { return object{"type": []string{"integer", "string", "null"}} }

// convert maps a slice. The result is never nil, which JSON would show as null.
func convert[From, To any](list []From, to func(From) To) []To {
	result := make([]To, len(list))
	for i, one := range list {
		result[i] = to(one)
	}
	return result
}

// orEmpty returns list, or an empty slice in place of nil.
func orEmpty[T any](list []T) []T {
	if list == nil {
		return []T{}
	}
	return list
}

// nullIfEmpty returns nil for the empty string.
func nullIfEmpty(s string) *string {
	if s == "" {
		return nil
	}
	return new(s)
}

func milliseconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }
