package query

import (
	"encoding/binary"
	"encoding/hex"
	"hash/crc32"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/internal/body"
)

// bodyPhrase is the test of $body within search(). No filter can write it alone.
type bodyPhrase struct {
	*phrase
	mayBeChecksum bool
}

func newBodyPhrase(p *phrase) *bodyPhrase {
	digits, err := hex.DecodeString(p.text)
	return &bodyPhrase{phrase: p, mayBeChecksum: err == nil && len(digits) == crc32.Size}
}

// holds reads the body itself, and ignores the datum.
func (b *bodyPhrase) holds(s *Scratch, _ *datum) truths {
	if s.message.BodyRedacted() {
		return isUnknown
	}

	if b.mayBeChecksum {
		if s.text = appendChecksum(s.text[:0], s.message.Body()); b.exact.in(s.text) {
			return isYes
		}
	}

	found := isNo
	mayBeException := false
	try := func(form body.Text) (more bool) {
		has, lacksPiece := b.inForm(s, form.Bytes)
		if has {
			found = isYes
		} else if !form.Whole {
			found = noOrYes
		}

		mayBeException = mayBeException || (!has && !lacksPiece && !b.isOnePiece && b.textAnchors > 0 && allIn(b.anchors, form.Bytes))
		return found != isYes
	}

	s.bodyCache().decoder.EachForm(s.bodyTexts(), try)
	if mayBeException && found != isYes && b.inException(s) {
		return isYes
	}
	return found
}

// appendChecksum appends the CRC by which a list tells binary bodies apart. An empty body has none.
func appendChecksum(dst, stored []byte) []byte {
	if len(stored) == 0 {
		return dst
	}

	var sum [crc32.Size]byte
	binary.BigEndian.PutUint32(sum[:], crc32.ChecksumIEEE(stored))
	return hex.AppendEncode(dst, sum[:])
}

func (*bodyPhrase) absent() truths { return isUnknown }

func (*bodyPhrase) tag(byte, *fieldtable.Dialect) truths { return anyTruth }

func (b *bodyPhrase) append(dst []byte, _ string) []byte { return appendSearch(dst, b.text, "") }
