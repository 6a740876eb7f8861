package action

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// Edits are changes to the headers of redriven messages. The zero value changes nothing.
type Edits struct {
	sets  []set
	unset []string
}

// set gives a header a value. Without a type it keeps the header's own, and a new header is a longstr.
type set struct{ name, typeName, value string }

// ParseEdits reads NAME=VALUE or NAME:TYPE=VALUE for each header to set, and the names of the headers
// and $properties to remove.
func ParseEdits(sets, unset []string) (Edits, error) {
	e := Edits{unset: unset}
	for _, text := range sets {
		name, value, ok := strings.Cut(text, "=")
		one := set{name: name, value: value}
		// A colon may also be a part of the name, as in cloudEvents:id.
		if at := strings.LastIndexByte(name, ':'); at >= 0 && tagOf(name[at+1:]) != 0 {
			one.name, one.typeName = name[:at], name[at+1:]
		}
		switch _, reason := one.appendField(nil, fieldtable.Value{}); {
		case !ok || one.name == "" || len(one.name) > 255:
			return e, UsageError(fmt.Sprintf("%q is not a valid change: write NAME=VALUE or NAME:TYPE=VALUE", text))
		case one.name == "CC" || one.name == "BCC" || strings.HasPrefix(one.name, "$"):
			return e, UsageError("CC, BCC and properties cannot be set")
		case reason != "":
			return e, UsageError(reason)
		case e.touches(one.name):
			return e, UsageError(fmt.Sprintf("header %s is changed twice", one.name))
		}
		e.sets = append(e.sets, one)
	}
	for _, name := range unset {
		if property, ok := strings.CutPrefix(name, "$"); ok && (wire.FlagOf(property) == 0 || property == "headers") {
			return e, UsageError(name + " is not a property that can be removed")
		}
	}
	return e, nil
}

func (e *Edits) touches(name string) bool {
	return slices.Contains(e.unset, name) || slices.ContainsFunc(e.sets, func(s set) bool { return s.name == name })
}

// words returns the edits as the journal records them.
func (e *Edits) words() (list []string) {
	for _, s := range e.sets {
		list = append(list, s.describe())
	}
	for _, name := range e.unset {
		list = append(list, "unset "+name)
	}
	return list
}

func (s set) describe() string {
	if s.name == counterHeader {
		return "count the redrive in header " + counterHeader
	}
	return fmt.Sprintf("set header %s to %s", s.name, strings.TrimSpace(s.typeName+" "+strconv.Quote(s.value)))
}

// tagOf returns RabbitMQ's tag for the name of a type, or 0.
func tagOf(typeName string) byte {
	for _, tag := range []byte("tbBsuIilfdDSxTV") {
		if fieldtable.RabbitMQ().Kind(tag).String() == typeName {
			return tag
		}
	}
	return 0
}

// appendField appends the encoded header. old is the value that it replaces, or the zero Value.
func (s set) appendField(dst []byte, old fieldtable.Value) (_ []byte, reason string) {
	tag := tagOf(s.typeName)
	if tag == 0 {
		if tag = 'S'; !old.IsZero() && old.Kind() != fieldtable.KindVoid {
			tag = old.Tag()
		}
	}
	kind := fieldtable.RabbitMQ().Kind(tag)
	dst = append(append(append(dst, byte(len(s.name))), s.name...), tag) // #nosec G115 -- ParseEdits checks it
	dst, err := appendValue(dst, kind, s.value)
	if err != nil {
		return nil, fmt.Sprintf("%q is not a valid %s for header %s; another type can be named, as in %s:longstr=VALUE", s.value, kind, s.name, s.name)
	}
	return dst, ""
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
