package typedjson

import (
	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
)

// AppendMessage is what WriteMessage writes, made in one piece.
func AppendMessage(dst []byte, m archive.Message, d *fieldtable.Dialect) []byte {
	return append((*stream)(nil).message(dst, m, d), '}')
}

// AppendWhole is what WriteWhole writes, made in one piece.
func AppendWhole(dst []byte, m archive.Message, d *fieldtable.Dialect) []byte {
	return (*stream)(nil).whole(dst, m, d)
}
