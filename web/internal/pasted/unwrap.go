package pasted

import (
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// Unframed returns the first content header if data starts with whole frames that include one, and else data.
func Unframed(data []byte) []byte {
	for rest := append(slices.Clip(data), wire.FrameEnd); ; { // a copied frame often lacks its last byte
		frame, after, err := wire.CutFrame(rest)
		if err != nil {
			return data
		}
		if frame.Type == wire.FrameHeader {
			return frame.Payload
		}
		rest = after
	}
}

// LacksLength reports whether data is the fields of a valid table, without the length before them.
func LacksLength(data []byte, d *fieldtable.Dialect) bool {
	return len(data) > 0 && !TableFits(data) && fieldtable.View(WithLength(data), d).Valid() == nil
}

// Table returns the field table that data is, or holds in one of the forms that [Recognize] knows.
func Table(data []byte, d *fieldtable.Dialect) ([]byte, error) {
	form, whole, err := Recognize(Unframed(data), d)
	if err != nil || !form.IsHeader() {
		return whole, err
	}

	header := wire.ViewContentHeader(whole)
	if table, ok := header.HeaderTable(); ok {
		return table, nil
	}
	if err := header.Valid(); err != nil && header.Flags()&wire.FlagHeaders != 0 {
		return nil, Error("This content header ends before its headers property.")
	}
	return nil, Error("This is a content header without the headers property.")
}
