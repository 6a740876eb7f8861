package query

import (
	"bytes"
	"slices"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable/query/internal/layout"
)

// longText is the size from which a text is no longer stripped. A long text has every short piece somewhere, such as the
// 12, 34 and 77 of 12:34:77, so the anchors rule out nothing there.
const longText = 256

// landmark is a piece of a phrase that every match has as it is.
type landmark struct {
	// index returns where it may first be in a text, or -1.
	index func(text []byte) int
	// offset is where it begins in the phrase's text, and char the index of that character.
	offset, char int
	isTriple     bool
}

func (p *phrase) chooseLandmarks() {
	const most = 6

	text := []byte(p.text)
	if p.isOnePiece {
		return
	}
	p.sought = layout.NewSought(text)

	// A later piece is more often rare: a value follows its name, and the seconds follow the date.
	const longEnough = 3
	pieces := slices.DeleteFunc(layout.Pieces(text), func(piece []byte) bool { return p.literal == nil && !p.isAnchor(piece) })
	slices.Reverse(pieces)
	slices.SortStableFunc(pieces, func(a, b []byte) int { return min(len(b), longEnough) - min(len(a), longEnough) })
	for _, piece := range pieces[:min(len(pieces), most)] {
		p.addLandmark(string(piece), cap(text)-cap(piece)) // it is a slice of text
	}

	if len(pieces) == 0 { // only punctuation, such as [{}]
		for _, c := range []byte("{}[]:,") {
			p.addLandmark(string(c), bytes.IndexByte(text, c))
		}
	}
}

func (p *phrase) isAnchor(piece []byte) bool {
	return slices.ContainsFunc(p.anchors, func(anchor finder) bool { return bytes.EqualFold(anchor.low, piece) })
}

func (p *phrase) addLandmark(piece string, offset int) {
	char := p.sought.Index(offset)
	if char < 0 || !utf8.ValidString(piece) {
		return
	}
	whole := newFoldingFinder(piece)
	p.landmarks = append(p.landmarks, landmark{index: whole.index, offset: offset, char: char})

	// The piece's last character and the two after it.
	offset += len(piece) - 1
	char += utf8.RuneCountInString(piece) - 1
	if triple, ok := p.sought.Triple(char); ok && whole.wide == nil {
		p.triples = append(p.triples, landmark{index: triple.Index, offset: offset, char: char, isTriple: true})
	}
}

// inLongText compares the phrase with what surrounds each occurrence of one landmark.
func (p *phrase) inLongText(text []byte) (found, lacksPiece bool) {
	return p.isAround(p.rarestLandmark(text), text)
}

func (p *phrase) isAround(mark *landmark, text []byte) (found, lacksPiece bool) {
	for at := 0; ; at++ {
		next := mark.index(text[at:])
		if next < 0 {
			return false, at == 0 && !mark.isTriple
		}

		at += next
		if p.sought.Around(mark.char, text, at) || p.isExactlyAt(text, at-mark.offset) {
			return true, false
		}
	}
}

// isExactlyAt finds a phrase that begins or ends within what reads as an escape, such as the "new order" of App\new order.
func (p *phrase) isExactlyAt(text []byte, start int) bool {
	end := start + len(p.text)
	if start < 0 || end > len(text) {
		return false
	}
	return p.exact.at(text[start:]) || (!p.exact.isASCII && p.exact.in(text[start:end]))
}

// rarestLandmark goes by a sample from the middle of text, since its start is often an envelope that is unlike the rest.
func (p *phrase) rarestLandmark(text []byte) *landmark {
	const share, largest = 16, 2048
	sample := text[len(text)/2:][:min(len(text)/share, largest)]

	// Comparing at a landmark takes as long as a triple needs for so many bytes.
	const bytesPerComparison = 256
	frequent := len(sample)/bytesPerComparison + 1

	rarest, n := rarestOf(p.landmarks, sample, frequent)
	if n == frequent && len(p.triples) > 0 {
		rarest, _ = rarestOf(p.triples, sample, 4*frequent)
	}
	return rarest
}

// rarestOf counts no further than most.
func rarestOf(landmarks []landmark, sample []byte, most int) (rarest *landmark, fewest int) {
	rarest, fewest = &landmarks[0], most
	for i := 0; i < len(landmarks) && fewest > 0; i++ {
		if n := landmarks[i].count(sample, fewest); n < fewest {
			rarest, fewest = &landmarks[i], n
		}
	}
	return rarest, fewest
}

// count stops at most.
func (l *landmark) count(text []byte, most int) (n int) {
	for ; n < most; n++ {
		at := l.index(text)
		if at < 0 {
			break
		}
		text = text[at+1:]
	}
	return n
}
