package pasted

import (
	"bytes"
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

// Table returns the field table that data is, or holds as a frame or a content header.
func Table(data []byte, d *fieldtable.Dialect) ([]byte, error) {
	data = Unframed(data)
	if _, _, err := wire.CutFrame(data); err == nil {
		return nil, Error("These frames include no content header.")
	}

	header := wire.ViewContentHeader(data)
	table, hasTable := header.HeaderTable()
	switch isHeader := bytes.HasPrefix(data, []byte{0, wire.ClassBasic, 0, 0}) && !TableFits(data); {
	case isHeader && hasTable:
		return table, nil
	case isHeader && header.Valid() == nil:
		return nil, Error("This is a content header without the headers property.")
	case LacksLength(data, d):
		return WithLength(data), nil
	}
	return data, nil
}
