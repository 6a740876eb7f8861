package repeats

import (
	"encoding/binary"
	"math"

	"github.com/headerglass/headerglass/fieldtable/internal/body"
)

// FindPacked returns the edits for the wanted members of MessagePack, and the texts in them, which refer to data.
func (r *Rules) FindPacked(data []byte) (edits []Edit, secrets []Secret) {
	if r.Member == nil {
		return nil, nil
	}

	var texts []body.Packed                              // that no edit covers yet
	_ = body.WalkMessagePack(data, func(v body.Packed) { // what precedes damage has been visited
		if v.IsString && !v.IsKey { // it may hold JSON
			inner := r.Find(v.Text, Place{})
			secrets = AppendSecrets(secrets, v.Text, inner)
			for _, e := range inner {
				edits = append(edits, e.movedBy(v.To-len(v.Text)))
			}
		}
		if len(v.Text) >= MinSecret && !v.IsKey {
			texts = append(texts, v)
		}
		if v.Name == nil || !r.Member(v.Name) {
			return
		}

		for len(texts) > 0 && texts[len(texts)-1].From >= v.From {
			secrets = AppendSecret(secrets, Secret{Text: texts[len(texts)-1].Text})
			texts = texts[:len(texts)-1]
		}
		for len(edits) > 0 && edits[len(edits)-1].From >= v.From {
			edits = edits[:len(edits)-1]
		}
		edits = appendPackedEdit(edits, data, v)
	})
	return edits, secrets
}

// appendPackedEdit adds a whole value. Nil and "" have nothing to hide.
func appendPackedEdit(edits []Edit, data []byte, v body.Packed) []Edit {
	const packedNil = 0xc0

	switch {
	case v.IsString && len(v.Text) == 0, data[v.From] == packedNil:
		return edits
	case v.IsString:
		return append(edits, Edit{From: v.To - len(v.Text), To: v.To})
	case v.IsCut:
		return append(edits, Edit{From: v.From, To: v.To, form: asOpenPacked})
	}
	return append(edits, Edit{From: v.From, To: v.To, form: asPacked})
}

// packedStr32 begins a string with a length of four bytes.
const packedStr32 = 0xdb

// beginPackedString makes value one string, by writing a header of the size that fits. One byte becomes the number 0.
func beginPackedString(value []byte) {
	const (
		fixstr        = 0xa0
		longestFixstr = 31
		str16         = 0xda
	)

	switch size := len(value); {
	case size == 1:
		value[0] = 0
	case size-1 <= longestFixstr:
		value[0] = fixstr | byte(size-1) // #nosec G115 -- at most 31
	case size-3 <= math.MaxUint16:
		value[0] = str16
		binary.BigEndian.PutUint16(value[1:], uint16(size-3)) // #nosec G115 -- checked
	default:
		value[0] = packedStr32
		binary.BigEndian.PutUint32(value[1:], uint32(size-5)) // #nosec G115 -- no body has 4 GiB
	}
}
